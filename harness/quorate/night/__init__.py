"""The night: files and a history go in; tonight's plan and tonight's answer come out.

The steps are `begin_night`, `plan_night`, `run_night`, `answer_night` and `end_night`.
"""

"""The night: files and a history go in; tonight's runs and their answer come out.

Read `night.py` first. It takes the steps `begin_night`, `plan_night`, `run_night`, `answer_night`
and `end_night`.
"""

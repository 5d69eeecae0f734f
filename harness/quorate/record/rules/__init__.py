"""The rules of the judge. Each is one value: name, facts, sentence, and what can explain it.

A `Finding` goes in, and its sentence comes out. The judge calls a rule to make a finding. Read
`rule.py` first.

The rules of the judge. Each is one value: name, facts, sentence, and what can explain it.
"""

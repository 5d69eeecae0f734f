"""The rules of the judge. Each is one value: name, facts, sentence, and what can explain it."""

"""The readers of pcs 0.9 to 0.12: what it prints (`text`), and what it is told (`commands`)."""

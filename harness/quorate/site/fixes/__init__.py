"""Fixes as data, and their forms: the advice, the edited copy, and the steps with their undo."""

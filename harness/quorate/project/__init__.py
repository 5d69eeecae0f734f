"""A user's project: its folder, its keys in pytest.ini, and its upgrade."""

"""Random schedules of faults: how they are drawn, run, shortened and written as tests."""

"""The pytest plugin of Quorate.

In come pytest's options and tests. Out comes a run's folder, with a verdict and evidence for each
test, junit.xml and a page, and an exit status that tells a failed cluster from a failed lab.

Read `plugin.py` first: pytest loads it, and it loads the rest only if a test uses a cluster.
`settings.py` reads the options, `run.py` begins and ends a run, and `result.py` judges each test.
"""

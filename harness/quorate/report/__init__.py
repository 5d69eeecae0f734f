"""Puts stored results into words and pages. It decides nothing.

In go the folders of runs (`runs/`), the diagnosis of a failed test and the explanation of logs
(`incident/`), and the findings of `check` (`site/`, for the modules `site_*`). Out come lines for a
terminal, single HTML files, and results for Allure.

Read `page.py` first: it renders an `Overview` of `Entry` objects, one for each result. `failure.py`
words a failed test, and `incidents.py` the answer of `quorate explain`.
"""

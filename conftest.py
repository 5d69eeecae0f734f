"""Registers the plugin in a checkout; an installed Quorate registers it by its entry point."""

collect_ignore = ["suites/checks"]  # they test Quorate itself, and run only when they are named


def pytest_addoption(pluginmanager):
    # Not by `pytest_plugins`: pytest refuses that when another project runs these suites.
    pluginmanager.import_plugin("quorate.pytest_plugin.plugin")

"""Which lines of a check a page marks as an outage."""

from quorate.paths import CHECKOUT
from quorate.report.forecast_words import is_alarm, outcome
from quorate.site.check.check import check, clusters


def test_a_page_marks_the_outages_of_a_forecast_and_nothing_else():
    [files] = clusters([CHECKOUT / "examples/cluster-with-mistakes"])
    lines = [line for one in check(files).forecasts for line in outcome(one)]
    marked = {line.split()[0] for line in lines if is_alarm(line)}
    assert marked >= {"Down", "Nobody"}
    assert not marked & {"Stays", "Starts", "Promoted"}

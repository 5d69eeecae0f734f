"""Which cluster a page says it is about, if one of its runs has stored no plan."""

import json
from datetime import UTC, datetime

import pytest
from quorate.report.overview import Overview
from quorate.runs.night import Night

TWIN = "a twin of office in the lab"


@pytest.mark.parametrize(
    ("day", "tested"), [(1, TWIN), (2, f"{TWIN} and a cluster that the run does not name")]
)
def test_only_a_run_of_the_same_night_names_the_cluster_of_another(tmp_path, day, tested):
    runs = {name: tmp_path / name for name in ("with-plan", "without")}
    for folder, its_day in zip(runs.values(), (1, day), strict=True):
        folder.mkdir()
        night = Night(began=datetime(2027, 1, its_day, tzinfo=UTC))
        (folder / "night.json").write_text(night.model_dump_json())
    plan = {"twin": {"of": "office"}, "nodes": {"east": {}}, "guests": {}}
    (runs["with-plan"] / "plan.json").write_text(json.dumps(plan))
    assert Overview(runs).tested == tested

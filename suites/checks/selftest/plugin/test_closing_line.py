"""The line below the verdicts says with which timers the tests ran."""

import pytest
from quorate.pytest_plugin import run


@pytest.mark.parametrize(
    ("accel", "said"), [("kvm", "kvm"), ("tcg", "those of hardware, emulated")]
)
def test_a_twin_is_called_emulated_only_without_kvm(tmp_path, monkeypatch, accel, said):
    (tmp_path / "plan.json").write_text('{"hardware_timers": true}')
    monkeypatch.setitem(run.milestones.facts, "profile", accel)
    [line] = run._verdicts({}, {"test": tmp_path / "test"}, verbose=False)
    assert line.startswith(f"timings and limits: {said}, clock rate")

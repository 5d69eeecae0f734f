"""The drawings of report pages."""

from lxml import etree
from quorate.compare.drawing import draw_distributions
from quorate.compare.measures import Measure
from quorate.judge.measures.performance import Latency, Performance
from quorate.report.drawing import draw_levels


def test_each_repeat_of_a_longest_outage_is_a_dot():
    reads = Measure("test_cut", "reads, longest", 20.5, 21, ((20, 20), (21, 22)))
    writes = Measure("test_cut", "writes, longest", 21, 11, ((20, 10), (21, 11), (22, 12)))
    drawing = etree.fromstring(draw_distributions([reads, writes]))
    texts = [text for text in drawing.itertext() if "longest" in text]
    assert texts == ["cut: reads, longest", "cut: writes, longest"]
    dots = drawing.findall(".//{*}path[@aria-roledescription='circle']")
    assert len(dots) == 2 * (2 + 3)


def under(fault):
    latencies = {"web": Latency(10.0, 90.0)}
    return Performance(fault, 15.0, reads=latencies, writes=latencies, nodes={}, gave=())


def test_each_level_and_service_is_drawn():
    drawing = draw_levels([under("one program"), under("two programs"), under("three programs")])
    assert drawing.startswith("<svg")
    assert all(text in drawing for text in ("two programs", "web reads", "web writes", "longest"))


def test_two_faults_are_no_curve():
    assert draw_levels([under("one"), under("other")]) == ""


def test_a_renderer_that_aborts_costs_only_the_drawing(monkeypatch, caplog):
    monkeypatch.setattr("quorate.report.drawing.RENDERER", "import os; os.abort()")
    assert draw_levels([under("one"), under("two"), under("three")]) == ""
    assert "a drawing is left out" in caplog.text

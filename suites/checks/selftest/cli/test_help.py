"""What `quorate` says about itself: its help, its rules, its faults, and the reference pages."""

import re
import runpy
import shlex
import subprocess
import sys
import tomllib
from importlib.metadata import packages_distributions

import pytest
import quorate as q
import typer
from quorate.cli import run
from quorate.cli.fault_words import values
from quorate.cli.help import EXAMPLES, GROUPS
from quorate.cli.options import app
from quorate.errors import Exit
from quorate.paths import CHECKOUT
from quorate.site.rules.catalogue import RULES


@pytest.fixture(scope="module")
def reference():
    with pytest.MonkeyPatch.context() as patch:
        patch.syspath_prepend(CHECKOUT / "docs/site")  # as MkDocs does for a hook
        return runpy.run_path(str(CHECKOUT / "docs/site/reference.py"))["pages"]()


def test_each_command_has_a_group_a_whole_line_and_an_example_that_it_accepts(quorate):
    assert "..." not in quorate("--help").out.partition("\n")[2]
    commands = typer.main.get_command(app).commands
    visible = {name for name, one in commands.items() if not one.hidden}
    assert {name for names in GROUPS.values() for name in names} == visible
    assert {example.split()[0] for example in EXAMPLES} == visible
    for name, *words in (shlex.split(example.partition(">")[0]) for example in EXAMPLES):
        command = commands[name].commands[words.pop(0)] if name == "fault" else commands[name]
        command.make_context(name, words)


@pytest.mark.programs
@pytest.mark.parametrize("word", ["--help", "--version", "init"])
def test_a_quick_command_imports_no_large_library(quorate, word, monkeypatch, tmp_path):
    command = [sys.executable, "-X", "importtime", "-m", "quorate.cli", word]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=True)
    assert re.findall(r"(?m)\| +(lxml|pytest|jinja2|ruamel|quorate.plan)$", done.stderr) == []
    (tmp_path / "again").mkdir()
    monkeypatch.chdir(tmp_path / "again")
    assert done.stdout.split() == quorate(word).out.split()


def test_no_help_names_a_type_of_python(reference):
    helps = reference["reference/commands.md"]
    assert "Usage: quorate check [OPTIONS] PATH...\n" in helps
    assert "Example:\n  quorate fault lift --all\n" in helps
    assert re.findall(r"<\w.*>|\{.*\}|\[\[.*", helps) == []


def test_the_reference_has_each_public_function_and_fault(reference):
    headings = {*re.findall(r"(?m)^##+ (.*)", "\n".join(reference.values()))}
    functions = {name for name in q.__all__ if name.islower()}
    assert {*functions, *RULES, "PowerOff", "inject", "cluster.wait_until"} - headings == set()
    drbd = reference["reference/plan.md"].partition("## drbd")[2]
    assert re.search(r"\| `protocol` \| When a write .* \| `A`, `B`, `C` \| `C` \|", drbd)


def test_rules_are_listed_by_lines_and_invariants_are_explained(quorate):
    assert {*RULES, "I5"} <= {*re.findall(r"(?m)^  (\S+) ", quorate("rules").out)}
    assert quorate("rules", "--all").out.count("\n  Fix: ") == len(RULES)
    assert "acknowledged write" in quorate("rules", "i5").out
    quorate("rules", "I99").refuses("no invariant I99")


def test_a_fault_lists_its_values():
    assert [*values("dropped-traffic")] == [
        "NETWORKS: mgmt | backplane | lan; several with commas (default: backplane,lan)",
        "WAY: both | in | out (default: both)",
        "PEER: a node",
        "PORTS: 1 to 65535; several with commas",
        "PERCENT: 1 to 100 (default: 100)",
        "LARGER_THAN: 0 to 1400 (default: 0)",
        "FOR_MS: 0 to 60000 (default: 0)",
    ]


def test_without_the_libraries_of_the_lab_there_is_help_and_a_way_out(quorate, monkeypatch):
    monkeypatch.setattr(run, "load", lambda _: __import__("a_library_of_the_lab"))
    assert quorate("--help").code == Exit.OK
    quorate("list").refuses("type `make tools`", Exit.LAB)
    monkeypatch.setattr(run, "IN_CHECKOUT", False)
    done = quorate("twin")
    done.refuses("this is the light installation. Install the whole one", Exit.LAB)
    assert done.err.startswith("quorate: `quorate twin` needs the whole installation")


def test_the_light_installation_has_each_library_that_a_new_twin_needs(tmp_path):
    light = tomllib.loads((CHECKOUT / "light/pyproject.toml").read_text())["project"]
    whole = tomllib.loads((CHECKOUT / "pyproject.toml").read_text())["project"]
    only_whole = {*whole["dependencies"]} - {*light["dependencies"]}
    of_lab = {re.split("[<>=;[]", name)[0] for name in only_whole} - {"rich"}  # typer brings it
    modules = [module for module, names in packages_distributions().items() if of_lab & {*names}]
    assert "vagrant" in modules
    program = f"""import sys; sys.modules |= dict.fromkeys({modules})
from quorate.cli.main import main; main()"""
    init = ["init", tmp_path / "mine", "--from", CHECKOUT / "examples/cluster"]
    subprocess.run([sys.executable, "-c", program, *init], cwd=tmp_path, check=True)
    assert (tmp_path / "mine/twin/plan.yml").exists()


def test_a_light_installation_advises_only_what_it_can_do(quorate, monkeypatch, tmp_path):
    monkeypatch.setattr("quorate.cli.project_commands.lacks_lab", lambda: True)
    advice = quorate("init", tmp_path).out.partition("Now type:")[2]
    [(command, folder)] = re.findall(r"(?m)^ *quorate (\w+) ?(.*)", advice)
    assert command in run.OF_SITE
    assert (tmp_path / folder).is_dir()


def test_the_help_says_where_to_begin(quorate):
    beginning = quorate("--help").out.partition("Where to begin:\n")[2].partition("\n\n")[0]
    lines = [shlex.split(line, comments=True) for line in beginning.splitlines()]
    commands = typer.main.get_command(app).commands
    given = {name: commands[name].make_context(name, words).params for _, name, *words in lines}
    assert [*given] == ["collect", "check", "init"]
    assert [*map(str, given["check"]["paths"])] == [str(given["collect"]["into"])]

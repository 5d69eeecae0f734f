"""DRBD's fence-peer handler, run as it is: nothing is believed on a node without quorum."""

import os
import subprocess

import pytest
from quorate.fixtures.stack.templating import render
from quorate.plan.load import load

LOST = "cs:WFConnection ro:{}/Unknown ds:UpToDate/DUnknown C r-----"


@pytest.fixture
def handler(lab, tmp_path, request):
    """The script, on a node where DRBD's own says what `told` says, and how often it was asked.

    The node is the primary of drbd1, and has lost its peer.
    """
    if profile := getattr(request, "param", None):
        lab.plan = load(profiles=[profile])
    inner, states = tmp_path / "crm-fence-peer.sh", tmp_path / "drbd"
    text = render(lab, "fence-peer.sh").replace("/usr/lib/drbd", str(tmp_path))
    program(tmp_path / "fence-peer", text.replace("/proc/drbd", str(states)))
    states.write_text(f" 1: {LOST.format('Primary')}\n11: {LOST.format('Secondary')}\n")
    program(inner, f'#!/bin/sh\necho "$*" >> {tmp_path}/asked; exit $(cat {tmp_path}/told)\n')
    program(tmp_path / "sleep", "#!/bin/sh\n")
    program(tmp_path / "cibadmin", "#!/bin/sh\nexit 105\n")
    # One answer for each question, the last one for ever: a line of `quorate` each.
    program(
        tmp_path / "corosync-quorumtool",
        f"""#!/bin/sh
cd {tmp_path}
echo "Quorate:          $(head -1 quorate)"
[ "$(wc -l < quorate)" = 1 ] || sed -i 1d quorate
""",
    )
    return tmp_path / "fence-peer"


def program(file, text):
    file.write_text(text)
    file.chmod(0o755)


def run(handler, *, minor=1, within=9):
    """Run the script as DRBD does."""
    names = {"DRBD_MINOR": str(minor), "DRBD_RESOURCE": "web"}
    path = f"{handler.parent}:{os.environ['PATH']}"
    return subprocess.run([handler], env={"PATH": path, **names}, check=False, timeout=within)


@pytest.mark.parametrize(
    ("quorate", "asked"),
    [(["Yes"], 1), (["No", "No", "Yes"], 1), (["Yes", "No", "No", "Yes"], 2)],
    ids=["quorum", "quorum comes", "quorum is lost meanwhile"],
)
def test_what_the_script_says_is_passed_on_when_there_is_quorum(handler, quorate, asked):
    (handler.parent / "quorate").write_text("".join(f"{word}\n" for word in quorate))
    (handler.parent / "told").write_text("7")
    assert run(handler).returncode == 7
    day = "--timeout 86400 --dc-timeout 86400\n"
    assert (handler.parent / "asked").read_text() == day * asked


@pytest.mark.parametrize("minor", [1, 11], ids=["primary", "promotion"])
def test_the_script_leaves_the_processor_to_guests(handler, minor):
    (handler.parent / "quorate").write_text("Yes\n")
    program(handler.parent / "crm-fence-peer.sh", "#!/bin/sh\nexit $(nice)\n")
    assert run(handler, minor=minor).returncode in range(5, 20)


@pytest.mark.parametrize(
    ("replica", "lifted"),
    [
        ("cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate C", b"lifted"),
        ("cs:SyncSource ro:Primary/Secondary ds:UpToDate/Inconsistent C", b""),
        (LOST.format("Primary"), b""),
    ],
)
def test_a_ban_is_lifted_if_the_replicas_connect_without_a_resync(handler, replica, lifted):
    (handler.parent / "quorate").write_text("Yes\n")
    (handler.parent / "told").write_text("4")
    (handler.parent / "drbd").write_text(f" 1: {replica}\n")
    program(handler.parent / "crm-unfence-peer.sh", "#!/bin/sh\nprintf lifted >&3\n")
    # The pipe stays open until the handler's last child has ended.
    program(handler.parent / "piped", f"#!/bin/sh\n{handler} 3>&1 | cat > {handler}.out\n")
    run(handler.parent / "piped")
    assert handler.with_suffix(".out").read_bytes() == lifted


def test_a_node_that_has_no_quorum_waits(handler):
    (handler.parent / "quorate").write_text("No\n")
    with pytest.raises(subprocess.TimeoutExpired):
        run(handler, within=0.5)
    assert not (handler.parent / "asked").exists()


@pytest.mark.parametrize(("minor", "ends"), [(1, False), (11, True)], ids=["primary", "promotion"])
def test_only_a_promotion_has_a_limit(handler, minor, ends):
    """Its answer is then none that DRBD accepts."""
    (handler.parent / "quorate").write_text("Yes\n")
    program(handler.parent / "crm-fence-peer.sh", "#!/bin/sh\nexec tail -f /dev/null\n")
    assert "exec timeout 20.0 " in handler.read_text()
    program(handler, handler.read_text().replace("exec timeout 20.0 ", "exec timeout 0.5 "))
    if ends:
        assert run(handler, minor=minor).returncode == 124
    else:
        with pytest.raises(subprocess.TimeoutExpired):
            run(handler, minor=minor, within=1.5)


@pytest.mark.parametrize("handler", ["live-migration"], indirect=True)
@pytest.mark.parametrize(
    ("has_guest", "then", "told", "steps", "status"),
    [
        (True, ": > peer", 4, "bans waits", 4),
        (False, "sed -i s/Primary/Secondary/ drbd; touch ban", 4, "waits", 6),
        (False, "sed -i s/Primary/Secondary/ drbd", 5, "waits bans", 5),
        (False, ": > peer", 7, "waits bans", 7),
    ],
    ids=["with the guest", "banned", "demoted without a ban", "peer is fenced"],
)
def test_of_two_primaries_that_with_the_guest_goes_on(
    handler, has_guest, then, told, steps, status
):
    folder = handler.parent
    (folder / "quorate").write_text("Yes\n")
    (folder / "peer").write_text("resource drbd-web is running on: the-peer Promoted\n")
    for name, script in {
        "find": "echo /proc/9/fd/9" if has_guest else "",
        "crm_resource": 'echo "resource drbd-web is running on: $(uname -n) Promoted"; cat peer',
        "cibadmin": "test -e ban",
        "sleep": f"[ $1 = 1 ] || exit; echo waits >> steps; {then}",
        "crm-fence-peer.sh": f"echo bans >> steps; touch ban; exit {told}",
    }.items():
        program(folder / name, f"#!/bin/sh\ncd {folder}\n{script}\n")
    assert run(handler).returncode == status
    assert (folder / "steps").read_text().split() == steps.split()


STATES = """\
  <node_state id="1" uname="alpha" in_ccm="0" crmd="0" join="down" expected="down"/>
  <node_state id="2" uname="bravo" in_ccm="1795645405" crmd="1795645435" join="member">
  <node id="0" crmd="0"/>
"""
TRANSLATED = """\
  <node_state id="1" uname="alpha" in_ccm="false" crmd="offline" join="down" expected="down"/>
  <node_state id="2" uname="bravo" in_ccm="true" crmd="online" join="member">
  <node id="0" crmd="0"/>
"""


@pytest.mark.parametrize("states", [STATES, TRANSLATED], ids=["Pacemaker 2.1.7", "older"])
def test_the_script_reads_states_of_nodes_in_words_from_any_pacemaker(handler, states):
    folder = handler.parent
    (folder / "quorate").write_text("Yes\n")
    (folder / "states").write_text(states)
    program(folder / "cibadmin", f"#!/bin/sh\ncat {folder}/states\n")
    program(folder / "crm-fence-peer.sh", f"#!/bin/bash\ncibadmin -Q -t 1 > {folder}/read\n")
    assert run(handler).returncode == 0
    assert (folder / "read").read_text() == TRANSLATED


def test_a_promotion_waits_for_a_quarter_of_the_timeout_each_time(quorate):
    assert "exec timeout 10.0 " in quorate("fence-peer", "--timeout=40").out


def test_it_refuses_drbd_9(handler, capfd):
    (handler.parent / "drbd").write_text("version: 9.2.8 (api:2/proto:86-122)\n")
    program(handler.parent / "logger", '#!/bin/sh\necho "$*"\n')
    assert run(handler).returncode == 1
    assert "With DRBD 9, call" in capfd.readouterr().out

"""The rows of a change of the files, before any test is chosen."""

from dataclasses import replace

import pytest
from quorate.compare.answer import last_screen
from quorate.compare.comparison import compare as table
from quorate.gate import checked, grown_limits
from quorate.gate.concerns import concerns_of
from quorate.gate.settings import differing_files
from quorate.gate.twins import rows_and_twins
from quorate.judge.limits import DEFAULT
from quorate.site.check.check import clusters
from quorate.site.check.compare import compare
from quorate.site.drbd.fence_peer import wrapper
from quorate.site.node_settings import drop_in
from quorate.site.read.files import find
from quorate.site.site import Site

from suites.checks.selftest.gate.company import company
from suites.checks.selftest.site.example import edited

pytestmark = pytest.mark.programs
VMS = {"shop": 8, "mail": 4}
MORE = VMS | {"wiki": 2}
AGENT = "<channel type='unix'><target type='virtio' name='org.qemu.guest_agent.0'/></channel>"
DISK = "<disk type='file' device='{}'><source file='/srv/{}'/><target dev='sdb'/></disk>"


def device(vm, xml):
    return f"{vm}.xml", "</devices>", f"{xml}</devices>"


def parameter(vm, words):
    return "crm.txt", f"{vm}.xml op", f"{vm}.xml {words} op"


@pytest.fixture
def gate(tmp_path):
    def rows_of(*edits, vms=VMS, both=()):
        old = company(tmp_path / "old", VMS, *both, node_gib=32)
        new = company(tmp_path / "new", vms, *both, *edits, node_gib=32)
        return rows_and_twins(compare(*clusters([new]), *clusters([old])), (), tmp_path)

    return rows_of


def open_texts(rows):
    return {row.name: row.text for row in rows if row.is_open}


def test_what_needs_nothing_of_a_node_passes(gate):
    rng = "<rng model='virtio'><backend model='random'>/dev/urandom</backend></rng>"
    rows, _ = gate(device("shop", AGENT + rng), ("mail.xml", "cache=", "discard='unmap' cache="))
    assert (open_texts(rows), len(rows)) == ({}, 3)


@pytest.mark.parametrize(("port", "rows"), [(6001, ["part:shop:graphics"]), (6002, [])])
def test_a_fixed_port_passes_only_if_no_other_vm_has_it(gate, port, rows):
    console = "<graphics type='vnc' port='{}' autoport='no' listen='127.0.0.1'/>"
    found, _ = gate(
        device("shop", console.format(port)), both=[device("mail", console.format(6001))]
    )
    assert [name for name in open_texts(found) if name.startswith("part:")] == rows


@pytest.mark.parametrize(("timeout", "rows"), [("180s", 0), ("181", 1)])
def test_a_time_in_other_words_is_no_change(tmp_path, timeout, rows):
    edit = f"crm.txt | interval=0 timeout=3min | interval=0s timeout={timeout}"
    old, new = (Site(find(edited(tmp_path / str(len(own)), *own))) for own in ([], [edit]))
    assert len(differing_files(old, new)) == rows


def test_a_hint_for_windows_passes_but_not_the_loss_of_acpi(gate):
    hints = "<hyperv><relaxed state='on'/></hyperv>"
    acpi = [(f"{vm}.xml", "<devices>", "<features><acpi/></features><devices>") for vm in VMS]
    rows, _ = gate(
        ("shop.xml", "<acpi/>", f"<acpi/>{hints}"), ("mail.xml", "<acpi/>", ""), both=acpi
    )
    assert [*open_texts(rows)] == ["part:mail:features"]


def test_a_row_has_the_values_and_the_node_but_no_secret(gate):
    bond = "iface bond0 inet manual\n  bond-miimon 100\n"
    rows, _ = gate(
        device(
            "shop", DISK.format("cdrom", "setup.iso") + "<graphics type='vnc' passwd='sesame'/>"
        ),
        ("crm.txt", "plug=1", "plug=1 method=cycle password=opensesame snmp_priv=sesame"),
        ("west/interfaces", "100", "100\n  mtu 9000\n  wpa-psk sesame"),
        both=[("east/interfaces", "", bond), ("west/interfaces", "", bond)],
    )
    texts = open_texts(rows)
    assert "not set -> cycle" in texts["part:fence-east:method"]
    assert "/srv/setup.iso" in texts["part:shop:disk"]
    assert "on west: not set -> mtu 9000" in texts["part:interfaces"]
    assert "wpa-psk ****" in texts["part:interfaces"]
    assert "sesame" not in str(rows)


def test_a_row_shows_the_settings_of_the_stack_but_no_command_or_unknown_parameter(gate):
    agent = "primitive job ocf:own:job params login=me host=nas op monitor interval=7s\nproperty"
    rows, _ = gate(
        ("crm.txt", "login=me host=nas", "login=sesame host='nas;open-sesame'"),
        ("crm.txt", "interval=7s", "interval=7s on-fail=block"),
        ("corosync.conf", "totem {", "totem {\n    token_warning: 55"),
        both=[("crm.txt", "property", agent)],
    )
    texts = " ".join(row.text for row in rows)
    assert "-> block" in texts
    assert "-> 55" in texts
    assert "sesame" not in str(rows)


@pytest.mark.parametrize(
    ("handler", "is_open"), [("/usr/lib/drbd/notify-split-brain.sh root", False), ("/bin/x", True)]
)
def test_a_handler_that_only_sends_a_mail_passes(gate, handler, is_open):
    rows, _ = gate(("drbd.res", "net {", f'handlers {{ split-brain "{handler}"; }} net {{'))
    assert bool(open_texts(rows)) is is_open


def test_a_file_that_is_not_read_has_a_row_without_its_digest(gate):
    rows, _ = gate(("backup.cfg", "1", "2"), both=[("backup.cfg", "", "keep 1")])
    assert "#" not in open_texts(rows)["part:backup.cfg"]


def test_a_vm_that_is_removed_has_no_rows_for_its_settings(gate):
    rows, _ = gate(vms={"shop": 8})
    of_it = [row.text for row in rows if row.name.startswith("part:vm-mail")]
    assert of_it == ["vm-mail is removed"]


@pytest.mark.parametrize(("units", "is_open"), [("corosync pacemaker", False), ("drbd", True)])
def test_a_twin_has_the_oom_score_only_of_corosync_and_pacemaker(gate, units, is_open):
    shown = "".join(f"Id={unit}.service\nOOMScoreAdjust=-900\n\n" for unit in units.split())
    files = [f"{node}/systemctl_show.txt" for node in ("east", "west")]
    edits = [(file, "=-900", "=-1000") for file in files for _ in units.split()]
    rows, _ = gate(*edits, both=[(file, "", shown) for file in files])
    assert {row.is_open for row in rows if row.name.endswith(":OOMScoreAdjust")} == {is_open}


def test_a_protection_has_its_own_row_only_for_a_service_of_the_cluster(gate):
    shown = "Id=pacemaker.service\nCPUWeight=100\n\nId=backup.service\nCPUWeight=50\n"
    files = [f"{node}/systemctl_show.txt" for node in ("east", "west")]
    edits = [(file, f"={old}\n", f"={old}0\n") for file in files for old in (100, 50)]
    rows, _ = gate(*edits, both=[(file, "", shown) for file in files])
    texts = {row.name: row.text for row in rows}
    assert "CPUWeight of pacemaker: 100 -> 1000" in texts["part:pacemaker:CPUWeight"]
    assert ": CPUWeight=50 -> CPUWeight=500;" in texts["part:systemctl_show.txt"]


def test_a_protection_that_stays_has_no_row(gate):
    shown = "Id=pacemaker.service\nCPUWeight=100\n"
    both = [(f"{node}/systemctl_show.txt", "", shown) for node in ("east", "west")]
    rows, _ = gate(parameter("shop", "force_stop=true"), both=both)
    assert [row.name for row in rows if row.name.startswith("part:pacemaker")] == []


def test_a_larger_maximum_of_a_vm_is_unknown_on_nodes_of_unknown_size(tmp_path):
    balloon = "shop.xml", "</memory>", "</memory><currentMemory unit='GiB'>8</currentMemory>"
    old = company(tmp_path / "old", VMS, balloon)
    new = company(tmp_path / "new", VMS | {"shop": 16}, balloon)
    texts = open_texts(checked.rows_of_check(compare(*clusters([new]), *clusters([old]))))
    assert "a survivor needs 20 GiB, and has an unknown size" in texts["forecast:memory"]


def test_a_worse_forecast_names_two_losses_and_counts_the_others(tmp_path):
    bans = [("crm.txt", f"-prefers vm-{vm} 50: east", f"-ban vm-{vm} -inf: west") for vm in "ace"]
    vms = dict.fromkeys("abcde", 1)
    old, new = company(tmp_path / "old", vms), company(tmp_path / "new", vms, *bans)
    texts = open_texts(checked.rows_of_check(compare(*clusters([new]), *clusters([old]))))
    assert texts["forecast:power"] == (
        "If east loses power now: Down (a-ban rules out west): vm-a, "
        "Down (c-ban rules out west): vm-c and 1 more"
    )


def test_a_new_vm_like_the_others_has_no_open_row(gate):
    assert not open_texts(gate(vms=MORE)[0])


def test_a_new_vm_is_read_like_an_old_one(gate):
    rows, twins = gate(
        device("wiki", DISK.format("disk", "data.qcow2")),
        parameter("wiki", "force_stop=true snapshot=/srv"),
        ("drbd.res", "resource wiki {", "resource wiki { net { ko-count 0; }"),
        vms=MORE,
    )
    assert {"part:wiki:disk", "part:vm-wiki:snapshot", "promise:orderly-stop"} <= {
        *open_texts(rows)
    }
    topics = {one.topic: one.guests for one in concerns_of(twins.sides).topics}
    assert topics["disks.stalled"] == ["wiki"]


def test_a_setting_that_no_fault_uses_is_unknown(gate):
    rows, _ = gate(("crm.txt", "enabled=true", "enabled=true concurrent-fencing=false"))
    assert "no test has a fault that uses it" in open_texts(rows)["part:concurrent-fencing"]


def test_a_dropped_promise_is_worse_though_another_vm_never_had_it(gate):
    rows, _ = gate(parameter("mail", "force_stop=1"), both=[parameter("shop", "force_stop=1")])
    assert "switches vm-mail off" in open_texts(rows)["promise:orderly-stop"]


@pytest.mark.parametrize(
    ("edit", "words"),
    [
        (
            ("crm.txt", "shop.xml op monitor interval=30s", "shop.xml op monitor interval=2min"),
            "crashed VM",
        ),
        (("drbd.res", "protocol C;", "protocol C; ko-count 30;"), "stalled disk"),
        (("crm.txt", "shop.xml op monitor interval=30s", "shop.xml op monitor interval=10s"), ""),
    ],
)
def test_each_widened_limit_is_worse(gate, edit, words):
    rows = [row for row in grown_limits.rows_of_limits(gate(edit)[1].sides, DEFAULT) if row.is_open]
    assert [words in row.text for row in rows] == [True] * bool(words)
    assert all(row.fix.startswith("keep the old timers") for row in rows)


def test_each_restart_is_on_the_screen(gate):
    limits = [parameter(vm, "migration_speed=1 migration_downtime=2 a=1 b=2") for vm in VMS]
    screen = "\n".join(last_screen(table([]).with_rows(gate(*limits)[0], ())))
    applied = screen.partition("When it is applied:")[2]
    assert all(f"Restarts on {line}" in applied for line in ("east: vm-shop", "west: vm-mail"))


def test_the_stop_of_a_fence_device_that_is_replaced_is_not_worse(gate):
    rows, _ = gate(("crm.txt", "primitive fence-east", "primitive pdu-east"))
    assert {row.name: row.is_open for row in rows}["stops:fence-east"] is False


def test_a_warning_that_was_an_error_is_not_new(tmp_path):
    [site] = clusters([company(tmp_path, VMS)])
    same = compare(site, site)
    graver = [replace(one, rule=replace(one.rule, severity="error")) for one in same.old.findings]
    rows = [
        *checked.rows_of_check(replace(same, new=same.old, old=replace(same.old, findings=graver)))
    ]
    warnings = [row for row in rows if row.text.startswith("new warning")]
    assert {row.is_open for row in warnings} == {False}


def test_a_score_that_differs_between_the_nodes_is_not_that_of_the_twin(gate):
    shown = "Id=corosync.service\nOOMScoreAdjust=-900\n"
    both = [(f"{node}/systemctl_show.txt", "", shown) for node in ("east", "west")]
    tested = "crm.txt", "interval=30s", "interval=10s"
    rows, _ = gate(("east/systemctl_show.txt", "=-900", "=-1000"), tested, both=both)
    assert "part:corosync:OOMScoreAdjust" in open_texts(rows)


def test_a_constraint_is_shown_whole(gate):
    rule = "location shop-key vm-shop rule 50: site-token eq north\nproperty"
    rows, _ = gate(("crm.txt", "eq north", "eq south"), both=[("crm.txt", "property", rule)])
    assert "south" in " ".join(row.text for row in rows if row.name.startswith("part:"))


def test_a_script_has_rows_for_a_move_and_for_a_command_that_is_not_followed(tmp_path):
    old = company(tmp_path / "old", VMS)
    (script := tmp_path / "a.sh").write_text("pcs resource move vm-shop west\nsysctl -w a.b=1\n")
    rows, _ = rows_and_twins(compare(*clusters([old, script]), *clusters([old])), (), tmp_path)
    texts = {row.name: row.text for row in rows}
    assert texts["part:vm-shop:move"] == "vm-shop is moved to west"
    assert texts["part:a.sh:2"].endswith("(sysctl); not tested, because a twin does not run it")


def test_a_first_ping_rule_widens_no_limit(gate):
    ping = (
        "primitive router ocf:pacemaker:ping params host_list=192.0.2.1 dampen=5min\n"
        "clone routers router\n"
        "location shop-connected vm-shop rule -inf: not_defined pingd or pingd lte 0\nproperty"
    )
    sides = gate(("crm.txt", "property", ping))[1].sides
    assert not open_texts(grown_limits.rows_of_limits(sides, DEFAULT))


@pytest.mark.parametrize(("policy", "is_open"), [("requisite", True), ("optional", False)])
def test_a_new_medium_passes_only_if_a_boot_does_without_it(gate, policy, is_open):
    source = f"<source file='/srv/a.iso' startupPolicy='{policy}'/>"
    found, _ = gate(device("shop", f"<disk type='file' device='cdrom'>{source}</disk>"))
    assert any(name.startswith("part:") for name in open_texts(found)) == is_open


def test_a_start_delay_and_a_wrapper_that_the_twin_has_are_known_parts(gate):
    handlers = 'common { disk { fencing resource-and-stonith; } handlers { fence-peer "%s"; } }\n'
    files = {"fence-peer": wrapper(80), "corosync.service.d/start-delay.conf": drop_in(9)}
    edits = [(f"{n}/{name}", "", text) for n in ("east", "west") for name, text in files.items()]
    old, new = "/usr/lib/drbd/crm-fence-peer.sh", "/usr/local/sbin/fence-peer"
    rows, _ = gate(*edits, ("drbd.res", old, new), both=[("drbd.res", "", handlers % old)])
    texts = {row.name: row.text for row in rows if not row.is_open}
    assert texts["part:fence-peer"] == "the wrapper fence-peer is added"
    assert [text for name, text in texts.items() if name.startswith("part:nodes:")] == [
        "start delay of the nodes: 0 -> 9"
    ]

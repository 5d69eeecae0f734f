"""The blocks that can destroy data, as a reader pastes them."""

import pytest
from quorate.fixtures.operations.runbook import CHECK

from suites.checks.selftest.runbook.outputs import drbd_8, drbd_9
from suites.checks.selftest.runbook.paper import FENCE, RECORD, primitive
from suites.checks.selftest.runbook.terminal import paste

pytestmark = pytest.mark.programs
ROLES = {"alpha": "Primary", "bravo": "Secondary", "charlie": "Secondary"}
DOMAIN = """<domain id='1'><devices>
<disk><driver type='raw'/><source dev='/dev/drbd1'></source><target dev='vda'/></disk>
<disk><driver type='qcow2'/><source file='/srv/web.qcow2'/><target dev='vdb'/></disk>
<disk><driver type='raw'/><source dev='/dev/drbd2'/><target dev='vdc'/></disk>
</devices></domain>"""
FILES = """<config><resource name="{0}"><host name="alpha"><volume vnr="0">
<disk>/dev/vg/{0}</disk><meta-disk>internal</meta-disk></volume></host></resource></config>"""
SBD = "sbd: inquisitor\nsbd: watcher: /run/sbd - slot: 0\n"
OLD, OURS, THEIRS = "A" * 16, "B" * 16, "C" * 16


def to_grow(paper, answers_after_s=0):
    """As in DRBD 8.4, the device grows when the peer has answered. Each `sleep` is a second."""
    paper.start().write("alpha", "domain", DOMAIN)
    paper.answers("", "virsh", {"dumpxml": "cat ~/domain"})
    paper.answers("", "drbdadm", {"sh-ll-dev": "echo /dev/vg/web", "sh-dev": "echo /dev/drbd1"})
    paper.answers("", "lvextend", {"--test": "true"})
    paper.program("", "sleep", "echo >>~/slept")
    paper.write("alpha", "slept", "")
    has_grown = (
        f"grep -q 'drbdadm resize' $PAPER/changes && [ $(wc -l <~/slept) -ge {answers_after_s} ]"
    )
    paper.program("", "blockdev", f"{has_grown} && echo 2048 || echo 1024")
    return paper


@pytest.mark.parametrize(
    ("variables", "change", "why"),
    [
        ({"DEVICE": "vdc"}, ("", ""), "vdc of web is /dev/drbd2, not /dev/drbd1"),
        ({"DEVICE": "vdb"}, ("", ""), "grows neither an image file"),
        ({}, ("></source>", "><slices/></source>"), "fixed size since its migration"),
        ({"PEER": "alpha"}, ("", ""), "has a disk on 1 other nodes"),
    ],
)
def test_no_other_disk_is_resized(two, variables, change, why):
    to_grow(two).drbd()
    two.change("alpha", "domain", *change)
    status, output = paste(two, "Grow a disk", **variables)
    assert (status, two.changes) == (1, [])
    assert why in output


def test_three_replicas_grow_together_or_not_at_all(three):
    to_grow(three).drbd(drbd_9, ROLES)
    assert "on 2 other nodes; name each once in PEERS" in paste(three, "Grow a disk").output
    three.program("charlie", "lvextend", "echo Insufficient free space; exit 5")
    output = paste(three, "Grow a disk", PEERS="bravo charlie").output
    assert (
        output == "not safe: charlie: LVM cannot grow the disk of DRBD web: Insufficient free space"
    )
    (three.folder / "charlie/bin/lvextend").unlink()
    assert paste(three, "Grow a disk", PEERS="bravo charlie").status == 0
    assert three.changes == [
        *(f"{node}: lvextend -L +1G /dev/vg/web" for node in ("bravo", "charlie", "alpha")),
        "alpha: drbdadm resize web",
        "alpha: virsh blockresize web vda 2048B",
    ]


def test_a_vm_gets_the_size_that_drbd_has_when_its_peer_has_answered(two):
    to_grow(two, answers_after_s=3).drbd()
    assert paste(two, "Grow a disk").status == 0
    assert two.changes[-1] == "alpha: virsh blockresize web vda 2048B"


def test_a_device_that_never_grows_is_not_safe(two):
    to_grow(two, answers_after_s=9999).drbd()
    status, output = paste(two, "Grow a disk")
    assert (status, two.changes[-1]) == (1, "alpha: drbdadm resize web")
    assert "not safe: DRBD web has not grown" in output


@pytest.fixture
def new_alpha(three):
    """bravo has the volume web, and charlie the volume shop. Both have SBD and a quorum device."""
    three.start().corosync({"quorum.device.model": "net"})
    three.change("", "cib.xml", 'uname="alpha" in_ccm="true"', 'uname="alpha" in_ccm="false"')
    three.program("bravo", CHECK, "echo safe")
    for node, volume, size in (("bravo", "web", 512), ("charlie", "shop", 1024)):
        for path in ("corosync/authkey", "drbd.conf", f"drbd.d/{volume}", "lvm/a.conf", "guests/a"):
            three.write(node, f"/etc/{path}", "")
        three.write(node, "/etc/default/sbd", "SBD_DEVICE=/run/sbd SBD_WATCHDOG_DEV=/run/dog")
        three.write(node, "files", FILES.format(volume))
        three.write(node, f"/run/vg/{volume}", "")
        three.prints(node, "blockdev", f"{size}\n")
        three.prints(node, "ps", SBD)
        three.prints(node, "systemctl", "active")
    # The nodes share /dev, so each has its volumes in /run.
    volumes = {"sh-ll-dev": "echo /run/vg/web /run/vg/shop", "dump-xml": "cat ~/files"}
    three.answers("", "drbdadm", volumes)
    three.prints("alpha", "blockdev", "4096")
    three.program("alpha", CHECK, f'[ "$1" = --wait ] || exec $PAPER/bin/{CHECK} "$@"')
    for program in ("sbd", "corosync-qdevice", "vgchange"):
        three.program("alpha", program, RECORD)
    for path in ("/run/sbd", "/run/dog", "/run/disk", "/var/lib/pacemaker/cib/cib.xml"):
        three.write("alpha", path, "")
    return three


def test_a_new_node_gets_each_volume_sbd_and_the_quorum_device(new_alpha):
    assert paste(new_alpha, "Replace a node", PEERS="bravo charlie").status == 0
    assert "SBD_DEVICE=/run/sbd" in new_alpha.ask("cat /etc/default/sbd /etc/drbd.d/shop")
    assert [line.removeprefix("alpha: ") for line in new_alpha.changes[1:]] == [
        "vgcreate --addtag quorate-new vg /run/disk",
        "lvcreate --yes -n web -L 512b vg",
        "lvcreate --yes -n shop -L 1024b vg",
        "drbdadm create-md all",
        "systemctl enable sbd",
        "systemctl add-wants corosync sbd",
        "systemctl enable corosync-qdevice",
        "systemctl add-wants corosync corosync-qdevice",
        "vgchange --deltag quorate-new vg",
        "systemctl enable --now corosync pacemaker",
    ]


@pytest.mark.parametrize(
    ("node", "program", "script", "next_change"),
    [
        ("bravo", "blockdev", "echo it is broken >&2; exit 1", "lvcreate"),
        ("bravo", "systemctl", "echo it is broken >&2; exit 1", "systemctl disable"),
    ],
)
def test_a_replacement_stops_if_a_peer_cannot_tell(new_alpha, node, program, script, next_change):
    new_alpha.write("charlie", "/run/vg/web", "")
    new_alpha.program(node, program, script)
    status, output = paste(new_alpha, "Replace a node", PEERS="bravo charlie")
    assert (status, output.splitlines()[-1]) == (1, "it is broken")
    assert not any(next_change in line or "--now" in line for line in new_alpha.changes)


@pytest.mark.parametrize("can_disable", [True, False])
def test_a_unit_that_the_peer_does_not_run_must_be_disabled(new_alpha, can_disable):
    new_alpha.prints("bravo", "systemctl", "inactive")
    new_alpha.answers("alpha", "systemctl", {} if can_disable else {"disable": "exit 1"})
    status = paste(new_alpha, "Replace a node", PEERS="bravo charlie").status
    assert (status == 0, "alpha: systemctl disable sbd" in new_alpha.changes) == (can_disable,) * 2


@pytest.mark.parametrize(
    ("path", "text"),
    [
        ("default/sbd", '# SBD_OPTS="-n other"\nSBD_OPTS="-n {}"\nSBD_DEVICE=/run/sbd\n'),
        ("default/sbd", "SBD_OPTS='-v -n{} -W'\n"),
        ("lvm/lvmlocal.conf", 'local {{\n\t# system_id = "x"\n\tsystem_id = "{}"\n}}\n'),
        ("lvm/lvm.conf", 'activation {{ volume_list = [ "root", "@{}" ] }}\n'),
    ],
)
def test_a_new_node_gets_its_own_name_in_the_files_of_its_peers(new_alpha, path, text):
    text += "SBD_WATCHDOG_DEV=/run/dog\n" * ("sbd" in path)
    for node in ("bravo", "charlie"):
        new_alpha.write(node, f"/etc/{path}", text.format(node))
    assert paste(new_alpha, "Replace a node", PEERS="bravo charlie").status == 0
    assert new_alpha.ask(f"cat /etc/{path}") == text.format("alpha")


@pytest.mark.parametrize(
    ("node", "path", "text", "why"),
    [
        ("alpha", "/run/disk", "SBD_SBD_\2\xff", "/run/disk is not empty: it is a disk of SBD"),
        ("alpha", "/run/disk", "\0" * 9000 + "lease", "has data of an unknown kind"),
        ("bravo", "/run/sbd", "SBD_SBD_", "/run/sbd is another disk here than SBD's on the peer"),
        ("charlie", "/etc/lvm/lvmlocal.conf", "local { host_id = 3 }", "host_id for sanlock"),
        ("charlie", "/etc/default/sbd", 'SBD_OPTS="-n slot3"', "takes the name slot3"),
    ],
    ids=["SBD's disk", "unknown data", "SBD's path", "sanlock", "slot"],
)
def test_a_replacement_that_would_harm_the_others_is_refused(new_alpha, node, path, text, why):
    new_alpha.write(node, path, text)
    status, output = paste(new_alpha, "Replace a node", PEERS="bravo charlie")
    assert (status, new_alpha.changes) == (1, [])
    assert why in output


def test_a_new_node_is_not_given_the_name_of_another(new_alpha):
    (new_alpha.folder / "bravo/bin" / CHECK).unlink()
    output = paste(new_alpha, "Replace a node", NODE="charlie").output
    assert "Pacemaker's name of alpha is alpha, not charlie" in output


def test_only_an_empty_and_complete_machine_is_set_up(new_alpha):
    cib = new_alpha.write("alpha", "/var/lib/pacemaker/cib/cib.xml", FENCE)
    new_alpha.ask("truncate -s 1M /run/disk; mkswap /run/disk; rm /run/dog ~/bin/sbd")
    new_alpha.change("bravo", "files", "/dev/vg/web", "/dev/sdb1")
    new_alpha.drbd(roles={"bravo": "Primary", "charlie": "Secondary"})
    output = paste(new_alpha, "Replace a node").output
    assert (new_alpha.changes, cib.read_text()) == ([], FENCE)
    assert "cib.xml has resources, so this is not a new machine" in output
    assert "/run/disk is not empty: it has swap" in output
    assert "charlie has replicas too; name all other data nodes in PEERS" in output
    assert "DRBD uses /dev/sdb1; this step makes only logical volumes in /dev/vg" in output
    assert "SBD needs /run/dog, which this machine lacks" in output


def test_the_survivor_keeps_the_only_cib(two):
    cib = two.start().write("alpha", "/var/lib/pacemaker/cib/cib.xml", FENCE)
    two.write("bravo", "off", "")
    assert paste(two, "Replace a node").status == 255
    assert (two.changes, cib.read_text()) == ([], FENCE)


def test_only_the_volumes_of_an_unfinished_replacement_are_removed(two):
    two.prints("alpha", "vgs", "  \n")
    assert (paste(two, 'Undo "Replace a node"').status, two.changes) == (1, [])
    two.prints("alpha", "vgs", "  quorate-new\n")
    disk = two.write("alpha", "/run/disk", "what pvremove leaves")
    assert paste(two, 'Undo "Replace a node"').status == 0
    assert not any(disk.read_bytes())
    assert two.changes == ["alpha: vgremove --yes vg", "alpha: pvremove /run/disk"]


def test_a_node_whose_sbd_watches_no_disk_is_not_safe(two):
    two.start(fence=primitive("fence", agent="stonith::fence_sbd")).prints("alpha", "ps", SBD)
    two.prints("bravo", "ps", "sbd: inquisitor\nsbd: watcher: Pacemaker\n")
    assert two.run("quorate-safe").stderr.startswith("not safe: bravo: SBD watches no disk")


@pytest.mark.parametrize(
    ("agent", "options", "slot", "why"),
    [
        ("fence_sbd", "-n bravo", 1, ""),
        ("fence_sbd", "-n alpha", 1, "bravo: SBD on bravo takes the name alpha"),
        ("fence_ipmilan", "-v -n alpha", 1, "bravo: SBD on bravo takes the name alpha"),
        ("fence_sbd", "-n bravo", 0, "bravo: SBD watches the same slot as on alpha"),
    ],
    ids=["its own", "the peer's", "without a disk", "corrected, and not restarted"],
)
def test_sbd_must_answer_to_the_name_of_its_node(two, agent, options, slot, why):
    two.start(fence=primitive("fence", agent=f"stonith::{agent}"), have_watchdog="true")
    for node, number in (("alpha", 0), ("bravo", slot)):
        two.prints(node, "ps", f"sbd: watcher: /dev/sdb - slot: {number} - uuid: 5a7c\n")
    two.write("bravo", "/etc/default/sbd", f'SBD_OPTS="{options}"\n')
    done = two.run("quorate-safe")
    assert (done.returncode, why in done.stderr) == (bool(why), True)


@pytest.mark.parametrize(("owner", "status"), [("bravo", 0), ("alpha", 1)])
def test_only_the_node_that_watches_a_foreign_slot_can_be_taken_out(two, owner, status):
    two.start(fence=primitive("fence", agent="stonith::fence_sbd"), have_watchdog="true")
    for node in ("alpha", "bravo"):
        two.prints(node, "ps", "sbd: watcher: /dev/sdb - slot: 1 - uuid: 5a7c\n")
        two.prints(node, "sbd", f"0\tformer\tclear\t\n1\t{owner}\tclear\t\n")
    assert f"takes the name {owner}, which it had at its start" in two.run("quorate-safe").stderr
    assert two.run("quorate-safe --take-out alpha").returncode == status


def apart(paper, form, ours, theirs):
    """alpha is secondary, and has lost bravo. With DRBD 9, it reaches the tiebreaker charlie."""
    roles = {node: "Primary" if node == "bravo" else "Secondary" for node in paper.nodes}
    paper.start().drbd(form, roles, **({"clients": ["charlie"]} if form is drbd_9 else {}))
    paper.change("alpha", "states", "Connected role:Primary", "StandAlone role:Unknown")
    for node, peer, uuids in (("alpha", 1, ours), ("bravo", 0, theirs)):
        which = f"web {peer} 0" if form is drbd_9 else "1"
        paper.write(node, f"uuids get-gi {which}", ":".join([*uuids, "0" * 16, "1:1:0:0"]))


@pytest.mark.parametrize(
    ("ours", "theirs", "said"),
    [
        ((OURS, OLD), (THEIRS, OLD), "safe\n"),
        ((OURS, OLD), (OLD,), "not safe: DRBD web has newer data here than on bravo"),
        ((OLD,), (THEIRS, OLD), "not safe: DRBD web has no split brain"),
        ((OURS,), (THEIRS,), "not safe: DRBD web has no history in common with bravo"),
    ],
)
def test_only_a_split_brain_is_discarded_although_a_tiebreaker_answers(three, ours, theirs, said):
    apart(three, drbd_9, ours, theirs)
    assert three.run("quorate-safe --discard web 2>&1").stdout.startswith(said)


def test_a_lost_link_does_not_cost_the_only_current_replica(two):
    apart(two, drbd_9, (OURS, OLD), (OLD,))
    assert "has newer data here than on bravo" in two.run("quorate-safe --discard web").stderr


def test_no_replica_is_discarded_that_is_connected_used_or_the_only_good_one(two):
    two.start().drbd()
    two.change("bravo", "states", " disk:UpToDate", " disk:Inconsistent")
    assert two.run("quorate-safe --discard web").stderr.split("; ") == [
        "not safe: bravo: DRBD web has disk:Inconsistent",
        "DRBD web is Primary here, so it is in use",
        "DRBD web is connected to a replica, so it has no split brain with that one\n",
    ]
    assert "not up both here and on another" in two.run("quorate-safe --discard wbe").stderr


def test_with_external_metadata_only_equal_data_is_a_copy(two):
    apart(two, drbd_8, (OURS, OLD), (THEIRS, OLD))
    two.ask("sed -i /conn-name/d ~/states")
    two.ask("grep -rlI 'internal;' ~ | xargs sed -i 's,internal;,/dev/m;,'")
    two.ask("echo writes >/run/web; truncate -s 2M /run/web /run/other; cp /run/web /run/copy")
    two.answers("", "drbdadm", {"sh-ll-dev": "echo /run/web"})
    two.prints("alpha", "blockdev", str(2**21))
    check = "quorate-safe --discard web --saved-in /run/{}"
    assert "is no copy of DRBD web" in two.run(check.format("other")).stderr
    assert two.run(check.format("copy")).stdout == "safe\n"


def test_a_replica_is_discarded_only_after_it_is_saved(two):
    apart(two, drbd_8, (OURS, OLD), (THEIRS, OLD))
    two.ask("sed -i /conn-name/d ~/states")
    meta = "PATH=/usr/sbin:/usr/bin drbdmeta --force 1 v08 /run/web internal"
    two.ask(f"truncate -s 1M /run/web; mkdir /run/lock; {meta} create-md; {meta} set-gi {OURS}")
    two.answers(
        "", "drbdadm", {"sh-ll-dev": "echo /run/web", "cstate": "echo StandAlone; echo StandAlone"}
    )
    two.prints("alpha", "blockdev", str(2**20))
    two.prints("alpha", "journalctl", "12:00 drbd web: conn( Connected -> NetworkFailure )\n")
    two.program("alpha", "dd", 'exec /usr/bin/dd "$1" "$2" "$3" "$5"')  # tmpfs has no direct I/O
    two.program("alpha", CHECK, f'[ "$1" = --wait ] || exec $PAPER/bin/{CHECK} "$@"')

    two.ask("truncate -s 1M /var/lib/other")
    assert "is no copy of DRBD web" in paste(two, "Discard a replica", COPY="/var/lib/other").output
    assert paste(two, "Save a replica").output.endswith("conn( Connected -> NetworkFailure )")
    assert two.ask("stat -c %a /var/lib/copy").strip() == "600"
    two.ask("cp /run/web /run/saved; echo later | /usr/bin/dd of=/run/web conv=notrunc status=none")
    assert "is no copy of DRBD web" in paste(two, "Discard a replica").output  # with the same UUID
    two.ask("cp /run/saved /run/web")
    assert [paste(two, f).status for f in ("Discard a replica", 'Undo "Discard a replica"')] == [
        0,
        0,
    ]
    assert two.changes == [
        "alpha: drbdadm connect --discard-my-data web",
        "bravo: drbdadm adjust web",
        "alpha: losetup --find --show --read-only --partscan /var/lib/copy",
    ]

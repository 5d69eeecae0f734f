"""I9: what is expected turns no record red, in its moment."""

import pytest
from quorate.judge.invariants.known_lines import EXPECTED
from quorate.record.events import ClockReading, ConsoleLine, DomainChange, ExpectedError
from quorate.record.expected_lines import Expected

from suites.checks.selftest.judge.log_lines import FROM_DRBD, HUNG, SOMEWHERE, found
from suites.checks.selftest.node_events import line, members, node_sample, power
from suites.checks.selftest.records import cut, fault, step

FIRST = line(70, "alpha", "kernel", "Linux version 6.1.0-56-cloud-amd64", boot="2")
TOKEN = [
    "  [TOTEM ] A processor failed, forming new configuration: token timed out (3000ms), waiting",
    "  [TOTEM ] Failed to receive the leave message. failed: 1",
]
AMID_FAULT = [
    *(("corosync", text) for text in TOKEN),
    ("kernel", "drbd web: error receiving Data, e: -5 l: 8192!"),
    ("kernel", "drbd shop: PingAck did not arrive in time."),
    ("kernel", "drbd shop: meta connection shut down by peer."),
    ("kernel", "drbd shop: sock_recvmsg returned -104"),
    ("libvirtd", "Unable to find 'dnsmasq' binary in $PATH: No such file or directory"),
]
"""All but the third and fourth captured on the way of a power cut; those two by DRBD's source."""


@pytest.mark.parametrize(("who", "text"), AMID_FAULT)
def test_noise_of_a_fault_is_expected_after_it_began_and_never_without_one(who, text):
    noise = line(103, "bravo", who, text, priority=3)
    assert found(cut(100, "alpha"), noise) == []
    assert len(found(noise)) == len(found(noise, cut(104, "alpha"))) == 1


def test_noise_ends_some_time_after_the_last_lift():
    done = [fault(100, "alpha"), step(150, "lifted"), step(151, "gone")]
    again = [fault(200, "bravo", name="second"), step(300, "lifted", name="second")]
    noise = [line(at_s, "bravo", *AMID_FAULT[3]) for at_s in (269, 271, 419, 421)]
    errors = [n.model_copy(update={"priority": 3}) for n in noise]
    assert found(done, errors[:1]) == []
    assert len(found(done, errors[1:2])) == 1
    assert found(done, again, errors[1:3]) == []
    assert len(found(done, again, errors[3:])) == 1
    assert found(done, again[:1], errors) == []


def test_libvirtd_may_exit_with_an_error_only_at_its_own_slow_stop_during_a_fault():
    forced = line(130, "alpha", "libvirtd", "Make forcefull daemon shutdown")
    failed = line(130.1, "alpha", "systemd", "libvirtd.service: Failed with result 'exit-code'.")
    again = failed.model_copy(update={"at_s": 140.0})
    assert found(fault(100, "alpha"), forced, failed) == []
    assert len(found(fault(100, "alpha"), failed)) == 1
    assert len(found(fault(100, "alpha"), forced, failed, again)) == 1
    assert len(found(forced, failed)) == 1


def test_a_token_is_lost_only_while_a_fault_is_in_place_or_soon_after_a_change():
    done = [fault(100, "alpha"), step(150, "lifted")]
    lost = line(155, "bravo", "corosync", TOKEN[0])
    assert len(found(done, lost)) == 1
    assert found(done, power(151, "alpha", "started"), lost) == []
    assert found(done, members(96, "bravo"), lost) == []
    assert len(found(done, members(94, "bravo"), lost)) == 1


def test_a_token_that_is_lost_for_no_reason_is_not_excused_by_what_follows():
    lost = line(100, "bravo", "corosync", TOKEN[0])
    assert len(found(lost, members(103.6, "bravo"), power(105, "alpha"))) == 1


EARLY = [
    line(
        89, "alpha", "pacemaker-controld", f" error: Could not {text}: Connection refused", boot="2"
    )
    for text in (
        "connect to attrd",
        "update attribute #feature-set=3.16.1 for cluster node arbiter",
    )
]
"""Captured from another failover: a race that few rejoining nodes lose."""
BUSY = line(
    89,
    "alpha",
    "pacemaker-fenced",
    " error: Error in connection setup (/dev/shm/qb-374-364-9-KxdcJH/qb): Broken pipe (32)",
    boot="2",
)
"""Captured from the start of a cluster after a blackout. One that only served wrote it, too."""
BOOT_BEFORE = line(1, "alpha", "kernel", "hello")
UNSIGNED = "module verification failed: signature and/or required key missing - tainting kernel"
"""Captured from the boot of a node with DRBD 9.3.3."""


@pytest.mark.parametrize(
    ("module", "at_s", "count"), [("drbd", 89, 0), ("drbd", 131, 1), ("zfs", 89, 1)]
)
def test_only_drbd_may_lack_a_signature_and_only_at_a_boot(module, at_s, count):
    loaded = line(at_s, "alpha", "kernel", f"{module}: {UNSIGNED}", boot="2", priority=3)
    assert len(found(BOOT_BEFORE, FIRST, loaded)) == count


def test_a_daemon_may_be_busy_for_a_moment_at_any_time():
    long_after_boot = BUSY.model_copy(update={"at_s": 131.0})
    assert found(BOOT_BEFORE, FIRST, long_after_boot) == []


@pytest.mark.parametrize("noise", EARLY, ids=["connect", "update"])
def test_noise_of_a_boot_is_expected_soon_after_that_boot_alone(noise):
    assert found(BOOT_BEFORE, FIRST, noise) == []
    late = noise.model_copy(update={"at_s": 131.0})
    assert len(found(BOOT_BEFORE, FIRST, late)) == 1
    elsewhere = noise.model_copy(update={"node": "bravo"})
    assert (
        len(found(BOOT_BEFORE, FIRST, line(1, "bravo", "kernel", "hello", boot="2"), elsewhere))
        == 1
    )


@pytest.mark.parametrize("noise", EARLY, ids=["connect", "update"])
@pytest.mark.parametrize(
    ("node", "after_s", "count"),
    [("alpha", 0, 0), ("alpha", 60, 0), ("alpha", 61, 1), ("alpha", -1, 1), ("bravo", 5, 1)],
)
def test_that_noise_is_expected_after_a_start_of_pacemaker_too(noise, node, after_s, count):
    started = line(100, node, "pacemaker-controld", " notice: Starting Pacemaker controller")
    late = noise.model_copy(update={"at_s": 100.0 + after_s, "boot": "1"})
    assert len(found(BOOT_BEFORE, started, late)) == count


def test_the_life_that_the_test_began_with_did_not_boot_in_it():
    noise = EARLY[0].model_copy(update={"at_s": 3.0, "boot": "1"})
    assert len(found(BOOT_BEFORE, noise)) == 1


def test_libvirt_looks_for_dnsmasq_at_a_boot_too():
    text = "Unable to find 'dnsmasq' binary in $PATH: No such file or directory"
    noise = line(95, "alpha", "libvirtd", text, boot="2", priority=3)
    assert found(BOOT_BEFORE, FIRST, noise) == []


@pytest.mark.parametrize("linux", ["", "kvm: "], ids=["6.1", "6.12"])
def test_a_guests_kernel_that_starts_tries_the_processors_counters(linux):
    probe = "vcpu0, guest rIP: 0xffffffff81073744 Unhandled WRMSR(0xc0010007) = 0xffff"
    text = f"{linux}kvm [1529]: {probe}"
    tried = line(30, "bravo", "kernel", text, priority=3)
    assert found(node_sample(40, "bravo", runs="web", born_s=25), tried) == []
    assert len(found(node_sample(90, "bravo", runs="web", born_s=31), tried)) == 1
    assert len(found(node_sample(40, "alpha", runs="web", born_s=25), tried)) == 1
    late = tried.model_copy(update={"at_s": 86.0})
    assert len(found(node_sample(40, "bravo", runs="web", born_s=25), late)) == 1


def test_an_agent_may_ask_for_the_state_of_a_guest_that_has_just_stopped():
    """Captured when a person moved a guest."""
    text = (
        'ERROR: Virtual domain shop has unknown status "error: domain not found: no domain with '
        "matching uuid 'e82ad5da-9645-490e-8aeb-07d87ef29c6a' (shop)\"!"
    )
    asked = line(61.2, "bravo", "VirtualDomain(shop)", text, priority=3)
    stopped = DomainChange(
        at_s=60.9,
        node="bravo",
        boot="1",
        guest="shop",
        event="lifecycle",
        detail="Stopped Shutdown",
    )
    assert found(stopped, asked) == []
    assert len(found(asked)) == 1


def test_an_attribute_manager_that_crashes_is_reported():
    text = " error: pacemaker-attrd[257] terminated with signal 9 (Killed)"
    crash = line(88, "alpha", "pacemakerd", text, boot="2")
    assert found(BOOT_BEFORE, FIRST, crash, EARLY) == [f"alpha: pacemakerd:{text}"]


def test_a_connection_of_the_harness_that_was_given_up_is_nobodys_fault():
    text = "error: kex_exchange_identification: Connection closed by remote host"
    assert found(line(1, "bravo", "sshd", text, priority=3)) == []
    assert len(found(line(1, "bravo", "sshd", "error: no host key", priority=3))) == 1


def test_a_replica_that_is_taken_down_goes_alone_and_one_that_stays_alone_is_a_breach():
    texts = [
        "drbd web: peer( Secondary -> Unknown ) conn( Connected -> Disconnecting ) ",
        "drbd web: conn( Disconnecting -> StandAlone ) ",
        "drbd web: receiver terminated",
        "block drbd1: disk( UpToDate -> Failed ) ",
        "block drbd1: disk( Failed -> Diskless ) ",
        "drbd web: Terminating drbd_w_web",
    ]
    down = [line(n, "bravo", "kernel", text) for n, text in enumerate(texts)]
    assert found(down) == []
    assert found(down[:3]) == ["bravo: kernel: drbd web: conn( Disconnecting -> StandAlone )"]
    other = line(5, "bravo", "kernel", "drbd shop: Terminating drbd_w_shop")
    assert len(found(down[:3], other)) == 1
    assert len(found(down[:3], line(5, "alpha", "kernel", texts[5]))) == 1
    assert len(found(down[3], other)) == 1


WHY = "Refusing to be Primary while peer is not outdated"
REFUSED = (
    ("bravo", f"drbd shop/0 drbd2: State change failed: {WHY}"),
    ("bravo", "drbd shop/0 drbd2:   state = { cs:Connected ro:Primary/Secondary ds:UpToDate }"),
    ("bravo", "drbd shop/0 drbd2:  wanted = { cs:TearDown ro:Primary/Unknown ds:UpToDate }"),
    ("bravo", f"drbd shop: State change failed: {WHY}"),
    ("bravo", "drbd shop:  mask = 0x1f0 val = 0x70"),
    ("bravo", "drbd shop:  old_conn:WFReportParams wanted_conn:TearDown"),
    ("alpha", f"drbd shop: Requested state change failed by peer: {WHY} (-7)"),
    ("alpha", "drbd shop: conn( Connected -> Disconnecting ) disk( UpToDate -> Outdated ) "),
)
"""Captured, and shortened, when a node was put into standby whose peer ran the guest."""


def test_a_secondary_that_is_taken_down_leaves_its_primary_as_outdated():
    texts = [line(n, node, "kernel", text, priority=3) for n, (node, text) in enumerate(REFUSED, 3)]
    assert found(cut(1, "alpha"), texts[:-1], texts[-1].model_copy(update={"priority": 6})) == []
    assert found(texts[:-1])[-1] == "and 2 more"
    promotion = texts[2].model_copy(
        update={"text": "drbd shop/0 drbd2:  wanted = { cs:WFConnection ro:Primary/Unknown }"}
    )
    assert len(found(cut(1, "alpha"), texts[0], promotion)) == 2


def test_a_warning_is_expected_only_from_where_it_is_known_to_come():
    known = [line(n, "bravo", "kernel", text) for n, text in enumerate([SOMEWHERE, *FROM_DRBD], 3)]
    other = line(3.5, "alpha", "kernel", SOMEWHERE)
    assert found(cut(1, "alpha"), known) == []
    assert found(cut(1, "alpha"), known[0], other, known[1:]) == [f"alpha: kernel: {SOMEWHERE}"]
    assert len(found(known)) == 1


def test_each_expected_line_has_its_reason():
    assert all(expected.why for expected in EXPECTED)
    assert Expected("x", "because").within == ()


@pytest.mark.parametrize(
    ("at_s", "pattern", "red"),
    [
        (0, r"^kernel: INFO: task drbd_w_web:\d+ blocked", False),
        (0, r"^kernel: INFO: task drbd_w_shop:\d+ blocked", True),
        (5, r"^kernel: INFO: task drbd_w_web:\d+ blocked", True),
    ],
    ids=["this one", "another", "declared too late"],
)
def test_a_test_declares_its_own_noise_before_it_comes(at_s, pattern, red):
    declared = ExpectedError(at_s=at_s, pattern=pattern, why="the backing device hangs")
    assert bool(found(declared, line(2, "bravo", "kernel", HUNG))) is red
    shown = ConsoleLine(at_s=2, machine="web", text=f"[  243.118233] {HUNG}")
    assert bool(found(declared, shown)) is red


def test_a_line_may_come_before_its_declaration_by_the_uncertainty_of_its_clock():
    declared = ExpectedError(at_s=2.1, pattern="blocked for more", why="the backing device hangs")
    hung = line(2, "bravo", "kernel", HUNG)
    clock = ClockReading(
        at_s=9, node="bravo", boot="1", reader="journals", offset_s=0, uncertainty_s=0.15
    )
    assert len(found(declared, hung)) == 1
    assert found(declared, hung, clock) == []


def test_noise_may_come_after_its_moment_by_the_uncertainty_of_its_clock():
    done = [fault(100, "alpha"), step(150, "lifted")]
    noise = line(270.1, "bravo", *AMID_FAULT[3], priority=3)
    clock = ClockReading(
        at_s=9, node="bravo", boot="1", reader="journals", offset_s=0, uncertainty_s=0.15
    )
    assert len(found(done, noise)) == 1
    assert found(done, noise, clock) == []


@pytest.mark.parametrize(
    ("at_s", "node", "disks", "expected"),
    [
        (15, "alpha", "All peer disks are UpToDate! Did not place the constraint.", True),
        (25, "alpha", "All peer disks are UpToDate (again), trying to remove", True),
        (14, "alpha", "All peer disks are UpToDate!", False),
        (20, "bravo", "All peer disks are UpToDate!", False),
        (20, "alpha", "My disk(s) are NOT all UpToDate", False),
    ],
)
def test_a_handler_may_give_up_only_if_the_replicas_have_connected(at_s, node, disks, expected):
    text = "drbd web: fence-peer helper broken, returned 1"
    broken = line(20, "alpha", "kernel", text, priority=3)
    reason = line(at_s, node, "crm-fence-peer.sh", f"WARNING {disks}")
    assert (found(cut(10, "alpha"), reason, broken) == []) is expected


@pytest.mark.parametrize(("then", "expected"), [("Handshake successful", True), ("Closed", False)])
def test_an_empty_connection_is_no_error_if_the_next_one_works(then, expected):
    empty = line(20, "bravo", "kernel", "drbd web: Error receiving initial packet", priority=4)
    after = line(20.2, "bravo", "kernel", f"drbd web: {then}")
    assert (found(cut(10, "alpha"), empty, after) == []) is expected


@pytest.mark.parametrize(
    ("of", "lifts", "at_s", "expected"),
    [
        ("fault", [step(30, "lifted")], 150, True),
        ("fault", [step(30, "lifted")], 151, False),
        ("fault", [], 500, True),
        ("", [step(30, "lifted")], 500, True),
    ],
)
def test_the_lines_of_a_fault_are_errors_again_after_it(of, lifts, at_s, expected):
    stated = ExpectedError(at_s=10, pattern="^app: broken$", why="it is killed", fault=of)
    late = line(at_s, "alpha", "app", "broken", priority=3)
    assert (found(fault(10, "alpha"), stated, *lifts, late) == []) is expected


@pytest.mark.parametrize(
    ("error", "of_status"),
    [
        ("No modify match for /cib/status/node_state[@id='3'] in 0x5555555ab6d0", True),
        ("No create match for /cib/status/node_state[@id='3'] in 0x5555555ab6c0", True),
        ("No move match for /cib/status/node_state[@id='3'] in 0x5555555ab6c0", True),
        ("Moved lrm_rsc_op.web_last_0 to position 0 instead of 1 ((nil))", True),
        ("No create match for /cib/configuration/resources in 0x5555555ab6c0", False),
        ("Moved primitive.fence-alpha to position 0 instead of 1 ((nil))", False),
    ],
)
def test_the_fencer_of_a_node_that_joins_may_miss_its_status(error, of_status):
    dropped = " notice: [cib_diff_notify] Patch aborted: Application of update diff failed"
    misses = line(100, "alpha", "pacemaker-fenced", f" error: {error}", priority=3)
    asks_anew = line(100, "alpha", "pacemaker-fenced", dropped, priority=5)
    assert (found(members(95, "alpha", "1 2 3"), misses, asks_anew) == []) is of_status
    assert found(members(95, "alpha", "1 2 3"), misses)
    assert found(members(20, "alpha", "1 2 3"), misses, asks_anew)


@pytest.mark.parametrize(("before", "expected"), [("Stopping", True), ("Respawning", False)])
def test_pacemakerd_may_miss_only_a_daemon_that_it_stops(before, expected):
    text = " error: Could not get executable for PID 646: No such file or directory"
    stops = line(20, "alpha", "pacemakerd", f" notice: {before} subdaemon pacemaker-fenced")
    misses = line(20.1, "alpha", "pacemakerd", text, priority=3)
    assert (found(fault(10, "alpha"), stops, misses) == []) is expected

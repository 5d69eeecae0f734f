"""KVM is used when a node under it can start a guest."""

import pytest
from quorate.errors import LabError
from quorate.host.bug_report import bug_report
from quorate.lab import accel, choices, probe, this_machine
from quorate.lab.images.image import Image
from quorate.paths import FIXTURES
from quorate.plan.plan import Acceleration

KVM, TCG = Acceleration.KVM, Acceleration.TCG
PAUSE = "KVM internal error. Suberror: 1\nemulation failure\n"


@pytest.fixture
def boots():
    return []


@pytest.fixture
def choose(state, tmp_path, boots, monkeypatch):
    """Choose on a machine whose KVM works, but for what the keywords say."""
    parameters = tmp_path / "kvm_intel" / "parameters"
    parameters.mkdir(parents=True)
    monkeypatch.setattr(accel, "MODULES", tmp_path)

    def on(wanted, *, device=".", flags="vmx", nested="Y", code=0, out=accel.WORKS, err=""):
        def command(*_):
            boots.append(wanted)
            ending = {None: "exec sleep 999", -6: "kill -ABRT $$"}.get(code, f"exit {code}")
            return ["sh", "-c", f'printf %s "$0"; printf %s "$1" >&2; {ending}', out, err]

        for limit in ("PROOF_LIMIT_S", "DEMANDED_LIMIT_S"):
            monkeypatch.setattr(accel, limit, 0 if code is None and not err else 600)
        (parameters / "nested").write_text(f"{nested}\n")
        monkeypatch.setattr(accel, "DEVICE", tmp_path / device)
        monkeypatch.setattr(this_machine, "cpu", lambda: {"flags": flags})
        monkeypatch.setattr(probe, "probe_command", command)
        return accel.choose(wanted, state, Image(tmp_path))

    return on


@pytest.mark.parametrize("wanted", ["auto", "kvm"])
def test_kvm_is_proved_once_for_each_cpu(wanted, choose, boots):
    assert [choose(wanted, flags=flag) for flag in ("vmx", "vmx", "svm")] == [KVM] * 3
    assert len(boots) == 2


def test_emulation_by_name_needs_no_proof(choose, boots):
    assert (choose("tcg"), boots) == (TCG, [])


@pytest.mark.parametrize(
    ("lack", "reason"),
    [
        ({"device": "gone"}, "there is no /dev/kvm"),
        ({"flags": "fpu sse"}, "the CPU offers no virtualization"),
        ({"nested": "N"}, "load kvm_intel with nested=1"),
        ({"nested": "0"}, "nested virtualization is off"),
        ({"out": "failed to initialize kvm"}, "a node under KVM cannot start a guest"),
        ({"out": f"cmdline: {accel.WORKS}\n[1.2] Kernel panic - oops\n"}, "Kernel panic - oops"),
        ({"code": None, "err": PAUSE}, "has paused: KVM internal error. Suberror: 1"),
        ({"code": None}, "a test VM gave no result in"),
        ({"code": 1, "err": "qemu: warning\nqemu: no room\n"}, "qemu: no room"),
        ({"code": -6, "out": ""}, "qemu ended with -6"),
    ],
)
def test_auto_falls_back_in_one_line_until_the_cause_is_fixed(lack, reason, choose, terminal):
    assert choose("auto", **lack) is TCG
    line = terminal.getvalue().splitlines()[-1]
    assert line.startswith("the nodes are emulated, since ")
    assert reason in line
    with pytest.raises(LabError, match=f"KVM does not work here .*{reason}.*; use --accel tcg"):
        choose("kvm", **lack)
    assert choose("auto") is KVM


def test_in_a_vm_kvm_must_be_asked_for(choose):
    assert [choose(wanted, flags="svm hypervisor") for wanted in ("kvm", "auto")] == [KVM, TCG]


def test_a_saved_cluster_keeps_its_acceleration_until_the_user_asks(choose, state):
    choose("auto", code=None)
    state.checkpoint.mkdir()
    (state.checkpoint / "manifest.json").touch()
    choices.forget_unused(state)
    assert [choose(wanted) for wanted in ("auto", "kvm", "auto")] == [TCG, KVM, KVM]


ZEN_4 = """processor	: 0
vendor_id	: AuthenticAMD
cpu family	: 25
model		: {model}
model name	: AMD Ryzen
flags		: fpu sse2 svm npt nrip_save avic {flag} vgif

processor	: 1
"""


@pytest.mark.parametrize(
    ("model", "flag", "reason"),
    [
        (97, "v_vmsave_vmload", accel.REBOOTS),
        (116, "v_vmsave_vmload", accel.REBOOTS),
        (24, "v_vmsave_vmload", accel.REBOOTS),
        (97, "", None),
        (17, "v_vmsave_vmload", None),
        (33, "v_vmsave_vmload", None),
    ],
    ids=["desktop", "laptop", "workstation", "fixed kernel", "server", "zen 3"],
)
def test_auto_starts_no_nested_guest_that_can_reboot_this_machine(
    model, flag, reason, state, tmp_path, monkeypatch
):
    (cpuinfo := tmp_path / "cpuinfo").write_text(ZEN_4.format(model=model, flag=flag))
    monkeypatch.setattr(this_machine, "CPUINFO", cpuinfo)
    monkeypatch.setattr(accel, "DEVICE", tmp_path)
    monkeypatch.setattr(accel, "MODULES", tmp_path)
    proofs = []
    monkeypatch.setattr(accel, "_prove", lambda *_: proofs.append(1))
    assert accel.why_not_kvm(state, Image(tmp_path)) == reason
    assert bool(proofs) is (reason is None)


def test_after_a_failed_build_auto_keeps_the_emulated_cluster(choose, state, terminal):
    assert choose("auto") is KVM
    accel.give_up_kvm(state, "alpha does not answer")
    state.checkpoint.mkdir()
    (state.checkpoint / "manifest.json").touch()
    assert choose("auto") is TCG
    assert "(alpha does not answer); `--accel kvm` tries again" in terminal.getvalue()


def test_the_report_of_doctor_has_the_console_of_a_failed_probe(choose, state, tmp_path):
    choose("auto", code=None, err=PAUSE)
    assert "emulation failure" in bug_report(state, [], tmp_path / "log.txt")


def test_the_probe_has_the_firmware_and_the_machine_of_the_guests():
    definition = (FIXTURES / "stack/templates/guest.xml.j2").read_text()
    assert f"machine='{accel.MACHINE}'" in definition
    assert f">{accel.FIRMWARE}</loader>" in definition

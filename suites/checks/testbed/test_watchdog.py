"""When a real fencer relies on the watchdog. A sleeping process stands in for SBD."""

import pytest
from quorate.site.fencing import levels as fencing
from quorate.site.read.files import find
from quorate.site.site import Site

pytestmark = pytest.mark.slow
DEVICE = '<primitive id="{}" class="stonith" type="{}"/>'
SET_UP = f"""both 'cp /usr/bin/sleep /usr/sbin/sbd; systemd-run --unit=stand-in /usr/sbin/sbd 1d
    systemctl show --value -p MainPID stand-in >/run/sbd.pid
    printf "SBD_WATCHDOG_TIMEOUT=2\\nSBD_SYNC_RESOURCE_STARTUP=no\\n" >/etc/default/sbd'
ssh pcmk-1 'cat >/usr/sbin/fence_kdump; chmod +x /usr/sbin/fence_kdump' <<'end'
#!/bin/sh
! grep -qE '^action=(off|reboot)' && echo '<resource-agent name="no dump"/>'
end
ssh pcmk-1 cibadmin --replace -o resources -p <<<'<resources/>'
both 'systemctl stop pacemaker'; both 'systemctl start pacemaker'
until_true 'crm_attribute -qG -n have-watchdog | grep true'
ssh pcmk-1 cibadmin --create -o resources -p <<<'{DEVICE.format("dump", "fence_kdump")}'
ssh pcmk-1 crm_attribute -n stonith-watchdog-timeout -v 4
ssh pcmk-2 systemctl stop pacemaker corosync
"""
FENCE = """ssh pcmk-1 cibadmin --delete -p <<<'<fencing-topology/>'
ssh pcmk-1 cibadmin --create -o configuration -p <<<"$1"
ssh pcmk-1 cibadmin -Q >"$2"
ssh pcmk-1 stonith_admin --reboot pcmk-2 --timeout 20 >&2 && echo fenced || true"""
CASES = (("", True), ("dump", False), ("dump watchdog", True), ("dump,watchdog", False))
"""The levels of pcmk-2, and whether it gets fenced."""


def test_with_levels_the_watchdog_counts_only_if_one_names_it(bed):
    """The only device fails, as fence_kdump does after a power cut."""
    bed.vary(SET_UP)
    real, foretold, file = [], [], bed.folder / "cib.xml"
    for levels, _ in CASES:
        xml = "".join(
            f'<fencing-level id="l{index}" index="{index}" target="pcmk-2" devices="{devices}"/>'
            for index, devices in enumerate(levels.split(), start=1)
        )
        said = bed.rack.sh(FENCE, f"<fencing-topology>{xml}</fencing-topology>", str(file))
        real.append((levels, "fenced" in said))
        foretold.append((levels, fencing.of_each(Site(find(file)))["pcmk-2"].works))
    assert real == foretold == [*CASES]

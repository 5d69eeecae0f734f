"""A call of `quorate monitor` leaves the files of a node as they are, and locks no account."""

import re

import pytest

from suites.checks.testbed.test_starts import NGINX, PROXY, SERVERS
from suites.checks.testbed.test_survivor import monitor

pytestmark = pytest.mark.slow
UNITS = ("nginx", "haproxy", "redis-server", "mariadb", "postfix", "named")
RESOURCE = '<primitive id="{0}" class="systemd" type="{0}"/>'
SECOND_FOLDER = """mkdir /etc/haproxy/conf.d; echo 'backend farm' >/etc/haproxy/conf.d/farm.cfg
echo '  default_backend farm' >>/etc/haproxy/haproxy.cfg
echo 'EXTRAOPTS="-f /etc/haproxy/conf.d"' >>/etc/default/haproxy"""
FILES = r"""find / /run /tmp /mnt/* -xdev -regextype egrep \
    -regex '/var/log/(journal|pacemaker|wtmp.*|lastlog)|/var/lib/(wtmpdb|lastlog)' -prune -o \
    -regex '/run/(systemd|user|utmp|motd.dynamic)|/(proc|sys|dev)' -prune -o \
    -type d -printf '%p %U %G %m\n' -o -printf '%p %U %G %m %s %C@\n'
grep -v /run/user /proc/1/mounts"""
"""All files and mounts, but for the logs of the system and its records of a login."""


@pytest.mark.parametrize("bed", ["servers"], indirect=True)
def test_no_file_owner_or_mode_changes_with_sound_and_with_broken_servers(bed):
    """Pacemaker starts none of the new servers, so a change would be that of the call."""

    def on_node(script):
        return bed.rack.sh('ssh -n pcmk-2 "$1"', script)

    def refused(name):
        before = {*on_node(FILES).splitlines()}
        said = monitor(bed, name)
        assert before ^ {*on_node(FILES).splitlines()} == set()
        assert "Not tested: the configuration" not in said
        return {*re.findall(r"\[start-would-fail (\S+),pcmk-2", said)}

    bed.rack.sh('both "$1"', f"{NGINX}\n{PROXY}\n{SECOND_FOLDER}")
    resources = f"<resources>{''.join(map(RESOURCE.format, UNITS))}</resources>"
    bed.vary(
        "ssh pcmk-1 crm_attribute -t rsc_defaults -n is-managed -v false",
        f"ssh pcmk-1 cibadmin --modify --allow-create -p <<<'{resources}'",
    )
    assert refused("sound") == set()
    on_node("systemctl start haproxy && systemctl stop haproxy")

    on_node("\n".join(mistake for call, mistake in SERVERS.items() if "haproxy" not in call))
    on_node("echo '  blance first' >>/etc/haproxy/conf.d/farm.cfg")
    assert refused("broken") == {"WebSite", *UNITS}
    on_node("! systemctl start haproxy")


def test_a_corrected_password_ends_the_pause_of_the_logins(bed):
    """Pacemaker starts the device again, which shows that its login works."""
    password = "ssh pcmk-1 crm_resource -r ipmi-1 -p password -v "
    bed.vary(f"{password} former-word")
    assert "no login before" in monitor(bed, "wrong")
    bed.vary(f"{password} $BMC_PASSWORD")
    assert "fence-device-unreachable" not in monitor(bed, "corrected")

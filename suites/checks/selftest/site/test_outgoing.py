"""A node's text keeps what Quorate reads on its way out, and no secret of whatever name."""

import json
import re
from dataclasses import asdict

import pytest
from quorate.paths import PACKAGE
from quorate.site import harmless, outgoing
from quorate.site.check.check import check
from quorate.site.collect import collect
from quorate.site.pacemaker.storage_dependencies import PATHS
from quorate.site.secrets import SECRET
from quorate.site.takeover.start_requirements import CONFIGURATIONS
from quorate.survival.fence_device import SELECTORS

from suites.checks.selftest.site.collected import visits

KEY = "Zq7hunter2x"


def pair(name, value=KEY):
    return f'<nvpair id="a" name="{name}" value="{value}"/>'


@pytest.mark.parametrize(
    "text",
    [
        *map(pair, ("hexadecimal_kg", "api_auth", "my-own-option")),
        pair("pin", "7007"),
        f'<primitive id="a" description="login with\n{KEY}"/>',
        f"<domain><description>root: {KEY}</description></domain>",
        f"<domain><!-- {KEY} --></domain>",
        f"<domain><os><cmdline>init={KEY}</cmdline></os></domain>",
        f"<domain><metadata><a:b xmlns:a='c' d='{KEY}'>{KEY}</a:b></metadata></domain>",
        f"<domain><qemu:arg value='secret,id=s,data={KEY}'/></domain>",
        f"<domain><qemu:env name='A' value='{KEY}'/></domain>",
        f'handlers {{ split-brain "/bin/tell {KEY} -y {KEY} --to={KEY} -p{KEY}"; }}',
        f"totem {{ # the BMCs have {KEY}\n}}",
        f"#SBD_OLD={KEY}",
    ],
)
def test_a_file_loses_what_is_not_read(text):
    out = outgoing.configuration(text)
    assert (re.findall("Zq7|7007", out), out.count("\n")) == ([], text.count("\n"))


@pytest.mark.parametrize(
    "text",
    [
        pair("pcmk_host_list", "east"),
        pair("no_quorum_policy", "ignore"),
        *(pair("unknown", value) for value in ("1", "true", "2min", "/srv/a.conf", "192.0.2.1")),
        f'{pair("site", "north")}<expression attribute="site" value="north"/>',
        f'<utilization id="u">\n{pair("disk", "20000000")}</utilization>',
        "<domain><metadata><l:os xmlns:l='a' id='win/11'/></metadata></domain>",
        "<domain><qemu:arg value='file=/srv/a.img'/><!-- quorate: ignore a: b --></domain>",
        'fence-peer "/usr/lib/drbd/crm-fence-peer.sh --role Master --timeout 60";',
        'quorum-lost "echo b > /proc/sysrq-trigger ; reboot -f";',
        "# quorate: ignore one-ring: a bond",
        "timeout 60; # 1/10 seconds, default",
    ],
)
def test_and_keeps_what_is(text):
    assert outgoing.configuration(text) == text


def test_each_parameter_that_the_source_reads_is_kept():
    sources = (
        file.read_text()
        for name in ("site", "survival")
        for file in PACKAGE.glob(f"{name}/**/*.py")
    )
    read = {name for text in sources for name in re.findall(r'params?[\[(]"([\w-]+)"[])]', text)}
    read |= {
        *CONFIGURATIONS.values(),
        *SELECTORS,
        *(name for own in PATHS.values() for name in own),
    }
    lost = {name for name in read if not harmless.is_harmless(name, "a word")}
    assert {name for name in lost if not re.search(SECRET, name)} == set()


@pytest.mark.programs
@pytest.mark.parametrize("base", [[], ["TESTBED"], ["SBD"]], ids=["lab", "test bed", "SBD"])
def test_the_masks_change_no_finding_and_no_forecast(base):
    def result(read):
        checked = check(collect.as_files(read, "lab"))
        spots = [(one.rule.name, one.remarks) for one in checked.findings]
        return spots, [*map(asdict, checked.forecasts)], checked.not_read

    read = visits(*base)
    before = result(read)
    for visit in read:
        parts = {"cib.xml": "", **visit.files, "node": visit.node}.items()
        _, files = collect.unpack(visit.host, "".join(f"\0{n}\0{text}" for n, text in parts), [])
        visit.files = {name: files[name] for name in visit.files}
    assert result(read) == before


LINES = [
    f"CRON[811]: (root) CMD (mysqldump -p{KEY} shop)",
    f"CRON[811]: (root) CMD (backup {KEY})",
    f"CRON[811]: (root) CMD (SITE_PIN={KEY} backup)",
    f"sudo[9]: ann : COMMAND=/usr/bin/tell {KEY}",
    f"pacemaker-based: + /cib/nvpair[@id='p']: @value={KEY}",
    f"app: the password is {KEY}",
    f"curl: Authorization: Token {KEY}",
    f"-----BEGIN PRIVATE KEY-----\n{KEY}\n-----END PRIVATE KEY-----",
    "fence_ipmilan: Executing: ipmitool -y 0a1b2c3d4e chassis power",
]


@pytest.mark.parametrize("line", LINES)
def test_a_log_loses_its_secrets_in_each_form(line):
    known = outgoing.secrets_in([pair("hexadecimal_kg", "0a1b2c3d4e")])
    as_json = outgoing.output(json.dumps({"__CURSOR": "s=1", "MESSAGE": line}), known)
    assert json.loads(as_json)["MESSAGE"] == outgoing.output(line, known)
    assert re.findall("Zq7|0a1b", as_json) == []


@pytest.mark.parametrize(
    "line",
    [
        "sshd: Failed password for root",
        "CRON[811]: (root) CMD (/usr/local/bin/backup)",
        "corosync: [TOTEM ] Token has not been received in 2250 ms",
    ],
)
def test_other_lines_stay(line):
    assert outgoing.output(line) == line

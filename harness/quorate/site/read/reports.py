"""Which files below a folder or in an archive are read. Any file that the user names is."""

import re
from collections.abc import Iterable

from quorate.site.read import kinds

ASIDE = re.compile(
    r"(\.(log|raw|sig|last|bak|old|orig|example|sample|dpkg-\w+|rpm\w+|md|rst|html|py|gz|bz2|xz)"
    r"|~)$|\.example\.|(^|/)(README|\.\w+_history)[^/]*$|(^|/)(var/log|usr(?!/local/s?bin)|pengine)/"
    r"|(^|/)sos_commands/(?!(pacemaker|virsh|systemd)/|drbd/\w*status|corosync/\S*tool_-s)\w+/"
    r"|sos_commands/\w+/pcs_(?!config$|status(_--full)?$)"
)
"""Logs, earlier versions and documents. A fence-peer handler may be below /usr/local."""
DOCUMENT = re.compile(r"^(?!(.*/)?usr/).*(\.(md|rst|html)|\bREADME(\.txt)?)$")
ONLY_STATE = re.compile(r"(^|/)drbd_info\.txt$")
"""crm_report mixes DRBD's state there with settings in a form of their own."""
ROOT = re.compile(r"(.*?/|)(?:sos_commands/.*|collector|report\.summary|sysinfo\.txt)")
"""Files that only sos, crm_report and `crm report` write."""
FIXES = "fixes"
"""The folder that `--fixes` writes into its copy."""
LEFT_OUT = f"{FIXES}/quorate-left-out.json"
"""Names each file that `--fixes` has not copied, and says whether it has any content."""
WRITTEN_BY_FIXES = re.compile(rf"(^|/){FIXES}/(steps\.\w+|changes\.diff|quorate[-_].*|[^/]+\.new)$")
KNOWN = re.compile(
    r"(^|/)(drbd\.d/[^/]+|(etc/libvirt/qemu|etc/guests|sos_commands/(virsh|drbd|corosync))/.+"
    r"|crm_configure_show|(pcs|crm)_status[^/]*|crm_mon[^/]*|proc/drbd|drbd_info\.txt)$"
)


def stray_files(names: Iterable[str]) -> set[str]:
    """Return the file `names` in sos or crm reports that are in no place for a cluster's files."""
    names = {*names}
    roots = tuple({root[1] for name in names if (root := ROOT.fullmatch(name))})
    return {name for name in names if name.startswith(roots) and not _is_known(name)}


def _is_known(name: str) -> bool:
    """Return whether a report keeps a cluster's configuration or status at the path `name`."""
    return bool(KNOWN.search(name) or kinds.by_name(name, kinds.BY_NAME | kinds.EXPECTED))

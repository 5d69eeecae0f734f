"""Whether a command that no reader follows changes Pacemaker's configuration.

Many programs have the words of pcs, as `linstor resource create` has. So the words alone prove
nothing: the program must look like pcs, or the arguments must make sense only to Pacemaker.
"""

import re
from collections.abc import Sequence

from quorate.site.read.kinds import CHANGING_TOOL
from quorate.site.read.pcs import commands
from quorate.site.read.pcs.arguments import Arguments
from quorate.site.read.shell_words import UNKNOWN

ONLY_MENTIONS = re.compile(r"(echo|printf|logger|[ef]?grep|man|sed|awk|which)$|[A-Z]")
"""Programs that take a command as mere text. A capital letter begins a sentence."""
OTHER_TOOL = re.compile(
    r"crm_shadow .*(-C|--commit)|crm_node .*(-R|--remove)"
    r"|stonith_admin (.* )?(-[rRdD]|--(de)?reg)|attrd_updater (.* )?(-[UBYDv]|--(update|delete))"
    r"|crm_ticket (.* )?(-[grsaSD]|--(grant|revoke|standby|activate|set-attr|delete-attr))"
)
"""A call of a tool of Pacemaker that changes something, and has no reader."""
LIKE_PCS = re.compile(rf".*(pcs|pcmk|pacemaker|{re.escape(UNKNOWN)}).*|[pcs]{{2,4}}", re.DOTALL)
"""A name of pcs with a typing error, a wrapper that is named after it, or an unknown variable."""
ONLY_FOR_PACEMAKER = re.compile(
    r"stonith (create|update|level) |constraint (location|order|colocation) "
    r"|resource (create \S+ (ocf|systemd|lsb|service):|create \S+ [A-Za-z][\w-]* [\w-]+="
    r"|(update|meta|clone|promotable) [\w.-]+ (op |meta |[\w-]+=)|group add )"
    r"|property set (stonith|fencing|no-quorum|maintenance|cluster|placement|symmetric)-[\w-]+="
)
"""Arguments of pcs that no other program takes."""


def changes_cluster(words: Sequence[str]) -> bool:
    """Return whether the command of `words` is probably a change for Pacemaker.

    `on east 'pcs resource disable a'` and `psc resource create a Dummy` are such changes.
    `az resource update --set a=b` and `dnf install pcs pacemaker --repo=ha` are none.
    """
    if ONLY_MENTIONS.match(words[0]):
        return False
    text = " ".join(words)
    if OTHER_TOOL.match(text) or re.search(rf"\b{CHANGING_TOOL}", text):
        return True
    plain_words = text.split()
    return any(
        _is_change_by_pcs(program, plain_words[position:])
        for position, program in enumerate(plain_words[:12], start=1)
    )


def _is_change_by_pcs(program: str, arguments: Sequence[str]) -> bool:
    """Return whether `program` passes on to pcs some `arguments` that change the configuration."""
    parsed = Arguments.of(arguments)
    if not commands.is_known_change(parsed):
        return False
    if UNKNOWN in program and parsed.has_unknown_flag:  # the variable stands for another program
        return False
    is_pcs_only = ONLY_FOR_PACEMAKER.match(" ".join(parsed.words)) and not parsed.has_unknown_flag
    return bool(is_pcs_only or LIKE_PCS.fullmatch(program))

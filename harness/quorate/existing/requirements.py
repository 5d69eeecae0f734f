"""What Quorate needs of a node. It is checked at the first login."""

import re
from collections.abc import Iterable

from quorate.errors import LabError
from quorate.plan.elements import Node
from quorate.target.inventory import FAULTS
from quorate.target.target import Shell

QUERY = 'crm_mon --version; echo "bash $BASH_VERSION"; type -P nft systemd-run'
PACEMAKER = (2, 0, 4)
"""It brought `crm_mon --include`."""


def check(shell: Shell, nodes: Iterable[Node]) -> dict[str, str]:
    """Return why each kind of fault is impossible on `nodes`, which lack a program for it.

    The keys are the faults' names in the inventory.

    Raises:
        LabError: a node does not answer, or its Pacemaker is too old to be read.
    """
    answers = shell.each(nodes, lambda node: shell.run(node, QUERY).stdout)
    reasons: dict[str, str] = {}
    for node, answer in answers.items():
        reasons |= lacks(node, answer)
    return reasons


def lacks(node: str, answer: str) -> dict[str, str]:
    """Return the faults that `node` cannot take, with the reason, from its `answer` to `QUERY`."""
    pacemaker = re.search(r"^Pacemaker (\d+)\.(\d+)\.(\d+)", answer, re.MULTILINE)
    if pacemaker and tuple(map(int, pacemaker.groups())) < PACEMAKER:
        needed = ".".join(map(str, PACEMAKER))
        way_out = "`quorate collect` and `quorate check` also read older ones"
        raise LabError(f"{node} has {pacemaker[0]}, and the tests need {needed}; {way_out}")
    if bash := re.search(r"^bash [1-4]\.\d+", answer, re.MULTILINE):
        return dict.fromkeys(FAULTS, f"{node} has {bash[0]}; the observers need bash 5")
    if "/systemd-run\n" not in answer:
        return dict.fromkeys(FAULTS, f"{node} has no systemd, which the timer of a revert needs")
    return {} if "/nft\n" in answer else {"cut-link": f"{node} has no nft; install nftables"}

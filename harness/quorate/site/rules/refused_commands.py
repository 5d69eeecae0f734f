"""Commands of a script that change nothing, because their program refuses them."""

from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import rule
from quorate.site.site import Site


@rule("error", about="refusal", stops="nothing")
def command_refused(site: Site) -> Hits:
    """A command creates something that exists already, so its program refuses it.

    It changes nothing, and the check goes on without it. A script with `set -e` ends there.

    Remove the line. To change what exists, use a command that updates it.
    """
    for refusal in site.read.refusals:
        yield Hit(refusal.place, refusal.text, Subject(refusal.name))

"""The rules and the forecast ask the same questions. Each is answered once for a site."""

from collections.abc import Callable
from functools import wraps
from weakref import WeakKeyDictionary

from quorate.site import tools
from quorate.site.site import Site


def once[T](ask: Callable[[Site], T]) -> Callable[[Site], T]:
    """Decorate `ask` so that it runs once for each site, also if its program fails."""
    answers = WeakKeyDictionary[Site, T]()
    failures = WeakKeyDictionary[Site, str]()

    @wraps(ask)
    def cached(site: Site) -> T:
        """Return the stored answer for `site`, or raise its stored failure.

        Ask at the first call.
        """
        if site in failures:
            raise tools.Failed(failures[site])
        if site not in answers:
            try:
                answers[site] = ask(site)
            except tools.Failed as error:
                failures[site] = str(error)
                raise
        return answers[site]

    return cached

"""What depends on its input alone is worked out once, for all self-tests of a process."""

from functools import cache, lru_cache

import typer.main
from quorate.site import secrets, tools

_PARSED, _COMMANDS = {}, {}
_crmsh, _run, _values = tools.crmsh, cache(tools._run), secrets._values


def crmsh(statements):
    """crmsh takes half a second to start, so it parses all new statements together."""
    if new := [one for one in statements if one not in _PARSED]:
        _PARSED.update(zip(new, _crmsh(new), strict=True))
    return [_PARSED[one] for one in statements]


def get_command(app, *, build=typer.main.get_command):
    """An app grows when more of its modules are imported."""
    key = app, len(app.registered_commands), len(app.registered_groups)
    if key not in _COMMANDS:
        _COMMANDS[key] = build(app)
    return _COMMANDS[key]


def remember(patch):
    """Let the real programs and parsers see each input once."""
    patch.setattr(tools, "crmsh", crmsh)
    patch.setattr(tools, "_run", lambda words, given, **env: _run((*words,), given, **env))
    patch.setattr(secrets, "_values", lru_cache(512)(lambda text: (*_values(text),)))
    patch.setattr(typer.main, "get_command", get_command)

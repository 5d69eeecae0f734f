"""`quorate explain`. Like `check`, it needs no lab and no root."""

from datetime import UTC, datetime
from math import inf
from pathlib import Path
from typing import Annotated

import typer

from quorate.cli.options import Json, Page, app
from quorate.cli.output import print_json, progress, write
from quorate.errors import InputError, one_line
lazy from quorate.incident.explain import explain
lazy from quorate.report import incidents as report
lazy from quorate.report.incident_data import explanation_data

_PATHS = typer.Argument(metavar="PATH", help="Logs, folders or archives. - is standard input.")
_SINCE = typer.Option(metavar="TIME", help="Leave out earlier incidents: '2026-03-08 02:00'.")
_UNTIL = typer.Option(metavar="TIME", help="Leave out later incidents.")


@app.command(name="explain", no_args_is_help=True)
def explain_incidents(
    paths: Annotated[list[Path], _PATHS],
    since: Annotated[str | None, _SINCE] = None,
    until: Annotated[str | None, _UNTIL] = None,
    page: Page = None,
    as_json: Json = False,
) -> None:
    """Say why a node was fenced or a failover failed, from the logs of a cluster.

    It reads what `quorate collect --since` has fetched, an archive of crm_report, `crm report` or
    `sos report`, or plain logs: the journal, syslog, dmesg, pacemaker.log, corosync.log, and the
    logs of libvirt.
    """
    from_s, until_s = _parse_time_s("--since", since, -inf), _parse_time_s("--until", until, inf)
    if from_s > until_s:
        raise InputError("--since is later than --until; swap them")
    files = [Path("/dev/stdin") if path == Path("-") else path for path in paths]
    explanation = explain(files, from_s, until_s, progress)
    if page:
        report.write_incidents(explanation, page)
    if as_json:
        print_json(explanation_data(explanation))
    else:
        write("\n".join(map(one_line, report.terminal_lines(explanation))).rstrip())


def _parse_time_s(option: str, text: str | None, default_s: float) -> float:
    """Return the time `text` of `option` in seconds since the epoch; `default_s` without one."""
    try:
        return datetime.fromisoformat(text).replace(tzinfo=UTC).timestamp() if text else default_s
    except ValueError:
        raise InputError(
            f"{option} {text}: write a time of the logs, as '2026-03-08 02:00'"
        ) from None

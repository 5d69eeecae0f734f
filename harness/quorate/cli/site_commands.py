"""Commands for the files of a user's own cluster. They need no lab and no root."""

import json
import re
import shlex
from collections.abc import Sequence
from functools import partial
from pathlib import Path
from typing import Annotated, Literal

import typer

from quorate.cli.options import Json, Page, app, output_file
from quorate.cli.output import print_json, progress, write
from quorate.errors import Exit, InputError, LabError, one_line
from quorate.outputs import SARIF
from quorate.report import failover_verdict, site_check as report, site_data, site_fixes
from quorate.report.site_instructions import fixes_command
from quorate.site.check.check import STDIN, BrokenRule, Checked, check, clusters
from quorate.site.check.compare import Difference, both_sides, compare
from quorate.site.check.fixing import Fixed, fixed
from quorate.site.collect.collect import Login, fetch, login_command, save_visits
from quorate.site.fixes import folder
from quorate.site.read.files import Files
from quorate.site.rules.catalogue import SEVERITIES
from quorate.text import named
lazy from quorate.site.drbd.fence_peer import wrapper

Level = Literal["error", "warning", "note", "upgrade", "never"]
_PATHS = typer.Argument(metavar="PATH", help="Files, folders or archives. - is standard input.")
_AGAINST = typer.Option(
    metavar="OLD", help="The files before a change: say what it will do. Only new findings count."
)
_FAIL_ON = typer.Option(help="Exit with 1 for a finding of this severity, or a worse one.")
_SARIF = typer.Option(
    parser=partial(output_file, "--sarif", SARIF),
    metavar="FILE",
    help="SARIF file to write, for a code host.",
)
_FIXES = typer.Option(
    metavar="NEW",
    help="Write the fixes into this folder: an edited copy, a diff, and steps with their undo.",
)
_CHOOSE = typer.Option(
    metavar="RULE", help="With --fixes, also a fix that has a drawback; or `all`."
)
_FORECAST = typer.Option(help="Say what each loss of a node will do.")
_VERBOSE = typer.Option(
    "--verbose", "-v", help="Explain each finding, and add all forecasts and the inventory."
)
_HOSTS = typer.Argument(metavar="HOST", help="Nodes, as for ssh: root@alpha.")
_INTO = typer.Option(metavar="FOLDER", file_okay=False, help="A new folder for the files.")
SSH = typer.Option(metavar="COMMAND", help="The program that logs in, with its options.")
NO_STATUS = typer.Option(
    "--no-fence-status", help="Let no node log in to a fence device, to ask for the power."
)
SUDO = typer.Option("--sudo", help="Read with sudo, which must need no password.")
_SINCE = typer.Option(
    metavar="TIME",
    help="Fetch the logs too, for `quorate explain`: 'yesterday 22:00', '3 hours ago'.",
)
_TIMEOUT = typer.Option(
    min=1,
    metavar="SECONDS",
    help="How long a promotion may wait: more than stonith-timeout, less than its own timeout.",
)


@app.command(name="check", no_args_is_help=True)
def check_files(
    paths: Annotated[list[Path], _PATHS],
    against: Annotated[list[Path] | None, _AGAINST] = None,
    fail_on: Annotated[Level, _FAIL_ON] = "error",
    forecast: Annotated[bool, _FORECAST] = True,
    page: Page = None,
    sarif: Annotated[Path | None, _SARIF] = None,
    as_json: Json = False,
    fixes: Annotated[Path | None, _FIXES] = None,
    choose: Annotated[list[str] | None, _CHOOSE] = None,
    verbose: Annotated[bool, _VERBOSE] = False,
) -> None:
    """Find mistakes in the files of a cluster, and forecast its failovers.

    It reads the output of `cibadmin -Q`, `crm configure show` or `pcs config`, corosync.conf,
    DRBD's files and `virsh dumpxml`, also from a folder or an archive of `crm report` or
    `sos report`.
    """
    if choose and not fixes:
        raise InputError("--choose needs --fixes NEW")
    if fixes and against:
        raise InputError("--fixes takes no --against; compare NEW with the files afterwards")
    progress("reading standard input, until Ctrl-D" if STDIN in paths else "reading the files")
    difference = compare(*both_sides(paths, against), forecast=forecast) if against else None
    cluster_files = [] if difference else clusters(paths)
    writer = fixes_command(paths) if len(cluster_files) == 1 else ""
    if fixes:
        done = _write_fixes(
            cluster_files,
            paths,
            fixes,
            choose or (),
            as_json=as_json,
            forecast=forecast and bool(page),
        )
        sites, left = [done.before], done.findings
    else:
        sites = [difference.new] if difference else _check_each(cluster_files, forecast=forecast)
        left = [finding for checked in sites for finding in checked.of(*SEVERITIES)]
        if as_json:
            print_json({"clusters": [site_data.plain(checked, difference) for checked in sites]})
        else:
            view = report.View(
                with_verdict=forecast and not difference,
                is_short=not (verbose or difference),
                explained=_failing_levels(fail_on) or ("error",),
                writer=writer,
            )
            _print_checks(sites, difference, view)
    if page:
        report.write_check(sites, page, difference, writer)
    if sarif:
        SARIF.write(sarif, json.dumps(site_data.sarif(sites), indent=1) + "\n")
    _exit_unless_sound(sites, left, fail_on)


def _write_fixes(
    cluster_files: list[Files],
    paths: list[Path],
    new: Path,
    chosen: Sequence[str],
    *,
    as_json: bool,
    forecast: bool,
) -> Fixed:
    """Write a fixed copy of the cluster in `paths` into the folder `new`, and print the fixes."""
    first, *others = cluster_files
    if others:
        raise InputError(f"--fixes: {first.name} and {others[0].name} are two clusters; name one")
    with folder.renewed(new, paths) as into:
        progress(f"fixing a copy of {first.name}")
        done = fixed(check(first, forecast=forecast), chosen)
        if done.fixes:
            site_fixes.write_folder(done, paths, new, into)
    if as_json:
        print_json(
            {"fixes": [*map(folder.plain, done.fixes)], "left": [*map(folder.plain, done.left)]}
        )
    else:
        write("\n".join(map(one_line, site_fixes.text(done, paths, new))))
    return done


def _check_each(cluster_files: list[Files], *, forecast: bool) -> list[Checked]:
    """Return the check of each cluster in `cluster_files`, and show the progress."""
    sites = []
    for files in cluster_files:
        progress(f"checking {len(files.sources)} files of {files.name}")
        sites.append(check(files, forecast=forecast))
    return sites


def _print_checks(sites: list[Checked], difference: Difference | None, view: report.View) -> None:
    """Print the text for each of `sites`. If the first lines scroll away, the verdicts end it."""
    lines = []
    for checked in sites:
        lines += [*report.text(checked, difference, view), ""]
    if len(sites) > 1:
        for *numbers, name in report.counts(sites):
            lines.append(" ".join(f"{number:>7}" for number in numbers) + f"  {name}")
    if view.with_verdict and (len(sites) > 1 or len(lines) > report.SCREEN):
        for checked in sites:
            cluster = f"{checked.site.files.name}: " if len(sites) > 1 else ""
            lines += report.wrapped([cluster + failover_verdict.conclusion(checked)], 0)
    write("\n".join(map(one_line, lines)).rstrip("\n"))


def _failing_levels(fail_on: Level) -> Sequence[str]:
    """Return the severities for which `--fail-on` ends the command with 1."""
    return () if fail_on == "never" else SEVERITIES[: SEVERITIES.index(fail_on) + 1]


def _exit_unless_sound(sites: list[Checked], findings: list[BrokenRule], fail_on: Level) -> None:
    """End with 1 for a finding of the level `fail_on` or worse, and with 11 for a failed check."""
    if fail_on == "never":
        return
    if any(finding.rule.severity in _failing_levels(fail_on) for finding in findings):
        raise typer.Exit(Exit.FAILED)
    if failed := [line for checked in sites for line in checked.failed]:
        raise LabError(failed[0])


@app.command()
def fence_peer(timeout: Annotated[int, _TIMEOUT] = 80) -> None:
    """Print a wrapper for the fence-peer handler of DRBD 8.4.

    It is the one that the lab's cluster runs. Install it on each node as /usr/local/sbin/fence-peer
    with mode 755, and write `fence-peer "/usr/local/sbin/fence-peer";` in DRBD's `handlers`,
    beside `after-resync-target "/usr/lib/drbd/crm-unfence-peer.sh";`. It refuses DRBD 9.
    """
    write(wrapper(timeout))


@app.command(no_args_is_help=True)
def collect(
    hosts: Annotated[list[str], _HOSTS],
    into: Annotated[Path, _INTO] = Path("cluster"),
    ssh: Annotated[str, SSH] = "ssh -o ConnectTimeout=15",
    sudo: Annotated[bool, SUDO] = False,
    since: Annotated[str | None, _SINCE] = None,
    no_fence_status: Annotated[bool, NO_STATUS] = False,
) -> None:
    """Fetch the nodes' files and state for `check` and `explain`, without their secrets.

    It only reads. If a node or a file cannot be read, it fetches the others, and exits with 11.
    """
    login = Login(login_command(ssh, hosts), sudo, asks_devices=not no_fence_status)
    if into.exists() and any(into.iterdir()):
        raise InputError(f"{into}: is not empty; remove it, or name another folder with --into")
    progress(f"reading {named(hosts)}")
    visits = fetch(hosts, login, since)
    errors = save_visits(visits, into)
    for visit in (visit for visit in visits if visit.files):
        names = (re.sub("(?<=/pengine/).*|(?<=^running/).*", "*", name) for name in visit.files)
        count = f"{visit.host}: {len(visit.files)} files in {into / visit.node}"
        write(count, *map(one_line, dict.fromkeys(names)))
    if errors:
        raise LabError("; ".join(errors))
    following = shlex.join(("quorate", "explain" if since else "check", str(into)))
    write(f"Secrets and unknown values are masked. Now type: {following}")

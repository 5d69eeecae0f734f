"""Commands for the files of a user's own cluster. They need no lab and no root."""

import json
import shlex
import sys
from pathlib import Path
from typing import Annotated, Literal

import typer

from quorate.cli.options import Json, Page, app
from quorate.cli.output import print_json, write
from quorate.errors import Exit, InputError, LabError, one_line
from quorate.files import write_text
from quorate.report import site_check as report
from quorate.site.check import Checked, check, clusters
from quorate.site.collect import fetch
from quorate.site.rules.catalogue import RULES, SEVERITIES, rule_named

Level = Literal["error", "warning", "note", "upgrade", "never"]
_PATHS = typer.Argument(metavar="PATH...", help="Files, folders or archives.")
_FAIL_ON = typer.Option(help="Exit with 1 for a finding of this severity, or a worse one.")
_SARIF = typer.Option(metavar="FILE", dir_okay=False, help="SARIF file to write, for a code host.")
_FORECAST = typer.Option(help="Say what each loss of a node will do.")
_HOSTS = typer.Argument(metavar="HOST...", help="Nodes, as for ssh: root@alpha.")
_INTO = typer.Option(metavar="FOLDER", file_okay=False, help="A new folder for the files.")
_SSH = typer.Option(metavar="COMMAND", help="The program that logs in, with its options.")
_SUDO = typer.Option("--sudo", help="Read with sudo, which must need no password.")


@app.command(name="check", no_args_is_help=True)
def check_files(
    paths: Annotated[list[Path], _PATHS],
    fail_on: Annotated[Level, _FAIL_ON] = "error",
    forecast: Annotated[bool, _FORECAST] = True,
    page: Page = None,
    sarif: Annotated[Path | None, _SARIF] = None,
    as_json: Json = False,
) -> None:
    """Find mistakes in the files of a cluster, and forecast its failovers.

    It reads the output of `cibadmin -Q` or `crm configure show`, corosync.conf, DRBD's files and
    `virsh dumpxml`, also from a folder or an archive of `crm report` or `sos report`.
    """
    sites = []
    _progress("reading the files")
    for files in clusters(paths):
        _progress(f"checking {len(files.sources)} files of {files.name}")
        sites.append(check(files, forecast=forecast))
        if not as_json:
            write("\n".join(map(one_line, report.text(sites[-1]))))
    if as_json:
        print_json({"clusters": [*map(report.plain, sites)]})
    else:
        for *numbers, name in report.counts(sites):
            write(" ".join(f"{number:>7}" for number in numbers) + f"  {one_line(name)}")
    if page:
        report.write_check(sites, page)
    if sarif:
        write_text(sarif, json.dumps(report.sarif(sites), indent=1) + "\n")
    _exit(sites, fail_on)


def _progress(step: str) -> None:
    if sys.stderr.isatty():
        print(f"quorate: {one_line(step)}", file=sys.stderr)


def _exit(sites: list[Checked], fail_on: Level) -> None:
    failing = () if fail_on == "never" else SEVERITIES[: SEVERITIES.index(fail_on) + 1]
    if any(one.of(*failing) for one in sites):
        raise typer.Exit(Exit.FAILED)
    for site in (one.site for one in sites if failing):
        if site.files.of("crm") and not site.cibs:  # a guard must not pass what it has not read
            raise LabError(site.unchecked[0])


@app.command()
def rules(names: Annotated[list[str] | None, typer.Argument(metavar="[RULE]...")] = None) -> None:
    """Explain the rules of `quorate check`: these, or all."""
    for rule in [*map(rule_named, names or RULES)]:
        write("\n".join(line[2:] for line in report.explained(rule)))


@app.command(no_args_is_help=True)
def collect(
    hosts: Annotated[list[str], _HOSTS],
    into: Annotated[Path, _INTO] = Path("cluster"),
    ssh: Annotated[str, _SSH] = "ssh -o ConnectTimeout=15",
    sudo: Annotated[bool, _SUDO] = False,
) -> None:
    """Fetch the files for `quorate check` from the nodes, without their secrets.

    It only reads. If a node cannot be reached, it fetches from the others, and exits with 11.
    """
    command, errors = _login(ssh, hosts), []
    if into.exists() and any(into.iterdir()):
        raise InputError(f"{into}: is not empty; remove it, or name another folder with --into")
    for host in hosts:
        try:
            node, files = fetch(host, command, sudo=sudo)
        except LabError as error:
            errors.append(str(error))
            continue
        into.mkdir(mode=0o700, parents=True, exist_ok=True)
        for name, text in files.items():
            (into / node / name).parent.mkdir(parents=True, exist_ok=True)
            write_text(into / node / name, text)
        write(f"{host}: {len(files)} files in {into / node}", *map(one_line, files))
    if errors:
        raise LabError("; ".join(errors))
    write(f"Known kinds of secrets are masked. Now type: quorate check {shlex.quote(str(into))}")


def _login(ssh: str, hosts: list[str]) -> list[str]:
    if any(host.startswith("-") or not host for host in hosts):
        raise InputError("a host is empty, or begins with a dash; options of ssh belong in --ssh")
    try:
        return shlex.split(ssh) or ["ssh"]
    except ValueError as error:
        raise InputError(f"--ssh: {error}; write it as for a shell") from None

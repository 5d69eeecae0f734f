"""`quorate monitor`: one read-only call for Nagios or Prometheus."""

import re
import shlex
import sys
import time
import traceback
from pathlib import Path
from typing import Annotated

import typer

from quorate.cli.options import app
from quorate.cli.output import write
from quorate.cli.site_commands import NO_STATUS, SSH, SUDO
from quorate.errors import InputError, LabError
from quorate.machine import own_path
from quorate.outputs import METRICS, MONITOR_SETUP, sealed
from quorate.report import site_monitor as report
from quorate.risks.file import read_risks, risk_files
from quorate.risks.risk import Risk
from quorate.site.check.accepted import from_lines
from quorate.site.collect.collect import Login, login_command
from quorate.site.monitor import monitor as monitoring, setup as monitor_setup
from quorate.site.monitor.monitor import Health
from quorate.site.read.source import decode

BATCH = "ssh -o BatchMode=yes -o ConnectTimeout=8"
TIMEOUT_S = 45
_HOSTS = typer.Argument(metavar="HOST", help="All nodes, as for ssh. Without any: this node alone.")
_TEXTFILE = typer.Option(
    metavar="FILE", help="Write metrics for Prometheus's node exporter, and exit with 0."
)
_ACK = typer.Option(metavar="'RULE SUBJECT: REASON'", help="Accept the risk of an alert.")
_ACK_FILE = typer.Option(
    metavar="FILE",
    help="An accepted-risks.yml, or lines as for --ack. That of the working folder counts too.",
)
_STRICT = typer.Option("--strict", help="Alert also for the notes of `quorate check`.")
_TIMEOUT = typer.Option(min=1, max=3600, metavar="SECONDS", help="How long the nodes may take.")
_VERBOSE = typer.Option(
    "--verbose", "-v", help="Add each alert with its remedy, and what was not tested."
)
_SETUP = typer.Option(
    metavar="FOLDER", help="Read nothing, but write a systemd timer for this call, and alert rules."
)


@app.command()
def monitor(
    hosts: Annotated[list[str] | None, _HOSTS] = None,
    textfile: Annotated[Path | None, _TEXTFILE] = None,
    ack: Annotated[list[str] | None, _ACK] = None,
    ack_file: Annotated[list[Path] | None, _ACK_FILE] = None,
    strict: Annotated[bool, _STRICT] = False,
    ssh: Annotated[str, SSH] = BATCH,
    sudo: Annotated[bool, SUDO] = False,
    timeout: Annotated[int, _TIMEOUT] = TIMEOUT_S,
    verbose: Annotated[bool, _VERBOSE] = False,
    setup: Annotated[Path | None, _SETUP] = None,
    no_fence_status: Annotated[bool, NO_STATUS] = False,
) -> None:
    """Say whether a running cluster would fail over now, for Nagios or Prometheus.

    It only reads, and prints one line. The status is 0 for OK, 1 for WARNING, 2 for CRITICAL and 3
    for UNKNOWN.
    """
    login = Login(login_command(ssh, hosts or []), sudo, timeout, not no_fence_status)
    if textfile and textfile.suffix != ".prom":
        raise InputError(f"--textfile {textfile}: the node exporter reads only NAME.prom")
    named_files = [file.absolute() for file in ack_file or ()]
    files = [*dict.fromkeys([*named_files, *risk_files(Path())])]
    if setup:
        words = []
        if ssh and ssh != BATCH:
            words.append(f"--ssh={own_path(ssh)}")
        if timeout != TIMEOUT_S:
            words.append(f"--timeout={timeout}")
        words += (f"--ack-file={own_path(file)}" for file in files)
        words += (f"--ack={line}" for line in ack or ())
        flags = {"--strict": strict, "--sudo": sudo, "--no-fence-status": no_fence_status}
        words += (flag for flag, is_given in flags.items() if is_given)
        _write_setup(setup, [*words, *(hosts or ())], textfile or monitor_setup.TEXTFILE, timeout)
        return
    if textfile:
        METRICS.check(textfile)
    began_s = time.monotonic()
    health = _health(hosts or [], login, ack or [], files, strict=strict)
    if textfile:
        duration_s = time.monotonic() - began_s
        METRICS.write(textfile, report.metrics(health, textfile.stem, time.time(), duration_s))
    write("\n".join((report.line(health), *(report.details(health) if verbose else ()))))
    raise typer.Exit(0 if textfile else health.status)


def _health(
    hosts: list[str], login: Login, lines: list[str], files: list[Path], *, strict: bool
) -> Health:
    """Return the health of `hosts`, or UNKNOWN whatever goes wrong.

    The metrics must then say so, because an old file would go on saying OK.
    """
    try:
        risks = [risk for file in files for risk in _risks_in(file)]
        risks += from_lines("\n".join(lines), "--ack")
        return monitoring.check_hosts(hosts, login, risks, strict=strict)
    except (InputError, LabError) as error:
        return monitoring.unknown(str(error))
    except OSError as error:
        return monitoring.unknown(f"{error.filename}: {error.strerror}")
    except Exception as error:  # noqa: BLE001  # status 1 would mean WARNING to Nagios
        traceback.print_tb(error.__traceback__)  # its message may quote a file
        return monitoring.unknown(
            f"Quorate has failed with {type(error).__name__}; please report it"
        )


def _risks_in(file: Path) -> list[Risk]:
    """Return the accepted risks in `file`, which is YAML or has lines `RULE SUBJECT: REASON`."""
    text = decode(file.read_bytes())
    is_yaml = re.search(r"^\s*- +(\{ *)?(rule|subject|reason|by|until|bound):", text, re.MULTILINE)
    return read_risks(file) if is_yaml else [*from_lines(text, str(file))]


def _write_setup(folder: Path, words: list[str], textfile: Path, timeout_s: int) -> None:
    """Write the monitor's service, timer and alert rules into `folder`, and say what follows."""
    script = Path(sys.argv[0]).absolute()
    program = [str(script)] if script.name == "quorate" else [sys.executable, "-m", "quorate.cli"]
    program[0] = own_path(program[0])
    command = [*program, "monitor", f"--textfile={own_path(textfile.absolute())}", *words]
    folder.mkdir(parents=True, exist_ok=True)
    files = monitor_setup.files(command, textfile, timeout_s)
    for name in files:
        MONITOR_SETUP.check(folder / name)
    for name, text in files.items():
        MONITOR_SETUP.write(folder / name, sealed(text))
    service, timer, rules = (shlex.quote(own_path(folder / name)) for name in files)
    write(
        "Now type, as root:",
        f"cp {service} {timer} /etc/systemd/system/",
        f"systemctl enable --now {monitor_setup.unit_name(textfile)}.timer",
    )
    write(f"Then name {rules} in `rule_files` of Prometheus.")

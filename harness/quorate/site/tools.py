"""The programs that own the formats. Each gets a copy in a folder of its own, never a cluster."""

import json
import os
import re
import shutil
import subprocess
import tempfile
from collections.abc import Iterator, Sequence
from functools import lru_cache
from pathlib import Path

PACKAGES = {"crm": "crmsh", "drbdadm": "drbd-utils"}
"""All others are Pacemaker's."""
INSTALLERS = {"apt-get": "pacemaker-cli-utils", "dnf": "pacemaker-cli", "zypper": "pacemaker-cli"}
"""Each with its name for the package of Pacemaker's programs."""
WITHOUT = {
    "crm": "text of crmsh is not read",
    "crm_simulate": "nothing says where Pacemaker places a resource, or why",
    "crm_verify": "nothing says whether Pacemaker accepts the configuration",
    "drbdadm": "nothing says whether DRBD accepts its files",
}
DEADLINE_S = 120
DRBD_VERSIONS = ("8.4.11", "9.0.0", "8.3.16")
NO_REFUSAL = re.compile(r"^WARNING|deprecated|first used here|missing section 'on|no host section")


class Failed(Exception):
    """A program gave no result. The message has the way out."""


def find(name: str) -> str:
    """Return the path of the program `name`, also in /usr/sbin. Raise Failed if it is missing."""
    if path := shutil.which(name) or shutil.which(name, path="/usr/sbin:/sbin"):
        return path
    installer = next(filter(shutil.which, INSTALLERS), "apt-get")
    command = f"{installer} install {PACKAGES.get(name, INSTALLERS[installer])}"
    lack = f", so {WITHOUT[name]}" if name in WITHOUT else ""
    raise Failed(f"{name} is not installed{lack}; type `{command}`")


def crmsh(statements: Sequence[str]) -> list[str]:
    """Return the XML of each statement, or "" for one that crmsh does not understand."""
    if new := [statement for statement in dict.fromkeys(statements) if statement not in _PARSED]:
        _PARSED.update(zip(new, _parsed_by_crmsh(new), strict=True))
    return [_PARSED[statement] for statement in statements]


_PARSED: dict[str, str] = {}
"""crmsh is slow to start, and the versions of a cluster share most statements."""


def _parsed_by_crmsh(statements: Sequence[str]) -> list[str]:
    """Run `crmsh_parser.py` in the Python of crmsh, and return the XML of `statements`."""
    python = Path(find("crm")).read_text(errors="replace").partition("\n")[0].lstrip("#!").split()
    parser = Path(__file__).parent / "read" / "crmsh_parser.py"
    done, _ = _run((*python, "-I", str(parser)), json.dumps(statements).encode())
    return [*json.loads(_output("crmsh", done).splitlines()[-1])]


def schedule(cib: bytes, *options: str) -> tuple[bytes, bytes]:
    """Return the report of crm_simulate on the next transition of `cib`, and its graph."""
    files = ("--xml-file=input", "--save-graph=output", "--output-as=xml")
    done, graph = _run((find("crm_simulate"), "--run", *files, *options), cib)
    report = _output("crm_simulate", done)
    return report[report.find(b"<pacemaker-result") :], graph


def scores(cib: bytes) -> bytes:
    """Return the report of crm_simulate with the scores of each resource."""
    return schedule(cib, "--show-scores")[0]


def verify(cib: bytes) -> list[str]:
    """Return the errors that crm_verify finds in `cib`."""
    done, _ = _run((find("crm_verify"), "--xml-file=input", "-V"), cib)
    return re.findall(r"\berror: +(.+)", done.stderr.decode(errors="replace"))


def drbd_complaints(text: str, host: str) -> Iterator[list[tuple[int, str]]]:
    """Yield what each version of drbdadm refuses in `text` on `host`, by line.

    The complaints may quote secrets.
    """
    for version in DRBD_VERSIONS:
        command = (find("drbdadm"), "-c", "input", "dump")
        configuration = f"global {{ usage-count no; disable-ip-verification; }} {text}".encode()
        done, _ = _run(
            command, configuration, __DRBD_NODE__=host, DRBD_DRIVER_VERSION_OVERRIDE=version
        )
        stderr = done.stderr.decode(errors="replace") if done.returncode else ""
        complaints = re.findall(
            r"^\S*input:(\d+): (.*(?:\n(?!\S*input:).*)?)", stderr, re.MULTILINE
        )
        yield [(int(line), words) for line, words in complaints if not NO_REFUSAL.search(words)]


@lru_cache(128)  # a gate asks about each version for its check, and again for its twin
def _run(
    command: tuple[str, ...], data: bytes, **variables: str
) -> tuple[subprocess.CompletedProcess[bytes], bytes]:
    """Run `command` in an empty folder, with `data` as stdin and as the file `input`.

    Return the finished process, and the content of the file `output`.
    """
    with tempfile.TemporaryDirectory(prefix="quorate-") as folder:
        Path(folder, "input").write_bytes(data)
        Path(folder, "output").touch()
        env = dict.fromkeys(("HOME", "TMPDIR", "CIB_shadow_dir"), folder) | variables
        env |= {"PATH": f"{os.defpath}:/usr/sbin", "CIB_file": f"{folder}/input"}
        try:
            done = subprocess.run(
                command,
                input=data,
                cwd=folder,
                env=env,
                capture_output=True,
                check=False,
                timeout=DEADLINE_S,
            )
        except subprocess.TimeoutExpired:
            raise Failed(f"{command[0]} gave no result in {DEADLINE_S} s") from None
        return done, Path(folder, "output").read_bytes()


def _output(name: str, done: subprocess.CompletedProcess[bytes]) -> bytes:
    """Return the stdout of the process `done`. Raise Failed if the program `name` has failed."""
    if done.returncode:
        errors = re.findall(rb"<error>([^<]*)", done.stdout) or done.stderr.splitlines() or [b"?"]
        raise Failed(f"{name} failed: {errors[-1].decode(errors='replace').strip()}")
    return done.stdout

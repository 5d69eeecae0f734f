"""What a program in the tree takes from the machine: variables, name servers, certificates."""

import os
import re
from collections.abc import Iterator
from pathlib import Path

from .common import HERE, PATH, inside, replace

FILES = ("/etc/resolv.conf", "/etc/hosts", "/etc/hostname", "/etc/localtime", "/etc/pip.conf")
AUTHORITIES = "/etc/ssl/certs/ca-certificates.crt"
OTHER_AUTHORITIES = (
    "/etc/pki/tls/certs/ca-bundle.crt",
    "/etc/ssl/ca-bundle.pem",
    "/etc/ssl/cert.pem",
)
"""Their place on other systems. A company's proxy is among the machine's authorities alone."""
FOLDERS = ("/etc/pki", "/etc/xdg/pip", "/run/media", "/run/user", "/usr/lib/modules", "/var/tmp")
FOLDER_VARIABLES = ("HOME", "TMPDIR", "SSH_AUTH_SOCK", "QUORATE_LAB_DIR")
FOR_OTHER_PROGRAMS = re.compile(
    r"LD_.*|LC_.*|LANGUAGE|LOCPATH|GEM_.*|RUBY.*|BUNDLE_.*|PERL.*|PYTHONHOME|PKG_CONFIG.*|CC|CXX"
    r"|C(PP)?FLAGS|LDFLAGS|CPATH|VAGRANT_HOME|BASH_FUNC_.*|BASH_ENV|OPENSSL_.*"
)
"""Variables that fit the machine's programs and libraries, and would mislead Debian's."""


def environment() -> dict[str, str]:
    """Return the variables of a program in the tree."""
    variables = {
        key: text for key, text in os.environ.items() if not FOR_OTHER_PROGRAMS.fullmatch(key)
    }
    for name in ("http_proxy", "https_proxy", "no_proxy"):  # apt reads only these
        if name.upper() in variables:
            variables.setdefault(name, variables[name.upper()])
    return {**variables, "PATH": PATH, "LANG": "C.UTF-8", "SHELL": "/bin/bash"}


def folders() -> Iterator[Path]:
    """Yield the machine's folders that the tree sees at the same path, even in /var or /run."""
    named = (os.environ.get(name, "") for name in FOLDER_VARIABLES)
    return (Path(path) for path in (*FOLDERS, *named) if path.startswith("/"))


def lend_settings(tree: Path) -> None:
    """Copy the machine's present settings into the tree."""
    authorities = (os.environ.get("SSL_CERT_FILE", ""), AUTHORITIES, *OTHER_AUTHORITIES)
    sources = {
        **{file: Path(file) for file in FILES},
        AUTHORITIES: next(filter(Path.is_file, map(Path, authorities)), Path(AUTHORITIES)),
    }
    for name, source in sources.items():
        if source.is_file():
            replace(inside(tree, name), source.read_bytes(), source.stat().st_mode & 0o644)
    replace(inside(tree, "/usr/local/bin/ssh"), (HERE / "ssh").read_bytes(), 0o755)

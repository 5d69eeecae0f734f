"""A node whose commands really run: in a folder with its files and its programs."""

import re
import shutil
import subprocess

from quorate.cluster.asking import HAS_PACEMAKER
from quorate.target.shell import DEFAULT_DEADLINE, Result, Unreachable

from suites.checks.selftest.fakes import FakeShell

TOOLS = """awk bash cat cmp cp grep mkdir mv nohup paste realpath rm sed seq setsid sh timeout tr
wc xargs"""
"""Programs of this machine that a command may run. Any other must be a fake."""
FOLDERS = "bin dev etc proc run sys usr/sbin var"
ABSOLUTE = re.compile(r"(?<!\w)/(?=(dev|etc|proc|run|sys|usr|var)\b)")


class NodeShell(FakeShell):
    """Runs each command in bash. A word that no template has filled in is an error.

    Absolute paths are moved into the folder, and no program outside of `TOOLS` can be found, so a
    command changes nothing on this machine.
    """

    def __init__(self, root, programs, files):
        super().__init__()
        self.root = root
        for folder in FOLDERS.split():
            (root / folder).mkdir(parents=True)
        (root / "dev/null").symlink_to("/dev/null")
        for tool in TOOLS.split():
            (root / "bin" / tool).symlink_to(shutil.which(tool) or tool)
        for name, script in programs.items():
            self.install(name, script)
        for path, text in files.items():
            self.write(path, text)

    def install(self, name, script):
        """Install a program. It begins in the node's folder; `$here` is where it was called."""
        program = self.root / "bin" / name
        program.unlink(missing_ok=True)
        program.write_text(f'#!/bin/sh\nhere=$PWD; cd "$ROOT" || exit\n{script}\n')
        program.chmod(0o755)

    def write(self, path, text):
        """Write a file of the node."""
        file = self.root / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        file.chmod(0o755)

    def read(self, path):
        """Return the content of a file of the node."""
        return (self.root / path).read_text()

    def put(self, node, path, content, *, mode=420):
        assert isinstance(content, str)
        file = self.root / path.lstrip("/")
        file.write_text(self._moved(content))
        file.chmod(mode)

    def run(self, node, command, *, deadline=DEFAULT_DEADLINE):
        if node.name in self.silent:
            raise Unreachable(f"{node}: does not answer (it is a fake)")
        if command == HAS_PACEMAKER:
            return Result(node.name, command, 0, "", "")
        self.asked.append((node.name, command))
        done = subprocess.run(
            ["bash", "-uc", self._moved(command)],
            cwd=self.root,
            env={"PATH": f"{self.root}/bin", "ROOT": str(self.root), "LC_ALL": "C"},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=20,
            check=False,
        )
        assert "unbound variable" not in done.stderr, done.stderr
        assert "command not found" not in done.stderr, done.stderr
        return Result(node.name, command, done.returncode, done.stdout, done.stderr)

    def _moved(self, text):
        return ABSOLUTE.sub(f"{self.root}/", text)

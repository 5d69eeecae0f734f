"""The search for writes in a saved replica."""

import subprocess
import sys

from quorate.fixtures.operations.ledger import SEARCH


def test_a_write_is_found_whole_or_parted_by_the_end_of_a_block(tmp_path):
    blocks = (b"write 1, wri".rjust(4096), b"other".ljust(4096), b"te 2, te 3".ljust(4096))
    (tmp_path / "image").write_bytes(bytes(2**17) + b"".join(blocks))
    command = [sys.executable, "-c", SEARCH, tmp_path / "image", "write 1", "write 2", "write 3"]
    assert subprocess.check_output(command, text=True) == "write 1\nwrite 2\n"

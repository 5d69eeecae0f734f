"""Where the blocks of thin volumes lie on a node's disk. The output is of Debian 13."""

from pathlib import Path

import pytest
from quorate.lab.lab_host import parse_volumes, thin_volumes

CAPTURED = Path(__file__).parents[1] / "captured"
TABLE = (CAPTURED / "dmsetup-table-thin.txt").read_text()
DATA, BLOCK = 2048 * 512, 64 << 10


@pytest.mark.parametrize("name", ["thin-dump", "thin-dump-with-snapshots"])
def test_each_written_run_has_its_place_and_the_rest_has_none(name):
    """web was written from block 3 to 22, then shop at 0, then web at 100."""
    found = thin_volumes(TABLE, (CAPTURED / f"{name}.xml").read_text())
    in_blocks = {
        volume: {begin // BLOCK: at and (at - DATA) // BLOCK for begin, at in pieces.items()}
        for volume, pieces in found.items()
    }
    assert in_blocks == {
        "web": {0: None, 3: 0, 23: None, 100: 21, 101: None},
        "shop": {0: 20, 1: None},
    }


def test_a_thin_volume_is_not_taken_for_a_linear_one():
    assert not {"web", "shop"} & parse_volumes(TABLE, size=1).keys()

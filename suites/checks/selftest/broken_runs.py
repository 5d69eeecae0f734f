"""Records and evidence of a power cut on three broken clusters, by the step that failed."""

import tarfile
from functools import cache
from pathlib import Path

ARCHIVE = Path(__file__).parent / "captured" / "broken-clusters.tar.xz"
"""Of fence-device-missing, promotion-forbidden and definitions-differ."""


@cache
def files():
    """Return the content of each file, by names such as `promotion/arbiter-cib.txt`."""
    with tarfile.open(ARCHIVE) as tar:
        return {one.name: file.read() for one in tar if (file := tar.extractfile(one))}


def unpacked(step, folder):
    """Return the folder of a test, below the given one."""
    (folder / step).mkdir()
    for name, content in files().items():
        if name.startswith(step):
            (folder / name).write_bytes(content)
    return folder / step

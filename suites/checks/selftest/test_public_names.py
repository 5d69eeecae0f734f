"""What a test author imports from `quorate`."""

import subprocess
import sys

import pytest
import quorate
from quorate.paths import CHECKOUT


def test_each_public_name_is_there():
    for name in quorate.__all__:
        found = getattr(quorate, name)
        assert getattr(found, "__origin__", found).__name__ == name


def test_another_name_is_not():
    with pytest.raises(AttributeError, match="has no attribute 'Lab'"):
        _ = quorate.Lab


def test_they_need_no_libvirt():
    """Tests are written on a laptop, too."""
    code = "import sys; sys.modules['libvirt'] = None; from quorate import *"
    subprocess.run([sys.executable, "-c", code], check=True, cwd=CHECKOUT)

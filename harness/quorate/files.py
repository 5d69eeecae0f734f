"""Files that a person or another program reads. Each is written whole or not at all."""

import threading
from contextlib import suppress
from pathlib import Path

from quorate.errors import LabError


def write_text(file: Path, text: str) -> None:
    """Write `text` in UTF-8, as `write_bytes` does."""
    write_bytes(file, text.encode())


def write_bytes(file: Path, content: bytes) -> None:
    """Write `content` to `file`. If that fails, what was there before stays as it is.

    Raises:
        LabError: names the file and the reason.
    """
    # A device or a pipe takes the content itself; no other file may take its place.
    name = f".quorate-{threading.get_native_id()}.part"
    part = file if _is_device(file) else file.with_name(name)
    try:
        part.write_bytes(content)
        if part != file:
            part.replace(file)
    except OSError as error:
        raise LabError(f"{file}: cannot be written ({error.strerror})") from None
    finally:
        if part != file:
            with suppress(OSError):
                part.unlink()


def _is_device(file: Path) -> bool:
    return file.exists() and not (file.is_file() or file.is_dir())

"""FTP: vsftpd. It never syncs an upload, so the folder of the uploads does (docs/findings.md)."""

import ftplib
from functools import cached_property
from io import BytesIO
from uuid import uuid4

from quorate.services.guest_service import GREETING, GuestService, expect

CONFIGURATION = """\
listen=YES
anonymous_enable=YES
no_anon_password=YES
write_enable=YES
anon_upload_enable=YES
anon_umask=022
secure_chroot_dir=/var/empty
# One process for a session instead of two, and no network namespace for each.
one_process_model=YES
isolate_network=NO
seccomp_sandbox=NO
"""
START = """
if [ "$QUORATE_SYNC" = yes ]; then chattr +S /srv/ftp/uploads; else chattr -S /srv/ftp/uploads; fi
exec vsftpd /etc/vsftpd.conf
"""


class Ftp(GuestService):
    """Each entry is a file."""

    kind, packages = "ftp", ("vsftpd", "e2fsprogs")
    files = {"/etc/vsftpd.conf": CONFIGURATION, "/srv/ftp/greeting": GREETING}
    setup = "mkdir -p /var/empty; install -d -o ftp /srv/ftp/uploads"
    start = START
    errors = (ftplib.Error, EOFError)
    keeps_order = False

    @cached_property
    def _session(self) -> ftplib.FTP:
        """The anonymous FTP session, which is opened at the first use."""
        session = ftplib.FTP(timeout=self.timeout_s)
        self.cleanup.callback(session.close)
        session.connect(self.address)
        session.login()
        return session

    def read(self) -> None:
        """Download a file."""
        expect(self._download("greeting"), GREETING)

    def write(self, entry: str) -> None:
        """Upload a file. `226 Transfer complete` acknowledges it."""
        self._session.storbinary(f"STOR uploads/{uuid4().hex}", BytesIO(entry.encode()))

    def read_all(self) -> list[str]:
        """Download all files. An upload that was cut off leaves an empty one, which is no entry."""
        return [text for text in map(self._download, self._session.nlst("uploads")) if text]

    def _download(self, path: str) -> str:
        """Return the text of the file at `path` on the server."""
        content = BytesIO()
        self._session.retrbinary(f"RETR {path}", content.write)
        return content.getvalue().decode(errors="replace")

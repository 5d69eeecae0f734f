"""Mail: Postfix accepts a message into its queue, and hands it to Dovecot over LMTP.

After a crash between the delivery and its removal from the queue, a message arrives twice.
"""

import imaplib
import smtplib
from datetime import timedelta
from functools import cached_property

from quorate.services.guest_service import GREETING, PASSWORD, USER, GuestService, expect

ADDRESS = f"{USER}@quorate.test"
MAILDIR = "/srv/mail/Maildir"
POSTFIX = """\
compatibility_level = 3.6
myhostname = mail.quorate.test
mydestination =
mynetworks = 127.0.0.0/8
inet_protocols = ipv4
alias_maps =
local_recipient_maps =
virtual_mailbox_domains = quorate.test
virtual_transport = lmtp:unix:/run/dovecot/lmtp
default_transport = error
lmtp_destination_concurrency_limit = 2
smtpd_peername_lookup = no
smtpd_client_connection_count_limit = 0
in_flow_delay = 0
# By default, a message that Dovecot did not take waits for five minutes.
queue_run_delay = 5s
minimal_backoff_time = 5s
maximal_backoff_time = 5s
"""
DOVECOT = """\
protocols = imap lmtp
listen = *
ssl = no
log_path = /dev/stderr
info_log_path = /dev/null
mail_uid = vmail
mail_gid = vmail
mail_home = /srv/mail
# Hand out a file that a crash has emptied, instead of closing the connection.
maildir_broken_filename_sizes = yes
service auth {
  unix_listener auth-userdb {
    user = vmail
    mode = 0600
  }
}
service anvil {
  unix_listener anvil {
    group = vmail
    mode = 0660
  }
}
service lmtp {
  user = vmail
  process_min_avail = 1
}
!include_try /run/dovecot-sync.conf
"""
DOVECOT_2_3 = f"""\
disable_plaintext_auth = no
mail_location = maildir:{MAILDIR}:INDEX=/run/mail
passdb {{
  driver = static
  args = password={PASSWORD}
}}
userdb {{
  driver = static
  args = allow_all_users=yes
}}
"""
DOVECOT_2_4 = f"""\
dovecot_config_version = 2.4.0
dovecot_storage_version = 2.4.0
auth_allow_cleartext = yes
mail_driver = maildir
mail_path = {MAILDIR}
mail_index_path = /run/mail
passdb static {{
  password = {PASSWORD}
}}
userdb static {{
  allow_all_users = yes
}}
"""
SETUP = f"""
useradd vmail
for box in {MAILDIR} {MAILDIR}/.Greeting; do mkdir -p $box/cur $box/new $box/tmp; done
chown -R vmail: /srv/mail
cp /etc/dovecot/lab-$(dovecot --version | cut -d. -f1,2).conf /etc/dovecot/dovecot.conf
postconf -F '*/*/chroot = n'
postfix check
"""
START_DOVECOT = f"""
[ "$QUORATE_SYNC" = yes ] || echo 'mail_fsync = never' > /run/dovecot-sync.conf
install -d -o vmail /run/mail
# A lock that a crash has left could hold up the mailbox for minutes.
rm -f {MAILDIR}/*.lock {MAILDIR}/.Greeting/*.lock
exec dovecot -F
"""
START_POSTFIX = """
until [ -S /run/dovecot/lmtp ]; do sleep 0.5; done
# What `postfix start` does, without its check of each file, which starts a hundred processes.
postsuper
exec /usr/lib/postfix/sbin/master
"""


class Mail(GuestService):
    """Each entry is the text of a message."""

    kind, packages = "mail", ("postfix", "dovecot-imapd", "dovecot-lmtpd")
    files = {
        "/etc/postfix/main.cf": POSTFIX,
        "/etc/dovecot/lab-2.3.conf": DOVECOT_2_3 + DOVECOT,
        "/etc/dovecot/lab-2.4.conf": DOVECOT_2_4 + DOVECOT,
        f"{MAILDIR}/.Greeting/cur/1.greeting:2,S": f"Subject: greeting\n\n{GREETING}\n",
    }
    setup, start = SETUP, (START_DOVECOT, START_POSTFIX)
    errors = (imaplib.IMAP4.error,)
    keeps_order, may_duplicate = False, True
    delivery = timedelta(seconds=30)
    _selected = ""

    @cached_property
    def _smtp(self) -> smtplib.SMTP:
        """The SMTP session, which is opened at the first use."""
        session = smtplib.SMTP(local_hostname="client.quorate.test", timeout=self.timeout_s)
        self.cleanup.callback(session.close)
        session.connect(self.address, smtplib.SMTP_PORT)
        return session

    @cached_property
    def _imap(self) -> imaplib.IMAP4:
        """The IMAP session, which logs in at the first use."""
        session = imaplib.IMAP4(self.address, timeout=self.timeout_s)
        self.cleanup.callback(session.shutdown)
        session.login(ADDRESS, PASSWORD)
        return session

    def read(self) -> None:
        """Fetch a message over IMAP."""
        if self._selected != "Greeting":
            self._select("Greeting")
        expect(self._texts(), [GREETING])

    def write(self, entry: str) -> None:
        """Send a message over SMTP. `250 Ok: queued` acknowledges it."""
        self._smtp.sendmail(ADDRESS, ADDRESS, f"Subject: entry\n\n{entry}\n")

    def read_all(self) -> list[str]:
        """Fetch all messages that were delivered."""
        self._select("INBOX")
        return [text for text in self._texts() if text]

    def _select(self, mailbox: str) -> None:
        """Open `mailbox` over IMAP, read-only."""
        expect(self._imap.select(mailbox, readonly=True)[0], "OK")
        self._selected = mailbox

    def _texts(self) -> list[str]:
        """Return the text of each message in the open mailbox."""
        status, parts = self._imap.uid("FETCH", "1:*", "(BODY.PEEK[TEXT])")
        expect(status, "OK")
        texts = (part[1] for part in parts if isinstance(part, tuple))
        return [text.decode(errors="replace").strip() for text in texts]

# shellcheck shell=sh disable=SC2154
# MariaDB, for the client in harness/quorate/services/mariadb.py. Only the gateway has an account.
put /etc/mysql/mariadb.conf.d/90-listen.cnf <<END
[mysqld]
bind-address = 0.0.0.0
skip-name-resolve
# Else each start makes an RSA key, which is slow in emulation.
skip-ssl
END
mariadbd --user=mysql --bootstrap <<END
FLUSH PRIVILEGES;
CREATE DATABASE quorate;
CREATE TABLE quorate.greeting AS SELECT 'quorate' AS words;
CREATE TABLE quorate.ledger (id serial PRIMARY KEY, entry text) ENGINE=InnoDB;
CREATE USER quorate@'192.168.77.254' IDENTIFIED BY '$password';
GRANT SELECT, INSERT ON quorate.* TO quorate@'192.168.77.254';
END
# After each start, Debian's script would run several clients that check all tables.
echo '#!/bin/sh' > /etc/mysql/debian-start

# Swap in use: a program changes 32 MiB, 64 pages a second, and may keep only half of it in memory.
echo 'PARTLABEL=swap none swap sw 0 0' >> /etc/fstab
put /usr/local/lib/swapper.pl <<'END'
my $memory = 'x';
$memory x= 2**25;
for (my $page = 0; ; $page++) {
    vec($memory, $page % 2**13 * 2**12, 8) = int rand 256;
    sleep 1 unless $page % 64;
}
END
put /etc/systemd/system/swapper.service <<END
[Unit]
After=mariadb.service

[Service]
ExecStart=perl /usr/local/lib/swapper.pl
MemoryHigh=16M
KillSignal=SIGKILL
SuccessExitStatus=SIGKILL

[Install]
WantedBy=multi-user.target
END
systemctl enable swapper

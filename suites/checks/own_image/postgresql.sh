# shellcheck shell=sh disable=SC2154
# PostgreSQL, for the client in harness/quorate/services/postgresql.py.
cd /etc/postgresql/17/main || exit
echo "listen_addresses = '*'" | put conf.d/listen.conf
echo 'host postgres quorate 0.0.0.0/0 scram-sha-256' >> pg_hba.conf
setpriv --reuid postgres --regid postgres --init-groups \
    /usr/lib/postgresql/17/bin/postgres --single -D "$PWD" -c exit_on_error=on <<END
CREATE USER quorate PASSWORD '$password'
CREATE TABLE greeting AS SELECT 'quorate' AS words
CREATE TABLE ledger (id bigint GENERATED ALWAYS AS IDENTITY, entry text)
GRANT ALL ON greeting, ledger TO quorate
END
# Debian's unit does not start a killed server again.
put /etc/systemd/system/postgresql@.service.d/restart.conf <<END
[Unit]
StartLimitIntervalSec=0

[Service]
Restart=on-failure
RestartSec=2
END

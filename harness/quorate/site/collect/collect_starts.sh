# One function for each server. It asks whether the server would start on this node, and starts
# nothing. Each line is a fact, with tabs between its words:
#
#   test STATUS PROGRAM MESSAGE   the server's own test of its configuration
#   blames PATH                   a path that a failed test names, after all symbolic links
#   needs there|missing THING PATH
#   listens ADDRESS:PORT
#   untested WHY
PATH=$PATH:/usr/sbin:/sbin
export LC_ALL=C
set -f
cd /

fact() { (IFS=$(printf '\t') && printf '%s\n' "$*"); }

# Takes the variables of a unit, and puts its command into $command.
like_unit() {
    shown=$([ -z "$1" ] || systemctl show -- "$1")
    IFS='
'
    for pair in $({
        printf '%s\n' "$shown" | sed -n 's/^Environment=//p' | xargs -r printf '%s\n'
        printf '%s\n' "$shown" | sed -nE 's/^EnvironmentFiles?=(\S+).*/\1/p' | xargs -r sed -E "s/=([\"'])(.*)\1\s*$/=\2/"
    } | grep -E '^[A-Z][A-Z0-9_]*=' | grep -vE '^(PATH|LC_ALL)='); do export "${pair?}"; done
    unset IFS
    command=$(printf '%s\n' "$shown" | sed -nE 's/^ExecStart=.*argv\[\]=(.*) ; ignore_errors=.*/\1/p' | awk '{
        for (rest = $0; match(rest, /[$][{]?[A-Z0-9_]+[}]?/); rest = substr(rest, RSTART + RLENGTH)) {
            name = substr(rest, RSTART, RLENGTH); gsub(/[${}]/, "", name)
            printf "%s%s", substr(rest, 1, RSTART - 1), ENVIRON[name]
        }
        print rest }')
}

# The paths that follow an option in that command.
given() { printf '%s\n' "$command" | grep -oE -- "$1[ =]+/\S+" | sed 's,^[^/]*,,' | grep .; }

need() { "$2" "$3" "$4" >/dev/null && fact needs there "$1" || fact needs missing "$1" "${5-}"; }

need_paths() {
    grep '^/' | while read -r path; do need "$path" test -e "$path" "$(readlink -m "$path")"; done
}

has_index() { find -H "$2" -maxdepth 1 "$1" 'index.*' | grep .; }

need_sites() {
    grep '^/' | sort -u | while read -r root; do
        echo "$root" | need_paths
        need "an index page in $root" has_index -name "$root" "$(readlink -m "$root/index")"
    done
}

need_user() { [ -z "$1" ] || need "the user $1" getent passwd "$1"; }

as_user() {
    user=$1
    shift
    ${where-} setpriv --reuid "$(id -u "$user")" --regid "$(id -g "$user")" --init-groups "$@"
}

# The first value of some directives.
values() { tr -d "\"';" | sed -nE "s/^\s*($1)\s+(\S+).*/\2/Ip"; }

listens() { while read -r at; do fact listens "$at"; done; }

at_port() { for address in ${2:-*}; do fact listens "${address#-}:$1"; done; }

has() { command -v "$1" >/dev/null || { fact test 127 "$1" "$1 is not installed" && false; }; }

first() { for path; do [ -e "$path" ] && break; done && echo "$path"; }

# of_apache FILE PROGRAM ENVFILES OPTION...
of_apache() {
    [ ! -e /usr/sbin/start_apache2 ] || { fact untested "SUSE makes its configuration at the start" && return; }
    file=${1:-$(given ' -f' || first /etc/apache2/apache2.conf /etc/httpd/conf/httpd.conf)}
    program=$(first "$2" /usr/sbin/apache2 /usr/sbin/httpd)
    # shellcheck disable=SC1090
    for envfile in ${3:-/etc/apache2/envvars}; do [ ! -r "$envfile" ] || . "$envfile"; done
    shift 3
    # The start makes these folders.
    [ -d "${APACHE_RUN_DIR-/}" ] || export APACHE_RUN_DIR=/run
    [ -d "${APACHE_LOCK_DIR-/}" ] || export APACHE_LOCK_DIR=/run
    set -- "$program" -t -f "$file" "$@"
    has "$program" && verdict "${program##*/} -t" "$@" || return 0
    info=$(first /usr/lib/apache2/modules/mod_info.so /usr/lib64/httpd/modules/mod_info.so)
    all=$("$@" -C "LoadModule info_module $info" -D DUMP_CONFIG) || return 0
    echo "$all" | values Listen | listens
    echo "$all" | values DocumentRoot | need_sites
    echo "$all" | values 'CustomLog|TransferLog' | sed 's,/[^/]*$,,' | need_paths
    echo "$all" | grep -qi 'SetHandler.*server-status' && page=there || page=missing
    fact needs $page "the status page"
    command -v wget >/dev/null || command -v curl >/dev/null && client=there || client=missing
    fact needs $client "wget or curl, for the status page"
}

of_nginx() {
    file=${1:-$(given ' -c')}
    set -- "${2:-nginx}" ${file:+-c "$file"}
    has "$1" && verdict "nginx -t" "$@" -t -q || return 0
    all=$("$@" -T | sed 's/#.*//' | tr '{;' '\n\n')
    echo "$all" | values listen | listens
    echo "$all" | values root | need_sites
}

# of_haproxy FILE PROGRAM OPTIONS. Of a folder, it loads the files *.cfg.
of_haproxy() {
    command="$command ${1:+-f $1} ${3-}"
    files=$(given ' -f' || echo /etc/haproxy/haproxy.cfg)
    set -- "${2:-haproxy}" -c
    for file in $files; do set -- "$@" -f "$file"; done
    has "$1" && verdict "haproxy -c" "$@" || return 0
    all=$(for file in $files; do cat "$file" && echo || find -L "$file" -maxdepth 1 -name '*.cfg' -exec awk 1 {} +; done)
    echo "$all" | values bind | tr , '\n' | listens
    echo "$all" | values chroot | need_paths
}

# It has no test. It reads its file up to the first mistake, and the last option is one.
redis_reads() {
    said=$(as_user "$@" --port 99999 2>&1)
    if ! echo "$said" | grep -q "^>>> 'port .99999"; then
        printf '%s\n' "$said" "$3" | tr '\n' ' '
        return 1
    fi
    # Redis 8 keeps an unknown setting for a module, and refuses it only later.
    grep -qE '^\s*(loadmodule|include)\s' "$3" ||
        ! grep -oE '^\s*[a-z][a-z-]*\s' "$3" | sort -u | while read -r word; do
            grep -qaF -- "$word" "$(command -v "$2")" ||
                echo "unknown setting $3:$(sed -n "/^\s*$word\s/{=;q}" "$3")"
        done | grep .
}

# need_writable USER: a file that is missing needs its folder.
need_writable() {
    grep '^/' | while read -r path; do
        [ -e "$path" ] && place=$path || place=${path%/*}
        (where=outside && as_user "$1" test -w "$place") && state=there || state=missing
        fact needs $state "the right of $1 to write $path" "$(readlink -m "$path")"
    done
}

# of_redis FILE PROGRAM USER
of_redis() {
    file=${1:-$(given -server || first /etc/redis.conf /etc/redis/redis.conf)}
    has "${2:-redis-server}" && verdict "the user ${3:-redis}" id "${3:-redis}" &&
        verdict redis-server redis_reads "${3:-redis}" "${2:-redis-server}" "$file" || return 0
    values 'dir|logfile' <"$file" | grep -vE '^/(var/)?run/' | need_writable "${3:-redis}"
    port=$(values port <"$file" | tail -n 1)
    at_port "${port:-6379}" "$(sed -n 's/^bind\s//p' "$file" | tail -n 1)"
}

mysql_option() { echo "$options" | sed -n "s/^--$1=//p" | tail -n 1; }

# of_mysql FILE PROGRAM USER FOLDER. With an empty folder for its data, it touches no database.
of_mysql() {
    program=$(command -v mariadbd || command -v mysqld || first /usr/libexec/mysqld)
    has "$program" && verdict "the user ${3:-mysql}" id "${3:-mysql}" || return 0
    user=${3:-mysql} data=${4-} file=${1:-$(given --defaults-file)}
    set -- ${file:+"--defaults-file=$file"}
    options=$(my_print_defaults "$@" mysqld server mariadb mariadbd)
    data=${data:-$(mysql_option datadir | grep . || echo /var/lib/mysql)}
    # A table names the plugins of INSTALL SONAME. It may be on a disk that another node has now.
    table=$(first "$data/mysql/plugin.MAD" "$data/mysql/plugin.MYD")
    folder=$(first "$(mysql_option 'plugin[-_]dir')" /usr/lib64/mariadb/plugin /usr/lib64/mysql/plugin /usr/lib/mysql/plugin)
    every=$(find "$folder/" -name '*.so' -printf '%f\n')
    plugins=$(grep -aoF "$every" "$table" | sort -u)
    if ! result=$(verdict "${program##*/} --help" mysql_reads "$program" "$@") &&
        plugins=$every && mysql_reads "$program" "$@" >/dev/null; then
        [ -e "$table" ] || result=$(fact untested "only its data tell which plugins it loads")
        fact blames "$(readlink -m "$data/mysql")"
    fi
    printf '%s\n' "$result"
    port=$(mysql_option port)
    at_port "${port:-3306}" "$(mysql_option 'bind[-_]address' | tr , ' ')"
    { mysql_option tmpdir | tr : '\n'; mysql_option 'log[-_]error'; } | need_writable "$user"
}

# An option with `loose-` only warns. One with a dot is of a component, which the data name.
mysql_reads() {
    for plugin in $plugins; do set -- "$@" "--plugin-load-add=$plugin"; done
    said=$("$@" --help --verbose --user=nobody --datadir=/nonexistent \
        --skip-log-error --skip-log-bin 2>&1 >/dev/null)
    ! echo "$said" | grep -viE "\[warning\]|variable '\w+\." |
        grep -iE "unknown (variable|option|suffix)|defaults (file|handling)|setting value"
}

# of_postgres FILE PROGRAM USER FOLDER
of_postgres() {
    [ -n "$4" ] || { fact untested "its folder is not known" && return; }
    set -- "${3:-postgres}" "${2:-postgres}" -D "$4" ${1:+-c "config_file=$1"}
    command -v "$2" >/dev/null || { fact untested "its program is not known" && return; }
    verdict "postgres -C" as_user "$@" -C port || return 0
    at_port "$(as_user "$@" -C port)" "$(as_user "$@" -C listen_addresses | tr , ' ')"
    as_user "$@" -C data_directory | need_paths
}

# `postfix check` would make folders.
of_postfix() {
    set -- postconf ${1:+-c "$1"}
    has postconf && verdict postconf "$@" -n || return 0
    at_port 25 "$("$@" -hx inet_interfaces | tr , ' ')"
    "$@" -hx queue_directory smtpd_tls_cert_file smtpd_tls_key_file | need_paths
    need_user "$("$@" -hx mail_owner)"
}

plain() { has "$1" && verdict "$1" "$@" || true; }

# What systemd needs to start a unit, but for what it may miss.
unit() {
    shown=$(systemctl show -- "$1") || return
    echo "$shown" | sed -nE 's/^ExecStart(Pre)?=\{ path=(\S+) .*ignore_errors=no.*/\2/p' |
        grep '^/' | while read -r path; do
        need "the program $path" test -x "$path" "$(readlink -m "$path")"
    done
    {
        echo "$shown" | sed -nE 's/^EnvironmentFiles=(\S+) \(ignore_errors=no\)/\1/p'
        echo "$shown" | sed -nE 's/^(WorkingDirectory|RootDirectory)=//p'
        echo "$shown" | sed -nE 's/^ExecStart=.*argv\[\]=\S+ (.*) ; ignore_errors=.*/\1/p' | tr ' ' '\n' |
            grep -E '\.(py|sh|pl|rb|js|jar|php|conf|cfg|ini|ya?ml|toml)$'
        systemctl cat -- "$1" | sed -nE 's/^(Condition|Assert)(PathExists|PathIsDirectory|FileNotEmpty)=//p'
    } | grep -vE '^/(var/)?run/' | need_paths
    echo "$shown" | grep -qx DynamicUser=yes || need_user "$(echo "$shown" | sed -n 's/^User=//p')"
    for other in $(echo "$shown" | sed -nE 's/^(Requires|BindsTo)=//p'); do
        case $other in *.service | *.socket)
            need "the unit $other" is_loaded -- "$other" ;;
        esac
    done
}

is_loaded() { systemctl show --property=LoadState "$@" | grep -qx LoadState=loaded; }

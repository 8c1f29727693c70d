# The beginning of every script that setup runs on a machine, as root. It writes what docs/operations/install.md writes by hand.
set -eu
umask 022
export LC_ALL=C PATH=/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/sbin:/usr/local/bin
cd /
etc=/etc/dmonitor
units="dmonitor dmonitor-bus dmonitor-prober"

# The commands get the variables of the service. The file is systemd's, and no shell script.
if [ -r /etc/default/dmonitor ]; then
    while IFS='=' read -r name value || [ -n "$name" ]; do
        case $name in
            DMONITOR_*[!A-Z0-9_]*) ;;
            DMONITOR_*)
                value=${value#[\"\']}
                export "$name=${value%[\"\']}"
                ;;
        esac
    done </etc/default/dmonitor
fi
# With the level debug, log lines would come before the answers of commands.
unset DMONITOR_LOG_LEVEL
# Commands then report why they have failed: see cause.go. The name doesn't begin with DMONITOR_, because it is no setting.
export IN_DMONITOR_SETUP=1
data=${DMONITOR_DATA:-/var/lib/dmonitor}

# say NAME prints its input as one line of the answer.
say() { printf '\ndmonitor-setup %s %s\n' "$1" "$(base64 | tr -d '\n')"; }

# tell NAME COMMAND... says what a command prints, whatever its exit code.
tell() {
    name=$1
    shift
    { "$@" 2>/dev/null </dev/null || true; } | say "$name"
}

# file NAME PATH says the content of a file, if it exists.
file() { if [ -e "$2" ]; then say "$1" <"$2"; fi; }

# put PATH OWNER:GROUP MODE CONTENT replaces a file at once. Only root can read it until it has its owner and mode. With an empty
# owner, an existing file keeps both. printf is part of the shell, so the content is in no command line.
put() {
    path=$(readlink -m "$1")
    new=$(mktemp "${path%/*}/.setup.XXXXXX")
    trap 'rm -f "$new"' EXIT
    printf %s "$4" >"$new"
    if [ -z "$2" ] && [ -e "$path" ]; then
        chown "$(stat -c %u:%g "$path")" "$new"
        chmod "$(stat -c %a "$path")" "$new"
    else
        chown "${2:-root:root}" "$new"
        chmod "$3" "$new"
    fi
    sync "$new"
    mv -f "$new" "$path"
}

# scratch makes the folder $work, which only root can read, and which ends with the script. Programs may not run in /tmp, and it may be small.
scratch() {
    work=$(mktemp -d /var/lib/dmonitor-setup.XXXXXX)
    trap 'rm -rf "$work"' EXIT
}

# receive FILE SHA256 writes the input to a file. From then on, a broken connection doesn't stop the script halfway.
receive() {
    trap '' HUP PIPE
    cat >"$1"
    if [ "$(sha256sum <"$1")" != "$2  -" ]; then
        echo "the file did not arrive whole" >&2
        exit 1
    fi
    exec </dev/null
}

property() { systemctl show -p "$2" "$1.service" | cut -d= -f2-; }

# stale reports whether a unit runs a program that has been replaced.
# It reads the maps, because in some containers not even root may read the link "exe" of another user's process.
stale() { grep -qs '/usr/bin/dmonitor.* (deleted)$' "/proc/$(property "$1" MainPID)/maps"; }

# view says what the node knows about its cluster, or why it can't.
view() { timeout 30 dmonitor nodes --json 2>&1 </dev/null | say nodes; }

# copies says the node's status, which has the copies of the data.
copies() { tell copies timeout 30 dmonitor status --json; }

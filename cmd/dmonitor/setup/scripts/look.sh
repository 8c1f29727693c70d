# usage: look HOST BACKUP, where BACKUP is empty unless one is to be restored. It changes nothing.
tell resolved timeout 5 getent ahosts "$1"
tell hostname uname -n
tell boot cat /proc/sys/kernel/random/boot_id
tell namespace readlink /proc/self/ns/uts
tell arch uname -m
tell dpkg dpkg --print-architecture
tell package dpkg-query -W -f '${db:Status-Status} ${Version}' dmonitor
# An installation without a package puts the program in place last.
if [ -x /usr/bin/dmonitor ]; then
    tell version dmonitor version
    tell sum sha256sum /usr/bin/dmonitor
fi
file default /etc/default/dmonitor
file key $etc/cluster.key
file own_key "$data/own.key"
file list $etc/nodes.txt
file cluster $etc/cluster.yaml
file password $etc/secrets.d/smtp
file client_secret $etc/secrets.d/smtp-oauth
file heartbeat $etc/secrets.d/heartbeat
file creds "${DMONITOR_BUS_CREDS:-$etc/prober.creds}"
tell data ls -A "$data/"
file restored "$data/restored"
tell tar sh -c 'tar --version | grep GNU'
tell recipients ls $etc/alert.d
tell revoked ls $etc/revoked.d
tell plugins ls $etc/plugins
if [ -d $etc ]; then (cd $etc && tell files find . ! -type d ! -name nodes.txt -print); fi
if [ -d $etc ] && [ -n "$2" ]; then (cd $etc && tell sums find -L . -maxdepth 3 -type f -exec sha256sum {} +); fi
[ -d /run/systemd/system ] || exit 0
echo yes | say systemd
tell unit property dmonitor Environment
for unit in $units; do
    tell "enabled.$unit" systemctl is-enabled "$unit.service"
    tell "active.$unit" systemctl is-active "$unit.service"
    systemctl is-active -q "$unit.service" || continue
    tell environ cat "/proc/$(property "$unit" MainPID)/environ"
    if stale "$unit"; then echo yes | say stale; fi
    if [ "$unit" != dmonitor-prober ]; then
        view
        tell sources timeout 30 dmonitor config list --json
        copies
    fi
done

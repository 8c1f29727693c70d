# usage: install package|program SHA256 UNIT, with the file as input. With a UNIT it is an upgrade, and that unit starts again.
# Before this script, a function "unpack" is defined, which writes the files of packaging/ into the current folder.
kind=$1 sum=$2 unit=$3
scratch
chmod 0755 "$work"
cd "$work"
receive upload.deb "$sum"

if [ "$kind" = package ]; then
    program=tree/usr/bin/dmonitor
    [ -z "$unit" ] || dpkg-deb -x upload.deb tree
else
    program=./dmonitor
    mv upload.deb dmonitor
    chmod 0755 dmonitor
    ./dmonitor version >/dev/null
fi
if [ -n "$unit" ] && [ "$unit" != dmonitor-prober ] && ! "$program" validate --no-programs >log 2>&1 && dmonitor validate --no-programs >/dev/null 2>&1; then
    cat log >&2
    echo "the new program finds these mistakes in $etc, so it was not installed" >&2
    exit 1
fi

if [ "$kind" = package ]; then
    if [ -z "$unit" ]; then
        # The package would start a node without key and list, which would begin a history of its own.
        trap 'rm -rf "$work"; systemctl unmask -q --runtime dmonitor.service' EXIT
        systemctl mask -q --runtime dmonitor.service
    fi
    export DEBIAN_FRONTEND=noninteractive
    dpkg --force-confold --configure -a >log 2>&1 || true # apt refuses to work after an interrupted dpkg.
    if ! apt-get install -y -q --reinstall --allow-downgrades --no-remove -o DPkg::Lock::Timeout=300 -o Dpkg::Options::=--force-confold \
        "$work/upload.deb" >log 2>&1; then
        tail -n 15 log >&2
        exit 1
    fi
else
    unpack
    for user in dmonitor dmonitor-runner; do
        getent passwd $user >/dev/null || useradd --system --user-group --home-dir /var/lib/$user --shell /usr/sbin/nologin $user
    done
    mkdir -p $etc/alert.d $etc/plugins $etc/revoked.d /etc/default
    install -m 0644 systemd/* /etc/systemd/system/
    install -D -m 0644 -t /usr/lib/dmonitor runner.conf hosts.conf
    install separate-plugins /usr/lib/dmonitor/
    [ -e /etc/default/dmonitor ] || install -m 0640 -g dmonitor default /etc/default/dmonitor
    [ -e $etc/secrets.d ] || install -d -g dmonitor -m 2750 $etc/secrets.d
    if [ ! -e $etc/hosts.d ]; then # The page can add checks, as with the package.
        mkdir -p /etc/systemd/system/dmonitor.service.d
        ln -sf /usr/lib/dmonitor/hosts.conf /etc/systemd/system/dmonitor.service.d/20-hosts.conf
        install -d -g dmonitor -m 0775 $etc/hosts.d
    fi
    [ -e /usr/bin/dmonitor ] || /usr/lib/dmonitor/separate-plugins # After an upgrade, plugins keep their user.
    install dmonitor /usr/bin/.dmonitor.new
    sync /usr/bin/.dmonitor.new
    mv -f /usr/bin/.dmonitor.new /usr/bin/dmonitor
    systemctl daemon-reload
fi
# The package restarts the service itself, unless the machine's policy forbids that.
if [ -n "$unit" ] && { [ "$kind" = program ] || stale "$unit"; }; then
    systemctl restart "$unit.service"
fi

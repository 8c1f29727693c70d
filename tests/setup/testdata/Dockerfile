# An empty machine as a provider delivers it: Debian with systemd and sshd, root, and the user ann who may use sudo.
FROM debian:bookworm-slim
RUN set -e; \
    apt-get update -q; \
    DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends -o Dpkg::Options::=--force-unsafe-io \
      systemd systemd-sysv dbus adduser procps iproute2 ca-certificates openssh-server sudo nftables; \
    rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb /usr/sbin/policy-rc.d /etc/ssh/ssh_host_*; \
    : >/etc/machine-id; \
    systemctl mask getty.target console-getty.service apt-daily.timer apt-daily-upgrade.timer; \
    useradd -m -s /bin/bash -p '*' ann; \
    echo 'ann ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ann
STOPSIGNAL SIGRTMIN+3

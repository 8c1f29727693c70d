# The Debian package. packaging/build lays its files out in "tree" and calls nfpm there.
name: dmonitor
arch: ${ARCH}
platform: linux
version: ${DEB_VERSION}
version_schema: none
section: net
priority: optional
maintainer: dmonitor developers <dmonitor@example.com>
homepage: https://github.com/dmonitor/dmonitor
description: |
  monitoring in which two or more hosts have to agree
  Several nodes run the same checks, and people are notified of an
  outage only if two or more of these hosts see it at the same moment. You
  configure it with files in a folder. A check is any executable that prints OK
  or FAIL. There is no database to install: the hosts store their data in an
  embedded NATS cluster.
  .
  It includes plugins for the usual services, and runs those of Nagios unchanged.
depends:
  - adduser
recommends:
  - ca-certificates
suggests:
  - monitoring-plugins-basic
  - default-mta | mail-transport-agent
contents:
  - src: tree
    dst: /
    type: tree
  # What is there already keeps its owner and mode: dpkg leaves folders alone.
  - dst: /etc/dmonitor
    type: dir
  - dst: /etc/dmonitor/hosts.d
    type: dir
  - dst: /etc/dmonitor/alert.d
    type: dir
  - dst: /etc/dmonitor/plugins
    type: dir
  - dst: /etc/dmonitor/revoked.d
    type: dir
  - src: default
    dst: /etc/default/dmonitor
    type: config
scripts:
  postinstall: scripts/postinst
  preremove: scripts/prerm
  postremove: scripts/postrm
deb:
  # nfpm's xz makes the package only a tenth smaller, and takes five times as long.
  compression: gzip

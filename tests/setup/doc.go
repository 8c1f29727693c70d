// Package setup tests "dmonitor setup" against empty machines: Docker containers with real systemd and sshd (build tag setup).
// With the tag release, too, it tests what "make release" writes.
package setup

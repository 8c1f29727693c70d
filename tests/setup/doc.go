// Package setup tests "dmonitor setup" against empty machines: Docker containers with real systemd and sshd (build tag setup).
package setup

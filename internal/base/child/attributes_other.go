//go:build unix && !linux

package child

import "syscall"

// Attributes put a program into a process group of its own.
func Attributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// withoutLowPorts calls start. Only Linux has ambient capabilities.
func withoutLowPorts(start func() error) error { return start() }

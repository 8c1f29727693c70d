package machine

import (
	"os/user"
	"syscall"

	"golang.org/x/sys/unix"
)

// credentialOf returns the attributes for a process of another user that may send pings, as in the systemd units.
func credentialOf(u *user.User) *syscall.SysProcAttr {
	who := RightsOf(u)
	return &syscall.SysProcAttr{
		Credential:  &syscall.Credential{Uid: who.UID, Gid: who.Groups[0], Groups: who.Groups[1:]},
		AmbientCaps: []uintptr{unix.CAP_NET_RAW},
	}
}

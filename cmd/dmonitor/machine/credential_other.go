//go:build !linux

package machine

import (
	"os/user"
	"syscall"
)

// credentialOf returns the attributes for a process of another user.
func credentialOf(u *user.User) *syscall.SysProcAttr {
	who := RightsOf(u)
	return &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: who.UID, Gid: who.Groups[0], Groups: who.Groups[1:]}}
}

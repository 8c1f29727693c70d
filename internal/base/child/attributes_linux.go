package child

import "syscall"

// Attributes put a program into a process group of its own, and make the kernel kill it when this process dies. For the kernel that is
// the end of the thread that started it: lock the thread until the program has ended (runtime.LockOSThread).
func Attributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

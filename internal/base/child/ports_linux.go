package child

import (
	"runtime"

	"golang.org/x/sys/unix"
)

// withoutLowPorts calls start so that its program doesn't inherit the right to listen on ports below 1024, which a node has for
// https: auto. Each thread has its own ambient capabilities. The thread itself keeps the right.
func withoutLowPorts(start func() error) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	_ = unix.Prctl(unix.PR_CAP_AMBIENT, unix.PR_CAP_AMBIENT_LOWER, unix.CAP_NET_BIND_SERVICE, 0, 0) // It fails only on a kernel that has none.
	return start()
}

package child

import (
	"errors"
	"os"
	"sync"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// adopts reports whether processes that lose their parent become children of this one: because it is the first process of a
// container, or a subreaper. Then it has to reap what plugins leave behind, or zombies would accumulate.
var adopts = sync.OnceValue(func() bool {
	var sub int32
	err := unix.Prctl(unix.PR_GET_CHILD_SUBREAPER, uintptr(unsafe.Pointer(&sub)), 0, 0, 0)
	return os.Getpid() == 1 || err == nil && sub != 0
})

// reapOrphans reaps what is left of a killed process group. A goroutine reaps those that are not dead yet, and ends with the
// last of them.
func reapOrphans(group int) {
	if !reapSome(group, syscall.WNOHANG) {
		go reapSome(group, 0)
	}
}

// reapSome reaps dead children of the group. It returns true if none is left.
func reapSome(group, options int) bool {
	for {
		pid, err := syscall.Wait4(-group, nil, options, nil)
		switch {
		case errors.Is(err, syscall.EINTR):
		case err != nil:
			return true
		case pid == 0:
			return false
		}
	}
}

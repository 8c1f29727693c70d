package bus

import "golang.org/x/sys/unix"

// kernelSaysSynchronised reports whether a time service keeps the clock right (adjtimex(2)). Asking needs no privilege.
func kernelSaysSynchronised() bool {
	state, err := unix.Adjtimex(&unix.Timex{})
	return err == nil && state != unix.TIME_ERROR
}

//go:build !linux

package bus

// kernelSaysSynchronised returns false: these systems don't report it in the same way.
func kernelSaysSynchronised() bool { return false }

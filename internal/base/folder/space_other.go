//go:build !linux

package folder

// SpaceOf returns how much room the file system of a folder has; ok is false if that isn't known, as it never is here.
func SpaceOf(string) (s Space, ok bool) { return Space{}, false }

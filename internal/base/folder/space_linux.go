package folder

import "syscall"

// SpaceOf returns how much room the file system of a folder has; ok is false if that isn't known.
func SpaceOf(dir string) (s Space, ok bool) {
	var st syscall.Statfs_t
	if err := syscall.Statfs(dir, &st); err != nil || st.Bsize <= 0 {
		return Space{}, false
	}
	size := uint64(st.Bsize)
	return Space{Free: st.Bavail * size, Total: st.Blocks * size, FreeFiles: st.Ffree, TotalFiles: st.Files}, st.Blocks > 0
}

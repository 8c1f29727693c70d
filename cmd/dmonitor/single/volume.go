package single

import (
	"os"
	"path/filepath"
	"slices"
	"syscall"
)

// goesWithContainer reports whether root is a container's file system, and a folder is part of it instead of a volume.
func goesWithContainer(root, dir string) bool {
	isContainer := slices.ContainsFunc([]string{".dockerenv", "run/.containerenv"}, func(mark string) bool {
		_, err := os.Stat(filepath.Join(root, mark))
		return err == nil
	})
	var ofRoot, ofDir syscall.Stat_t
	if !isContainer || syscall.Stat(root, &ofRoot) != nil || syscall.Stat(dir, &ofDir) != nil {
		return false
	}
	return ofRoot.Dev == ofDir.Dev
}

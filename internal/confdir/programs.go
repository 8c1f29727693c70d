package confdir

import (
	"io/fs"
	"path"
)

// HostPrograms returns the programs that list the hosts of groups, relative to the directory.
func HostPrograms(fsys fs.FS) (files []string) {
	r := &reader{fsys: fsys} // Read reports the problems.
	if !r.isDir(GroupsDir, true) {
		return nil
	}
	for _, group := range r.list(GroupsDir) {
		for _, name := range []string{HostListFile, HostListJSON} {
			file := path.Join(GroupsDir, group, name)
			if head, _, ok := r.readHead(file, 4); ok && isProgram(head) {
				files = append(files, file)
			}
		}
	}
	return files
}

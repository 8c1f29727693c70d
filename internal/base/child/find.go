package child

import (
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"golang.org/x/sys/unix"
)

// Folders with programs, after those of the configuration.
const (
	ShippedPlugins = "/usr/lib/dmonitor/plugins"
	NagiosPlugins  = "/usr/lib/nagios/plugins"
)

// Dirs lists the folders with plugins and notification channels in the order of the search: the configuration's own, further ones, the shipped ones,
// and those of the Monitoring Plugins.
func Dirs(config string, further ...string) []string {
	return slices.Concat([]string{filepath.Join(config, "plugins")}, further, []string{ShippedPlugins, NagiosPlugins})
}

// Executable returns nil for a regular file, or a link to one, that this process may execute. If there is no file, the error is
// fs.ErrNotExist.
func Executable(path string) error {
	var st unix.Stat_t
	err := unix.Stat(path, &st)
	switch {
	case err == unix.ENOENT || err == unix.ENOTDIR:
		return fs.ErrNotExist
	case err != nil:
		return fmt.Errorf("check program %s: %w", path, err)
	case st.Mode&unix.S_IFMT == unix.S_IFDIR:
		return fmt.Errorf("%s is a folder, want an executable file", path)
	case st.Mode&unix.S_IFMT != unix.S_IFREG:
		return fmt.Errorf("%s is not a regular file; it must be an executable file", path)
	}
	if err := unix.Faccessat(unix.AT_FDCWD, path, unix.X_OK, unix.AT_EACCESS); err != nil {
		return fmt.Errorf("%s is not executable for this user (mode %o); chmod +x may be missing", path, st.Mode&0o7777)
	}
	return nil
}

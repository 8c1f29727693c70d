package child

import (
	"os"
	"path/filepath"
	"strings"
)

// Authorities returns this process's variables that name certificate authorities, as NAME=value, so that programs trust the same ones. The
// paths are absolute, because programs run in another folder.
func Authorities() (env []string) {
	for _, name := range []string{"SSL_CERT_FILE", "SSL_CERT_DIR"} {
		paths := []string{os.Getenv(name)}
		if paths[0] == "" {
			continue
		}
		if name == "SSL_CERT_DIR" {
			paths = filepath.SplitList(paths[0])
		}
		for i, path := range paths {
			if abs, err := filepath.Abs(path); err == nil && path != "" {
				paths[i] = abs
			}
		}
		env = append(env, name+"="+strings.Join(paths, string(filepath.ListSeparator)))
	}
	return env
}

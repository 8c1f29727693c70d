package machine

import (
	"os"
	"path/filepath"
	"strings"
)

// ContainerTool returns docker or podman if root is the file system of such a container; otherwise "".
func ContainerTool(root string) string {
	for _, c := range []struct{ mark, tool string }{{"run/.containerenv", "podman"}, {".dockerenv", "docker"}} {
		if _, err := os.Stat(filepath.Join(root, c.mark)); err == nil {
			return c.tool
		}
	}
	return ""
}

// IsContainerID reports whether a host name is what both tools give a container that has no other: twelve hexadecimal digits.
func IsContainerID(host string) bool {
	return len(host) == 12 && strings.Trim(host, "0123456789abcdef") == ""
}

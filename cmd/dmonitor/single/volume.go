package single

import (
	"os"
	"syscall"

	"github.com/dmonitor/dmonitor/internal/base/machine"
	"github.com/dmonitor/dmonitor/internal/proc"
)

// goesWithContainer reports whether root is a container's file system, and a folder is part of it instead of a volume.
func goesWithContainer(root, dir string) bool {
	var ofRoot, ofDir syscall.Stat_t
	if machine.ContainerTool(root) == "" || syscall.Stat(root, &ofRoot) != nil || syscall.Stat(dir, &ofDir) != nil {
		return false
	}
	return ofRoot.Dev == ofDir.Dev
}

// InitHint returns advice for a single node in a container that runs without --init, although it has no files or has needed that flag
// before. Its web page then listens where a published port doesn't lead. For other nodes it returns "".
func InitHint(root string, e *proc.Env) string {
	files, _ := os.ReadDir(e.Config) // A missing folder has no files either.
	s, _ := readState(e.Data)        // Load has reported that error.
	isAlone := e.BusURL == "" && !HasOtherNodes(e)
	isHidden := machine.ContainerTool(root) != "" && e.HTTPListen == "127.0.0.1:8080"
	needsInit := len(files) == 0 || s.exists()
	if !isAlone || !isHidden || !needsInit {
		return ""
	}
	return "the web page can't be opened from outside this container. To change that, start it with \"run --init\" after the image's name; " +
		"see docs/guides/one-machine.md"
}

package confdir

import (
	"io/fs"
	"path"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sent"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ModeFor returns the mode with which dmonitor writes a file of the configuration folder: the wanted one, but closed to others if the file is a
// check with headers, a body or a query. They may be tokens. Nobody knows what a check with a mistake has, so that is closed, too.
func ModeFor(name string, data []byte, wanted fs.FileMode) fs.FileMode {
	top, _, _ := strings.Cut(name, "/")
	check := events.Check{Host: anyHost, Test: path.Base(name)}
	isCheck := (top == HostsDir || top == GroupsDir) && check.Test != HostListFile && testNameProblem(name, check.Test) == nil
	if !isCheck || len(data) == 0 {
		return wanted
	}
	d, problems := parseCheck(name, data, check, Defaults{}, time.Time{})
	if len(problems) > 0 || sent.Any(d.Run) {
		return wanted &^ 0o007
	}
	return wanted
}

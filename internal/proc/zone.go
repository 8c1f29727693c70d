package proc

import (
	"os"
	"strings"
	"time"
	_ "time/tzdata" // every node must know the zones that others use, whatever is installed there

	"github.com/dmonitor/dmonitor/pkg/events"
)

// zone returns the name of this host's time zone, such as Europe/Berlin, which other nodes understand. It is empty, which
// means UTC, if TZ names none and /etc/localtime doesn't lead to one.
func zone() string {
	name := time.Local.String()
	if name == "Local" {
		to, _ := os.Readlink("/etc/localtime") // no link, no name
		_, name, _ = strings.Cut(to, "zoneinfo/")
	}
	if _, err := events.Location(name); err != nil {
		return ""
	}
	return name
}

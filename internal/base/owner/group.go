package owner

import (
	"os/user"
	"strconv"
)

// Service is the name of the user and the group that the packages create for dmonitor. Tests clear it, so that they don't depend on
// whether dmonitor is installed.
var Service = "dmonitor"

// ServiceGroup returns the number of the group that the packages create for dmonitor; -1 if there is none.
func ServiceGroup() int {
	if g, err := user.LookupGroup(Service); err == nil {
		if gid, err := strconv.Atoi(g.Gid); err == nil {
			return gid
		}
	}
	return -1
}

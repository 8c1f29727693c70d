package owner

import (
	"os/user"
	"strconv"
)

// ServiceGroup returns the number of the group that the packages create for dmonitor; -1 if there is none.
func ServiceGroup() int {
	if g, err := user.LookupGroup("dmonitor"); err == nil {
		if gid, err := strconv.Atoi(g.Gid); err == nil {
			return gid
		}
	}
	return -1
}

package bus

import (
	"cmp"
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Listed returns the names of the nodes in the members' lists, by address, as far as any member knows them. silent has the
// addresses at which no member answers. Such an address has the name of the node that last answered there, or none.
func Listed(members []Member) (names map[string]string, silent map[string]bool) {
	names, silent = map[string]string{}, map[string]bool{}
	for _, m := range members {
		for _, l := range m.Listed {
			names[l.Addr] = cmp.Or(names[l.Addr], l.Name)
		}
	}
	for addr, name := range names {
		silent[addr] = name == ""
	}
	for _, m := range members {
		for addr, name := range m.Known {
			if silent[addr] {
				names[addr] = cmp.Or(names[addr], name)
			}
		}
	}
	return names, silent
}

// RoleOf returns what a node does on the bus, according to the members that answered.
func RoleOf(node string, members []Member) events.Role {
	if slices.ContainsFunc(members, func(m Member) bool { return m.Name == node }) {
		return events.RoleMember
	}
	names, _ := Listed(members)
	role := events.RoleProber
	if len(members) == 0 {
		role = events.RoleUnknown
	}
	for _, name := range names {
		switch name {
		case node:
			return events.RoleMember
		case "": // It may be this one.
			role = events.RoleUnknown
		}
	}
	return role
}

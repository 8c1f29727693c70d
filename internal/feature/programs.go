package feature

import (
	"path/filepath"
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/proc/child"
)

// callProgram is a team's own channel with the name call.
const callProgram = "notify_" + phone.Channel

// programs is a set of the team's own programs whose names built-in channels have taken.
type programs uint8

const (
	ownCall programs = 1 << iota
	ownPerson
	ownSlack
)

// calling returns the files of the channel call.
func calling(c *events.Contribution) (files []string) {
	for _, r := range c.AllRecipients() {
		if channel, _ := events.ChannelOf(r.Address); channel == phone.Channel {
			files = append(files, confdir.AlertDir+"/"+r.Address)
		}
	}
	return files
}

// WithPrograms returns the nodes with what follows from the programs in this node's folders. A team's own channel is on every node, so older
// nodes lack nothing for its recipients.
func WithPrograms(nodes []Node, dirs []string) []Node {
	var own programs
	for name, p := range map[string]programs{callProgram: ownCall, "notify_" + events.PersonChannel: ownPerson, "notify_slack": ownSlack} {
		if slices.ContainsFunc(dirs, func(dir string) bool { return child.Executable(filepath.Join(dir, name)) == nil }) {
			own |= p
		}
	}
	nodes = slices.Clone(nodes)
	for i := range nodes {
		nodes[i].own = own
	}
	return nodes
}

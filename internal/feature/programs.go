package feature

import (
	"path/filepath"
	"slices"

	"github.com/dmonitor/dmonitor/internal/phone"
	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/proc/child"
)

// callProgram is a team's own channel with the name call.
const callProgram = "notify_" + phone.Channel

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
	own := slices.ContainsFunc(dirs, func(dir string) bool { return child.Executable(filepath.Join(dir, callProgram)) == nil })
	nodes = slices.Clone(nodes)
	for i := range nodes {
		nodes[i].ownCall = own
	}
	return nodes
}

package main

import (
	"context"
	"net/url"
	"os"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// askForPage asks the nodes at which address people open the page, because a command lacks the variables of the service. The answer of
// the node that the command is connected to counts, or else one that other machines can use. It is empty if no node says it.
func (a *app) askForPage(e proc.Env) (page string) {
	if isStopped(&e) {
		return ""
	}
	b, _, err := a.connect()
	if err != nil {
		return ""
	}
	defer closeBus(b)
	ctx, stop := context.WithTimeout(a.ctx, askTimeout)
	defer stop()
	all, _ := b.AskHealth(ctx) // Without answers, the files count.
	for _, h := range all {
		u, err := url.Parse(h.Page)
		switch {
		case err != nil || h.Page == "":
		case h.Node == b.Conn().ConnectedServerName():
			return h.Page
		case page == "" && u.Scheme == "https":
			page = h.Page
		}
	}
	return page
}

// withPageInFiles returns the settings with the addresses in cluster.yaml, unless a variable wins. It is for a command that no node
// answers: the file counts that this node read last, or a newer one in its folder.
func withPageInFiles(e proc.Env) proc.Env {
	all, _ := bus.RememberedIn(e.Data)                // none before the first start
	own, _ := confdir.ReadCluster(os.DirFS(e.Config)) // validate reports its problems
	return e.WithCluster(events.Merge(append(all, events.Contribution{Node: e.Node, Cluster: own.Cluster})).Cluster)
}

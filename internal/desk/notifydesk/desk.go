// Package notifydesk adds and removes recipients, and stores the address that notifications link to. It changes files in the configuration
// folder of one node, which publishes them like any other edit.
//
// The audit has its entry before a file changes, so a change needs a majority. A node that is stopped records the file when it starts. No
// entry, error or name of a recipient contains a URL or a setting.
package notifydesk

import (
	"context"
	"os"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	publishWait = 15 * time.Second // for the node to notice a file
	lookEvery   = 100 * time.Millisecond
)

// Desk changes the folder of one node.
type Desk struct {
	Bus     *bus.Bus // nil: the node is stopped
	Node    string
	Config  string
	Ring    *key.Ring     // nil: there is no cluster key
	Service *confdir.User // who must be able to read the files; nil: the user of this process
	Now     func() time.Time
}

// May returns a refusal unless a person may use the desk. A new recipient hears about all hosts.
func May(who access.Person) error { return who.May(access.Admin, access.Everything) }

// sources returns what the cluster has published.
func (d Desk) sources(ctx context.Context) ([]events.Contribution, error) {
	if d.Bus == nil {
		return nil, nil
	}
	return desk.Sources(ctx, d.Bus)
}

func (d Desk) audit(ctx context.Context, who access.Person, kind store.AuditKind, action, file string) error {
	if d.Bus == nil {
		return nil
	}
	return desk.AuditFile(ctx, d.Bus, store.AuditEntry{Time: d.Now(), Kind: kind, By: who.Name, Action: action, Target: file, Node: d.Node})
}

// await waits until the cluster's configuration has a change, and reports whether it does.
func (d Desk) await(ctx context.Context, changed func(events.Catalog) bool) bool {
	if d.Bus == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, publishWait)
	defer cancel()
	for {
		if all, err := d.sources(ctx); err == nil && changed(events.Merge(all)) {
			return true
		}
		if !sleep.For(ctx, lookEvery) {
			return false
		}
	}
}

func called(name string) func(events.Recipient) bool {
	return func(r events.Recipient) bool { return events.SameRecipient(r.Address, name) }
}

func has(all []events.Recipient, name string) bool { return slices.ContainsFunc(all, called(name)) }

func exists(file string) bool {
	_, err := os.Lstat(file)
	return err == nil
}

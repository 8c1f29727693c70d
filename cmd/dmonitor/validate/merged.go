package validate

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk/apply"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/change"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/nodes"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// mergedFolder is a folder among the other sources. It takes the place of what one node has contributed.
type mergedFolder struct {
	own    events.Contribution // what the node has contributed
	others []events.Contribution
	live   bool      // they are from the bus, not from the copy on this node's disk
	ring   *key.Ring // nil: secrets can't be compared

	now, next events.Catalog      // in force, and with the folder
	proposed  events.Contribution // the folder, as the node would publish it
}

// mergeFolder merges a folder with the other sources: in the cluster, or as this node read them last. Installed is the folder in use.
func mergeFolder(ask Ask, e proc.Env, s confdir.Snapshot, installed string) (*mergedFolder, error) {
	for _, g := range s.Groups {
		if !g.Known { // Its hosts would seem to be removed.
			return nil, fmt.Errorf("the hosts of group %s are not known without its program", g.Name)
		}
	}
	all, node, err := contributionsNow(ask, &e)
	m := &mergedFolder{live: err == nil}
	if err != nil && e.BusURL == "" {
		copied, copyErr := bus.RememberedIn(e.Data)
		if copyErr != nil || copied == nil {
			return nil, err
		}
		all, node = copied, e.Node
	} else if err != nil {
		return nil, err
	}
	e.Config = installed
	m.ring, _ = e.LoadKey() // checkKey reports what is wrong with it.
	m.own, m.now = events.Contribution{Node: node}, events.Merge(all)
	for _, c := range all {
		if c.Node == node {
			m.own = c
		} else {
			m.others = append(m.others, c)
		}
	}
	if m.proposed, err = m.compile(s); err != nil {
		return nil, err
	}
	m.next = m.with(m.proposed)
	return m, nil
}

// compile returns what the node would publish for a folder.
func (m *mergedFolder) compile(s confdir.Snapshot) (events.Contribution, error) {
	folder := source.Folder{Name: m.own.Node, Source: m.own.Source, Snapshot: s, Stored: &m.own}
	return source.Compile(folder, source.SpellingIn(m.now), source.Secrets{Node: m.own.Node, Key: func() *key.Ring { return m.ring }}, time.Now())
}

// with returns the merged configuration after the node has published a contribution.
func (m *mergedFolder) with(c events.Contribution) events.Catalog {
	return events.Merge(append(slices.Clone(m.others), c))
}

// stillMissing returns the problems of confdir.MissingRecipients whose file no other source has.
func (m *mergedFolder) stillMissing(missing confdir.Problems) confdir.Problems {
	if m == nil {
		return missing
	}
	recipients, rotas := change.Files(m.next, change.Recipient), change.Files(m.next, change.Rota)
	return slices.DeleteFunc(missing, func(p confdir.Problem) bool {
		if person, ok := strings.CutPrefix(p.Needs, confdir.PeopleDir+"/"); ok {
			_, hasSteps := m.next.PersonOf(events.PersonRecipient(person))
			return hasSteps
		}
		file := strings.ToLower(p.Needs)
		return recipients[file].Path != "" || rotas[file].Path != ""
	})
}

// onNodes is apply.OnNodes if the cluster runs. It asks for the nodes only if their answer can matter.
func (m *mergedFolder) onNodes(ask Ask, refused confdir.Problems, folder *events.Cluster) confdir.Problems {
	matters := len(refused) > 0 || folder != nil && len(folder.CheckFrom) > 0
	if m == nil || !m.live || !matters {
		return refused
	}
	var all []nodes.Node
	_ = ask(func(ctx context.Context, b *bus.Bus) (err error) { // Without an answer, the folder is judged alone.
		all, err = nodes.List(ctx, b)
		return err
	})
	return apply.OnNodes(refused, folder, m.next, all)
}

// knownNodes returns the nodes and remote probers that are up, or whose absence is a problem. It listens for a moment.
func knownNodes(ask Ask) (names []string) {
	_ = ask(func(ctx context.Context, b *bus.Bus) error { // Without answers, nodes.txt has to do.
		present, _ := view.ListenForNodes(ctx, b)
		for _, p := range present {
			names = append(names, p.Node)
		}
		troubles, err := b.LastTroubles(ctx)
		for about, last := range troubles {
			if about.Kind == events.TroubleNode && !last.Retired {
				names = append(names, about.Node)
			}
		}
		return err
	})
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// contributions reads the configuration of all nodes from the bus. There is the node that answers.
func contributions(ask Ask) (all []events.Contribution, there string, err error) {
	err = ask(func(ctx context.Context, b *bus.Bus) (err error) {
		all, err = b.Contributions(ctx)
		there = b.Conn().ConnectedServerName()
		return err
	})
	return all, there, err
}

// contributionsNow returns the configuration of all nodes, and finds out which of them gets the folder.
func contributionsNow(ask Ask, e *proc.Env) (all []events.Contribution, node string, err error) {
	all, there, err := contributions(ask)
	if err != nil {
		return nil, "", err
	}
	has := func(node string) bool {
		return slices.ContainsFunc(all, func(c events.Contribution) bool { return c.Node == node })
	}
	switch {
	case has(e.Node):
		return all, e.Node, nil
	case e.BusURL != "":
		return nil, "", fmt.Errorf("no node is called %s; set DMONITOR_NODE to the one that gets this folder", e.Node)
	case has(there): // The service has a name that this command's environment lacks.
		return all, there, nil
	default:
		return all, e.Node, nil
	}
}

package source

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/store/files"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Entry is a source that is in force, or whose files are still stored.
type Entry struct {
	Name      string
	Published *events.Contribution // nil: it was dropped
	History   store.History
}

// Inventory is all sources, sorted by name.
type Inventory []Entry

// ReadInventory returns the sources from any copy of the logs. It needs no majority, and no cluster key.
func ReadInventory(ctx context.Context, b *bus.Bus) (Inventory, error) {
	published, err := b.Contributions(ctx)
	if err != nil {
		return nil, err
	}
	histories, err := store.NewVersions(b).AtHand(ctx)
	return InventoryOf(published, histories), err
}

// InventoryOf pairs what is published with the stored files.
func InventoryOf(published []events.Contribution, histories []store.History) (all Inventory) {
	for i := range published {
		if c := &published[i]; c.Node == events.RevokedName && len(c.Revoked) == 0 { // It has only the known nodes.
			continue
		}
		name := published[i].Name()
		all = append(all, Entry{Name: name, Published: &published[i], History: store.History{Source: name}})
	}
	for _, h := range histories {
		if i := slices.IndexFunc(all, func(e Entry) bool { return e.Name == h.Source }); i >= 0 {
			all[i].History = h.Settled(all[i].Published.Source)
		} else if h = h.Settled(events.Source{}); len(h.Versions) > 0 {
			all = append(all, Entry{Name: h.Source, History: h})
		}
	}
	slices.SortFunc(all, func(a, b Entry) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// Find returns the source with a name.
func (all Inventory) Find(name string) (Entry, error) {
	var names []string
	for _, e := range all {
		if e.Name == name {
			return e, nil
		}
		names = append(names, e.Name)
	}
	return Entry{}, fmt.Errorf("there is no source %q; the sources are: %s", events.Excerpt(name), cmp.Or(strings.Join(names, ", "), "none"))
}

// Published returns the contributions in force, without those of some sources.
func (all Inventory) Published(without ...string) (published []events.Contribution) {
	for _, e := range all {
		if e.Published != nil && !slices.Contains(without, e.Name) {
			published = append(published, *e.Published)
		}
	}
	return published
}

// WhyNoFiles returns why the cluster has no files of a source; empty if it has some.
func (e Entry) WhyNoFiles() string {
	if len(e.History.Versions) > 0 || e.Published == nil {
		return ""
	}
	switch s := e.Published.About(); {
	case s.Kind == events.SourcePage && len(e.Published.Checks)+len(e.Published.Paused) == 0:
		return "it has only swaps and absences; dmonitor oncall lists them"
	case s.Kind == events.SourcePage:
		return "these checks were made on the page or by the API; dmonitor export writes them as files"
	case s.Kind == events.SourceRevoked:
		return "it has only the revocations of dropped sources, which stay in force"
	case s.Folder == "" && s.Version == 0:
		return "dmonitor 0.3 or older published it, and stored only what the files mean"
	case s.Kind == events.SourceNode:
		return "its node hasn't stored them yet"
	default:
		return "its node was lost before it had stored them"
	}
}

// Row is a source, as "dmonitor config list" and the page show it.
type Row struct {
	Name       string            `json:"name"`
	Kind       events.SourceKind `json:"kind"` // empty: it was dropped
	Checks     int               `json:"checks"`
	Recipients int               `json:"recipients"`
	Files      int               `json:"files"`   // that are stored
	Version    int               `json:"version"` // the newest; 0: none
	Changed    time.Time         `json:"changed"`
	By         string            `json:"by,omitempty"`       // who has applied it
	Node       string            `json:"node,omitempty"`     // or the node that had the files
	Change     string            `json:"change,omitempty"`   // what the last change was
	NoFiles    string            `json:"no_files,omitempty"` // why no files are stored

	ClusterFile bool `json:"cluster_file,omitempty"` // its cluster.yaml is the one in force
	Heartbeat   bool `json:"heartbeat,omitempty"`    // and has heartbeat_url

	BeatSecret bool `json:"beat_secret"`     // it has secrets.d/ping
	Agree      int  `json:"agree,omitempty"` // the highest of its checks
}

// Rows returns the sources for people.
func (all Inventory) Rows() []Row {
	rows := []Row{}
	cluster := all.cluster()
	for _, e := range all {
		v := e.History.Newest()
		r := Row{Name: e.Name, Files: v.Files, Version: v.Number, Changed: v.Time, By: v.By, Node: v.Node, Change: Summary(v), NoFiles: e.WhyNoFiles()}
		if c := e.Published; c != nil {
			r.Kind, r.Checks, r.Recipients = c.About().Kind, len(c.Checks), len(c.AllRecipients())
			if v.Number == 0 {
				r.Changed = c.Time
			}
			if v.Number == 0 && c.OfNode() {
				r.Node = c.Node
			}
			r.BeatSecret = slices.ContainsFunc(c.Secrets, func(s events.Secret) bool { return s.Name == events.BeatSecret })
			for i := range c.Checks {
				r.Agree = max(r.Agree, c.Checks[i].Agree)
			}
			r.ClusterFile = cluster != nil && cluster.HasSettings() && cluster.From == e.Name
			r.Heartbeat = r.ClusterFile && cluster.Heartbeat != ""
		}
		rows = append(rows, r)
	}
	return rows
}

// cluster returns the cluster.yaml in force; nil if there is none. It merges nothing else, because the checks may be many.
func (all Inventory) cluster() *events.Cluster {
	var only []events.Contribution
	for _, c := range all.Published() {
		only = append(only, events.Contribution{Node: c.Node, Source: c.Source, Cluster: c.Cluster, Time: c.Time})
	}
	return events.Merge(only).Cluster
}

// Dropped reports whether the source is no longer in force.
func (r Row) Dropped() bool { return r.Kind == "" }

// What returns the kind of the source for people.
func (r Row) What() string {
	return cmp.Or(map[events.SourceKind]string{
		"": "dropped", events.SourceNode: "a node's folder", events.SourceOld: "what a node lost", events.SourceApplied: "applied",
		events.SourcePage: "the page and the API", events.SourceRevoked: "revocations",
	}[r.Kind], string(r.Kind))
}

// Who returns who made the last change, for people.
func (r Row) Who() string { return Who(store.Version{By: r.By, Node: r.Node}) }

// Who returns who made a version, for people.
func Who(v store.Version) string {
	if v.By == "" && v.Node != "" {
		return "on " + v.Node
	}
	return cmp.Or(v.By, "-")
}

// Summary returns what a version changed in one line, such as "changed oncall.d/ops" or "3 added, 1 removed".
func Summary(v store.Version) string {
	var parts []string
	for _, action := range []files.Action{files.Added, files.Changed, files.Removed, files.Touched} {
		if n := v.Counts[action]; n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, action.Text()))
		}
	}
	if len(v.Changes) == 1 {
		return v.Changes[0].String()
	}
	return strings.Join(parts, ", ")
}

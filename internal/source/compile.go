package source

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ErrNotPublishable means that a retry is useless.
var ErrNotPublishable = errors.New("no node could read it")

// Folder is the content of a configuration folder, and what the bus knows about it.
type Folder struct {
	Name     string // of the node, or of the applied source
	Source   events.Source
	Snapshot confdir.Snapshot
	Problems confdir.Problems     // the files that they cover keep their content from Before
	Before   confdir.Snapshot     // what was in force; empty for an applied folder
	Stored   *events.Contribution // what the bus has under Name; nil: nothing
	Accepted func(string) bool    // reports whether somebody has accepted the list of a group; nil: nobody has
}

// Compile returns the contribution that the bus should have for a folder, as a reader gets it.
func Compile(f Folder, names Spelling, secrets Secrets, now time.Time) (events.Contribution, error) {
	if f.Accepted == nil {
		f.Accepted = func(string) bool { return false }
	}
	fresh := names.snapshot(f.Snapshot)
	fresh.Groups = confdir.HoldLists(f.Before.Groups, fresh.Groups, f.Accepted, now)
	s := confdir.Keep(f.Before, fresh, names.problems(f.Problems)).ExpandParents()
	recipients, err := secrets.seal(s.Recipients, s.Settings)
	if err != nil {
		return events.Contribution{}, err
	}
	sealed, err := secrets.sealFiles(s.Secrets, s.Values)
	if err != nil {
		return events.Contribution{}, err
	}
	next := events.Contribution{
		Node: f.Name, Source: f.Source, Checks: s.Checks, Hosts: s.Hosts, Off: s.Off, Lists: s.Lists(), Pages: s.Pages,
		Recipients: recipients, Rotas: s.Rotas, Revoked: s.Revoked, Secrets: sealed, Logins: s.Logins, Cluster: s.Cluster, Inbound: s.Inbound, Time: now,
	}
	if f.Stored != nil {
		next.PageChannels = f.Stored.PageChannels
	}
	if err := next.Normalize(); err != nil {
		return next, fmt.Errorf("%w: %w", ErrNotPublishable, err)
	}
	SortByHost(&next)
	correctDates(&next, f.Stored, now)
	if (events.Contribution{Checks: next.Checks}).SameEntries(events.Contribution{Checks: f.Snapshot.Checks}) {
		next.Checks = f.Snapshot.Checks // One list of a hundred thousand checks takes 30 MB.
	}
	return next, nil
}

// SortByHost sorts the checks and hosts of a contribution. The bus returns a large one in another order.
func SortByHost(c *events.Contribution) {
	check := func(a, b events.Definition) int { return a.Check.Compare(b.Check) }
	host := func(a, b events.HostFile) int { return strings.Compare(a.Host, b.Host) }
	off := func(a, b events.OffCheck) int { return a.Check.Compare(b.Check) }
	if !slices.IsSortedFunc(c.Checks, check) {
		c.Checks = slices.SortedStableFunc(slices.Values(c.Checks), check)
	}
	if !slices.IsSortedFunc(c.Hosts, host) {
		c.Hosts = slices.SortedStableFunc(slices.Values(c.Hosts), host)
	}
	if !slices.IsSortedFunc(c.Off, off) {
		c.Off = slices.SortedStableFunc(slices.Values(c.Off), off)
	}
}

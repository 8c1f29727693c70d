package validate

import (
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/change"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Changes says what a folder would change, compared with the configuration in force.
type Changes struct {
	change.Changes
	Source string             `json:"compared_with"`   // what was compared: "the configuration in force", or a copy of it
	Waits  []events.GroupList `json:"waits,omitempty"` // lists that lack so many hosts that these stay in force for an hour

	InForce bool `json:"-"` // Source is the configuration in force, and no copy

	Copied *change.Changes `json:"if_copied,omitempty"` // what changes if the files are copied into the folder in use; null: this is that folder

	As        string            `json:"as"`        // the source that the folder is
	Conflicts []change.Conflict `json:"conflicts"` // with the folder in force
}

// changes compares the folder with the configuration in force. If it is another folder than the one in use, its files may also be
// copied into that.
func (m *mergedFolder) changes(s confdir.Snapshot, another bool) (*Changes, error) {
	now := time.Now()
	s = source.Spelled(s, m.now)
	v := &Changes{
		Changes: change.Between(m.now, m.next, now), Source: "the configuration in force", Waits: waitingLists(m.own, s, now),
		As: m.own.Name(), Conflicts: change.Conflicts(m.next), InForce: m.live,
	}
	if !m.live {
		v.Source = "the configuration that this node read last"
	}
	if another {
		both, err := m.compile(confdir.Stored(m.own).With(s))
		if err != nil {
			return nil, err
		}
		copied := change.Between(m.now, m.with(both), now)
		v.Copied = &copied
	}
	return v, nil
}

// waitingLists returns the lists of hosts that would wait if this folder took the place of what a node has contributed.
func waitingLists(own events.Contribution, s confdir.Snapshot, now time.Time) (waits []events.GroupList) {
	var old []confdir.Group
	for _, l := range own.Lists {
		g := confdir.Group{Name: l.Group, Waits: l.Waits}
		for _, h := range own.Hosts {
			if slices.Contains(h.Groups, l.Group) {
				g.Hosts = append(g.Hosts, h.Host)
			}
		}
		old = append(old, g)
	}
	s.Groups = confdir.HoldLists(old, s.Groups, func(string) bool { return false }, now)
	for _, l := range s.Lists() {
		if l.Waits != nil {
			waits = append(waits, l)
		}
	}
	return waits
}

// nextTurns is how many turns of each rota a report has.
const nextTurns = 4

// Rota is the next turns of a rota.
type Rota struct {
	view.Rota
	From string `json:"from,omitempty"` // the source whose turns these are, if the folder's own copy doesn't count
}

// rotasOf returns the next turns of a folder's rotas. Where the copy of another source wins, they are those of that copy.
func rotasOf(s confdir.Snapshot, m *mergedFolder) []Rota {
	all, changes := []Rota{}, s.Catalog("")
	if m != nil {
		changes = m.next
	}
	for _, r := range s.Rotas {
		from := ""
		if m != nil {
			used := m.next.Rotas[strings.ToLower(r.Name)]
			if slices.Contains(m.next.FileConflicts, events.FileConflict{File: confdir.OnCallDir + "/" + used.Name, Used: used.From, Other: m.own.Name()}) {
				r, from = used, used.From
			}
		}
		r.Ties = changes.Rotas[strings.ToLower(r.Name)].Ties
		all = append(all, Rota{view.Rotas([]events.Rota{r.With(changes.Swaps, changes.Absences)}, time.Now(), nextTurns)[0], from})
	}
	return all
}

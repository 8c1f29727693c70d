// Package edits decides who is notified when an edit of the files changes who is on call. It is pure.
//
// The cluster keeps one Record, with the Files of which people know. When other files have stood for a minute, the two are compared, both
// with today's swaps and stored absences. So neither a swap nor the passing of time is ever taken for an edit.
package edits

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Files is what the configuration files say about who is on call. A comment, a file's date and its source aren't part of it.
type Files struct {
	Rotas  map[string]events.Rota `json:"rotas,omitempty"`  // by name in lower case; only those that something uses
	Peers  map[string][]string    `json:"peers,omitempty"`  // see Catalog.Peers
	People []events.Person        `json:"people,omitempty"` // those with steps or absences, sorted by name
}

// FilesOf returns the files of a configuration.
func FilesOf(c *events.Catalog) Files {
	f := Files{Rotas: map[string]events.Rota{}, Peers: c.Peers()}
	for _, name := range oncall.UsedRotas(c) {
		r := c.Rotas[name]
		lines := slices.Clone(r.Turns)
		for i := range lines {
			lines[i].Because, lines[i].Line, lines[i].Window.Because = "", 0, ""
		}
		f.Rotas[name] = events.Rota{Name: r.Name, Zone: r.Zone, Turns: lines}
	}
	for _, p := range c.Logins.People {
		person := events.Person{Name: p.Name, Zone: p.Zone, Away: p.Away}
		for _, s := range p.Steps {
			person.Steps = append(person.Steps, events.PersonStep{To: s.To})
		}
		if len(p.Steps)+len(p.Away) > 0 {
			f.People = append(f.People, person)
		}
	}
	return f
}

// Same reports whether two sets of files say the same.
func (f Files) Same(other Files) bool { return sameJSON(f, other) }

// sameJSON compares values as they are stored, and so times by their meaning.
func sameJSON[T Files | []events.Turn](one, other T) bool {
	a, _ := json.Marshal(one) // Both types can always be written.
	b, _ := json.Marshal(other)
	return string(a) == string(b)
}

// in returns a configuration as it would be with these files.
func (f Files) in(c events.Catalog) *events.Catalog {
	stored := slices.DeleteFunc(slices.Clone(c.Absences), func(a events.Absence) bool { return a.ID == "" })
	peers := map[string][]string{} // not nil, which would mean those of today's files
	maps.Copy(peers, f.Peers)
	c.Rotas, c.Logins.People = f.Rotas, f.People
	c = c.WithDuties(c.Swaps, stored, peers)
	return &c
}

// WithBrought adds the rotas and the people of a configuration that a node has brought along when it started: those that the files lack,
// and that were written on that node before. That is only for a node that is new to the record: see Record.Nodes.
func (f Files) WithBrought(c *events.Catalog, node string, started time.Time) Files {
	today := FilesOf(c)
	next := Files{Rotas: map[string]events.Rota{}, Peers: map[string][]string{}, People: slices.Clone(f.People)}
	maps.Copy(next.Rotas, f.Rotas)
	maps.Copy(next.Peers, f.Peers)
	for name, r := range today.Rotas {
		_, known := f.Rotas[name]
		file, use := c.Rotas[name], c.Recipient(events.RotaChannel+"/"+name)
		fromNode := file.From == node || use.From == node
		if known || !fromNode || moment.Later(file.Edited, use.Edited).After(started) {
			continue
		}
		next.Rotas[name] = r
		for _, peer := range today.Peers[name] {
			next.Peers[name] = withName(next.Peers[name], peer)
			next.Peers[peer] = withName(next.Peers[peer], name)
		}
	}
	for _, p := range today.People {
		i, known := slices.BinarySearchFunc(next.People, p.Name, func(p events.Person, name string) int { return strings.Compare(p.Name, name) })
		file, _ := c.Logins.Person(p.Name)
		if !known && file.From == node && !file.Edited.After(started) {
			next.People = slices.Insert(next.People, i, p)
		}
	}
	return next
}

// withName returns a new sorted list that has a name once.
func withName(names []string, name string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(names, []string{name}))))
}

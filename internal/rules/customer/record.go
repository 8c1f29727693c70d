package customer

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/words"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// recordVersion is raised when a Record gets a field that an older release must not drop.
const recordVersion = 1

// mostPast limits the incidents that are over, and likewise the maintenance, so that a Record fits into a message.
const mostPast = 2000

// Record is all that a page has said in the last 90 days, as it is stored. People's texts are stored beside it, as Updates.
type Record struct {
	V           int                  `json:"v"`
	Created     time.Time            `json:"created"`
	New         bool                 `json:"new,omitempty"` // no older release has had the page
	Changed     time.Time            `json:"changed"`
	Components  []*tracked           `json:"components"`
	Incidents   []*story             `json:"incidents,omitempty"`
	Maintenance []*work              `json:"maintenance,omitempty"`
	Covers      []coverage           `json:"covers,omitempty"`
	Sets        [][]events.Check     `json:"sets,omitempty"`
	Recipients  map[string]time.Time `json:"recipients,omitempty"` // in lower case: since when each follows the page
	Subscribers time.Time            `json:"subscribers,omitzero"` // since when it has subscribe: mail; zero: it hasn't
	Monthly     monthly              `json:"monthly,omitzero"`     // zero: it hasn't report: monthly
	Forgotten   time.Time            `json:"forgotten,omitzero"`   // the last entry of the incidents that were dropped
	Wait        events.Millis        `json:"wait,omitempty"`       // maker.wait when it was written; old records lack it
}

// validate returns an error if this release can't use the record.
func (r *Record) validate() error {
	if r.V != recordVersion || slices.ContainsFunc(r.Covers, func(c coverage) bool { return c.Set < 0 || c.Set >= len(r.Sets) }) {
		return errors.New("it is damaged, or a newer dmonitor has written it")
	}
	return nil
}

// ErrUnreadable marks the error of Unreadable.
var ErrUnreadable = errors.New("can't read the record of a page")

// Unreadable returns an error that names the pages whose Record this release can't use. They say that they don't know their incidents.
func (f *Facts) Unreadable() (err error) {
	for _, p := range f.Catalog.Pages {
		if r := f.Records[p.Name]; r != nil && r.validate() != nil {
			err = errors.Join(err, fmt.Errorf("%w, %s: %w", ErrUnreadable, p.Name, r.validate()))
		}
	}
	return err
}

// Encode returns the record as JSON.
func (r *Record) Encode() []byte {
	data, _ := json.Marshal(r) // All of its fields can be encoded.
	return data
}

// withoutDays returns the record without its finished days, which are most of it. They are never changed, only replaced together with
// Counted. So copies share them, and a comparison needs none.
func (r *Record) withoutDays() *Record {
	rest := *r
	rest.Components = make([]*tracked, len(r.Components))
	for i, c := range r.Components {
		rest.Components[i] = new(*c)
		rest.Components[i].Days = nil
	}
	return &rest
}

// maker works on a copy of the Record of one page.
type maker struct {
	*Facts
	*Record
	page   *events.StatusPage
	words  words.Words
	now    time.Time // as it is stored
	first  bool      // the page had no Record, so its incidents must be those that format 3 has shown: one for each outage
	unread bool      // its Record isn't known

	checks  map[string][]events.Check // by the id of a component
	handed  map[*tracked]handover
	outages map[string][]Outage // the same
}

func (f *Facts) maker(page *events.StatusPage) *maker {
	m := &maker{Facts: f, page: page, words: WordsOf(page), now: stamp(f.Now), first: f.Records[page.Name] == nil, handed: map[*tracked]handover{}}
	m.Record = &Record{V: recordVersion, Created: m.now, New: m.first && slices.Contains(f.NewPages, page.Name)}
	m.unread = f.Unread || !m.first && f.Records[page.Name].validate() != nil
	if !m.first && !m.unread {
		stored := f.Records[page.Name]
		_ = json.Unmarshal(stored.withoutDays().Encode(), m.Record) // It decodes what it has encoded.
		for i, c := range stored.Components {
			m.Components[i].Days = c.Days
		}
		for i, c := range m.Covers {
			m.Covers[i].Checks = m.Sets[c.Set]
		}
	}
	m.allowForClocks()
	m.track()
	return m
}

// WordsOf returns the texts of a page.
func WordsOf(page *events.StatusPage) words.Words {
	return words.Words{Language: page.Language, Own: page.Words}
}

// Advance returns the Record of each page that has something to add, by the page's name.
func (f *Facts) Advance() map[string]*Record {
	changed := map[string]*Record{}
	for i := range f.Catalog.Pages {
		m := f.maker(&f.Catalog.Pages[i])
		if m.unread || f.impossible() {
			continue
		}
		m.advance()
		if m.first || !bytes.Equal(m.withoutDays().Encode(), f.Records[m.page.Name].withoutDays().Encode()) {
			m.Changed, changed[m.page.Name] = m.now, m.Record
		}
	}
	return changed
}

// Advanced returns the facts as they will be when all that Advance returns is stored.
func (f *Facts) Advanced() *Facts {
	next := *f
	next.Records = f.Advance()
	for name, r := range f.Records {
		next.Records[name] = cmp.Or(next.Records[name], r)
	}
	return &next
}

func (m *maker) advance() {
	m.follow()
	m.announce()
	m.tell()
	if !m.Unconfirmed {
		m.count()
		m.noteReport()
		m.forget()
	}
	m.shareSets()
}

// follow notes since when each recipient follows the page, and its subscribers. Nobody gets what was said before.
func (m *maker) follow() {
	since, all := m.now, map[string]time.Time{}
	if m.first { // Format 3 has sent what came after the last edit, and the queue remembers that.
		since = moment.Earlier(since, stamp(m.page.Edited))
	}
	for _, to := range m.page.Recipients {
		all[strings.ToLower(to)] = since
		if known, ok := m.Recipients[strings.ToLower(to)]; ok {
			all[strings.ToLower(to)] = known
		}
	}
	m.Recipients = all
	m.Subscribers = moment.Earlier(cmp.Or(m.Subscribers, m.now), m.now) // It is in the future if a clock was wrong.
	if m.page.Mail == nil {
		m.Subscribers = time.Time{}
	}
}

// forget drops what the page no longer shows.
func (m *maker) forget() {
	oldest := m.now.Add(-Days * day)
	m.Incidents = dropOld(m.Incidents, oldest, func(s *story) time.Time { return s.Ended }, func(s *story) {
		m.Forgotten = moment.Later(m.Forgotten, s.latest())
	})
	m.Record.Maintenance = dropOld(m.Record.Maintenance, oldest, (*work).ended, func(*work) {})
	m.Components = dropOld(m.Components, oldest, func(c *tracked) time.Time {
		if s, _ := m.openWith(c); s != nil {
			return time.Time{}
		}
		return c.Gone
	}, func(*tracked) {})
}

// dropOld drops what has ended before a time, and the first ones of more than mostPast. The zero time is the end of what goes on.
func dropOld[T any](all []T, oldest time.Time, end func(T) time.Time, dropped func(T)) []T {
	spare := len(all) - mostPast
	return slices.DeleteFunc(all, func(one T) bool {
		ended := end(one)
		drop := !ended.IsZero() && (spare > 0 || ended.Before(oldest))
		if drop {
			spare--
			dropped(one)
		}
		return drop
	})
}

// unused returns id if it isn't taken, or else another one that isn't.
func unused(id string, taken func(string) bool) string {
	for taken(id) {
		id = ID(id)
	}
	return id
}

// stamp returns a time as it is stored.
func stamp(t time.Time) time.Time { return t.UTC().Truncate(time.Millisecond) }

// NextChange returns how soon a page may change although nothing else happens; at most a given time.
func (f *Facts) NextChange(most time.Duration) time.Duration {
	at := func(t time.Time) {
		if t.After(f.Now) {
			most = min(most, t.Sub(f.Now))
		}
	}
	for i := range f.Catalog.Pages {
		m := f.maker(&f.Catalog.Pages[i])
		for _, c := range m.Components {
			for _, sp := range m.spans(c) {
				at(sp.shown)
				at(sp.until)
			}
		}
		for _, s := range m.Incidents {
			at(m.steady(s))
		}
		for _, w := range m.Record.Maintenance {
			at(w.Until)
		}
		for _, c := range m.Covers {
			at(c.From)
			at(c.Until)
		}
	}
	return max(most, time.Second) // In a storm, thousands are due within a moment.
}

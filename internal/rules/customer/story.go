package customer

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/words"
)

// story is an incident in a Record.
type story struct {
	ID        string    `json:"id"`
	ByHand    bool      `json:"by_hand,omitempty"` // a person opened it
	Held      bool      `json:"held,omitempty"`    // it stays open until a person resolves it
	Began     time.Time `json:"began"`
	Recovered time.Time `json:"recovered,omitzero"` // when its last outage ended
	Ended     time.Time `json:"ended,omitzero"`
	Ending    Ending    `json:"ending,omitempty"`
	Title     string    `json:"title"` // unless a person has given one
	Parts     []*part   `json:"parts,omitempty"`
	Entries   []told    `json:"entries"` // the oldest first

	lastOutage string // the one that has joined it last
}

// part is what an incident does to a component.
type part struct {
	named
	Measured  State     `json:"measured,omitempty"` // empty: none of its outages is in the incident
	Declared  State     `json:"declared,omitempty"`
	Lost      bool      `json:"lost,omitempty"`    // since its last outage appeared, one has gone without a recovery
	Outages   []string  `json:"outages,omitempty"` // the ids of the first ones that aren't over
	Stretches []stretch `json:"stretches,omitempty"`
}

// stretch is a time in which a component wasn't operational.
type stretch struct {
	From  time.Time `json:"from"`
	Until time.Time `json:"until,omitzero"`
	State State     `json:"state"`
}

func (s stretch) interval() interval { return interval{s.From, cmp.Or(s.Until, never)} }

// Limits of one part.
const (
	mostStretches = 200 // beyond it, the oldest two become one
	mostOutages   = 200
)

// told is an entry of an incident.
type told struct {
	ID      string    `json:"id"`
	Time    time.Time `json:"time"`
	Stage   Stage     `json:"status"`
	Ending  Ending    `json:"ending,omitempty"`
	Text    string    `json:"text,omitempty"`  // empty: the Update with this id has it
	Title   string    `json:"title"`           // story.Title at that time
	Heading string    `json:"heading"`         // its stage in the words of that time
	Quiet   bool      `json:"quiet,omitempty"` // nobody is mailed
	States  []State   `json:"states"`          // of the parts

	found []string // the labels that Text names; nil once the entry is stored
}

func (s *story) open() bool { return s.Ended.IsZero() }

func (s *story) down() bool {
	return slices.ContainsFunc(s.Parts, func(p *part) bool { return p.Measured.Down() })
}

// measured reports whether it has had an outage.
func (s *story) measured() bool {
	return slices.ContainsFunc(s.Parts, func(p *part) bool { return p.Measured != "" })
}

// latest returns the time of the last entry.
func (s *story) latest() time.Time {
	if len(s.Entries) == 0 {
		return time.Time{}
	}
	return s.Entries[len(s.Entries)-1].Time
}

func (s *story) part(id string) *part {
	if i := slices.IndexFunc(s.Parts, func(p *part) bool { return p.ID == id }); i >= 0 {
		return s.Parts[i]
	}
	return nil
}

// affect returns the part of a component, and adds it if it is new.
func (s *story) affect(c named, w words.Words) *part {
	if p := s.part(c.ID); p != nil {
		return p
	}
	s.Parts = append(s.Parts, &part{named: c})
	var labels []string
	for _, p := range s.Parts {
		labels = append(labels, p.Label)
	}
	s.Title = w.Say(words.TitleSome, "components", w.List(labels))
	if len(labels) > 3 {
		s.Title = w.Say(words.TitleMany, "number", strconv.Itoa(len(labels)))
	}
	return s.Parts[len(s.Parts)-1]
}

// say adds an entry, with the title and the states as they are now.
func (s *story) say(e told) {
	e.Title, e.States = s.Title, []State{}
	for _, p := range s.Parts {
		e.States = append(e.States, p.state())
	}
	at := len(s.Entries)
	for at > 0 && s.Entries[at-1].Time.After(e.Time) { // A person's update may arrive late.
		at--
	}
	s.Entries = slices.Insert(s.Entries, at, e)
}

// sayMeasured adds an entry of dmonitor's own. Its id follows from when the event happened.
func (s *story) sayMeasured(e told, happened time.Time) {
	e.ID = unused(ID(s.ID, string(e.Stage), strconv.FormatInt(happened.UnixMilli(), 10)), s.has)
	e.Time = moment.Later(e.Time, s.latest())
	s.say(e)
}

func (s *story) has(entry string) bool {
	return slices.ContainsFunc(s.Entries, func(e told) bool { return e.ID == entry })
}

// end ends the incident, and with it all that people have declared.
func (s *story) end(at time.Time, how Ending) {
	s.Ended, s.Ending, s.Held = moment.Later(at, s.Began), how, false
	for _, p := range s.Parts {
		p.Declared = ""
		if p.Measured.Down() {
			p.Measured, p.Outages = Operational, nil
		}
		p.settle(at)
	}
}

// has reports whether an outage is in the part, and isn't over there. The part may be nil.
func (p *part) has(outage string) bool { return p != nil && slices.Contains(p.Outages, outage) }

func (p *part) state() State { return worse(worse(Operational, p.Measured), p.Declared) }

// follow notes that an outage has appeared or ended.
func (p *part) follow(k mark) {
	switch known := slices.Contains(p.Outages, k.outage); {
	case k.step() < 0:
		p.Outages, p.Lost = slices.DeleteFunc(p.Outages, func(id string) bool { return id == k.outage }), p.Lost || k.lost
	case !known && len(p.Outages) < mostOutages:
		p.Outages, p.Lost = append(p.Outages, k.outage), false
	}
}

// settle notes that the part has had its present state since a time.
func (p *part) settle(at time.Time) {
	if n := len(p.Stretches); n > 0 {
		last := &p.Stretches[n-1]
		if last.Until.IsZero() && last.State == p.state() {
			return
		}
		at = moment.Later(at, cmp.Or(last.Until, last.From))
		last.Until = cmp.Or(last.Until, at)
	}
	if p.state().Down() {
		p.Stretches = append(p.Stretches, stretch{From: at, State: p.state()})
	}
	if all := p.Stretches; len(all) > mostStretches {
		all[1].From, all[1].State = all[0].From, worse(all[0].State, all[1].State)
		p.Stretches = all[1:]
	}
}

// incident returns an incident by its id; nil if there is none.
func (r *Record) incident(id string) *story {
	if i := slices.IndexFunc(r.Incidents, func(s *story) bool { return s.ID == id }); i >= 0 {
		return r.Incidents[i]
	}
	return nil
}

// openWith returns the open incident that an outage of a component belongs to, and the component's part in it; nil if there is none.
func (m *maker) openWith(c *tracked) (found *story, its *part) {
	best := 0
	for _, s := range m.Incidents {
		if !s.open() {
			continue
		}
		p, rank := s.part(c.ID), 1
		switch {
		case p == nil:
			continue
		case p.Measured.Down():
			return s, p
		case p.Measured != "" && !s.Held && !m.first: // It waits for the component to stay up.
			rank = 3
		case s.ByHand:
			rank = 2
		}
		if rank > best || rank == best && s.ByHand && s.ID < found.ID {
			found, its, best = s, p, rank
		}
	}
	return found, its
}

package alert

import (
	"cmp"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Count is a number of alerts: those that are open, and those that began in the last 24 hours.
type Count struct{ Open, Daily int }

func (c Count) below(limit Count) bool { return c.Open < limit.Open && c.Daily < limit.Daily }

// Limits say how many alerts a source may have. A source is a file in inbound.d, or all people together.
type Limits struct {
	Each Count
	All  Count // beyond this, each source has only Sure
	Sure Count
}

// DefaultLimits bound what 100 files can have in RECORDS: 15,000 open alerts, each with a record and a finding of 9 KiB, take 270 MiB of
// 1 GiB. A usual alert takes a tenth. Ended ones keep no text.
var DefaultLimits = Limits{Each: Count{2000, 5000}, All: Count{10_000, 20_000}, Sure: Count{50, 100}}

const (
	// people is the source of all alerts that people report. No file can have this name.
	people = "(people)"
	// overflowKey is the key of the alert that stands for those beyond a limit. Report.Validate refuses it.
	overflowKey = "\x00overflow"
	maxCounted  = 20_000 // alerts beyond a limit that are told apart
	// An overflow ends when its source has room again, and nothing was refused for calmAfter, or for allClear if all that was is resolved.
	calmAfter = time.Hour
	allClear  = 10 * time.Second
)

// source is what an arbiter knows about a file, or about people.
type source struct {
	pace
	name        string
	overflowID  string
	open, known int
	hours       [24]struct{ hour, began int64 }
	queue       []*entry        // whose jobs are due
	beyond      map[string]bool // the ids of alerts that were refused, and aren't resolved; nil: none was since the start
	missing     time.Time       // since when the configuration lacks the file
}

func (s *source) count(now time.Time) Count {
	c := Count{Open: s.open}
	for _, h := range s.hours {
		if now.Unix()/3600-h.hour < int64(len(s.hours)) {
			c.Daily += int(h.began)
		}
	}
	return c
}

func (b *Book) source(sender string, manual bool) *source {
	if manual || sender == "" {
		sender = people
	}
	if b.sources[sender] == nil {
		s := &source{name: sender}
		s.overflowID, b.sources[sender] = new(s.overflow(Fire, "", time.Time{})).ID(), s
	}
	return b.sources[sender]
}

// count updates the numbers of an entry's source. began is when the alert began before its latest change.
func (b *Book) count(e *entry, began, now time.Time) {
	s := b.source(e.view.Sender, e.view.Manual)
	if e.owner != nil {
		e.owner.known--
	}
	e.owner = s
	s.known++
	if e.counted != nil {
		e.counted.open--
	}
	if e.counted = nil; e.open() && e.view.ID != s.overflowID {
		e.counted = s
		s.open++
	}
	if e.state.began.After(began) && now.Sub(e.state.began) < Memory {
		hour := now.Unix() / 3600
		h := &s.hours[hour%int64(len(s.hours))]
		if h.hour != hour {
			h.hour, h.began = hour, 0
		}
		h.began++
	}
}

func (b *Book) hasRoom(s *source, now time.Time) bool {
	own, all := s.count(now), Count{}
	if own.below(b.limits.Sure) || !own.below(b.limits.Each) {
		return own.below(b.limits.Each)
	}
	for _, other := range b.sources {
		c := other.count(now)
		all.Open, all.Daily = all.Open+c.Open, all.Daily+c.Daily
	}
	return all.below(b.limits.All)
}

// admit returns the report, or the overflow in its place if it would begin an alert beyond a limit. It returns false for one to ignore.
func (b *Book) admit(r Report, now time.Time) (Report, bool) {
	id, s := r.ID(), b.source(r.Sender, r.Alert.Manual || r.Action == Close)
	e := b.entries[id]
	if r.Action != Fire {
		if r.Action == Resolve {
			delete(s.beyond, id)
		}
		return r, e != nil || s.known < b.limits.Each.Open+b.limits.Each.Daily && len(b.entries) < b.limits.All.Open+b.limits.All.Daily ||
			s.known < b.limits.Sure.Daily
	}
	admitted := b.hasRoom(s, now)
	if !admitted && e != nil {
		j := *e.state
		changes := j.add(r.record().Marks[0]) && !j.began.Equal(e.state.began)
		admitted = !changes || e.open() && s.count(now).Daily < b.limits.Each.Daily // Another severity takes no more room.
	}
	if admitted {
		delete(s.beyond, id)
		return r, true
	}
	if b.refused++; s.beyond == nil {
		s.beyond = map[string]bool{}
	}
	if len(s.beyond) < maxCounted {
		s.beyond[id] = true
	}
	return b.overflow(s, &r), true
}

// overflow returns the alert that says how many more there are. r is the last of them.
func (b *Book) overflow(s *source, r *Report) Report {
	o := s.overflow(Fire, r.Node, r.Received)
	number := fmt.Sprintf("%d more alerts", len(s.beyond))
	switch len(s.beyond) {
	case 1:
		number = "1 more alert"
	case maxCounted:
		number = "At least " + number
	}
	o.Alert.Title, o.Alert.Recipients = number+" from "+o.Sender, r.Alert.Recipients
	o.Alert.Description = fmt.Sprintf("There are too many alerts from %s to show each one. The limits are %d open alerts and %d new ones in "+
		"24 hours, or fewer while other senders flood, too. Look for the others at the sender. The last one was on %s: %s",
		o.Sender, b.limits.Each.Open, b.limits.Each.Daily, r.Host, r.Alert.Title)
	return o
}

func (s *source) overflow(a Action, node string, at time.Time) Report {
	r := Report{Sender: s.name, Key: overflowKey, Action: a, Host: s.name, Name: "too many", Node: node, Received: at}
	if s.name == people {
		r.Sender, r.Host, r.Alert.Manual = "people", "people", true
	}
	if events.ValidateHost(r.Host) != nil {
		r.Host = "alerts"
	}
	return r
}

// tendSource lets more events pass, notes whether a source's file is missing, and ends its overflow when that is over.
func (b *Book) tendSource(s *source, now time.Time) {
	s.spent = max(s.spent-PerSecond, 0)
	if _, has := b.files[s.name]; has || b.files == nil || s.name == people {
		s.missing = time.Time{}
	} else {
		s.missing = cmp.Or(s.missing, now)
	}
	e := b.entries[s.overflowID]
	if e == nil || !e.state.on() {
		if s.beyond = nil; s.known == 0 && len(s.queue) == 0 {
			delete(b.sources, s.name)
		}
		return
	}
	calm := now.Sub(e.state.last.At)
	if (calm >= calmAfter || calm >= allClear && s.beyond != nil && len(s.beyond) == 0) && b.hasRoom(s, now) {
		end := s.overflow(Resolve, b.node, moment.Later(now.Truncate(Tick), e.view.Latest.Add(Tick)))
		e.view = e.view.merged(end.record())
		b.touch(e, true, now)
	}
}

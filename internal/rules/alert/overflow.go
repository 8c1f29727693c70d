package alert

import (
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// An overflow is the alert that stands for those beyond a limit. Its record decides when it notifies again: see judgement.replacedBy.

const (
	overflowKey = "\x00overflow" // begins its key; Report.Validate refuses that
	maxCounted  = 20_000         // alerts beyond a limit that are told apart
	// An overflow ends when its source has room again, and nothing was refused for calmAfter, or for allClear if nothing is left.
	calmAfter = time.Hour
	allClear  = 10 * time.Second
	// widenEvery is the least time after which an overflow begins anew for further recipients. Each causes that once.
	widenEvery = time.Minute
)

// beyond is what an arbiter has refused during an overflow.
type beyond struct {
	ids        map[string]bool // whether each still fires; one that flaps stays when it is resolved
	firing     int
	whole      bool     // there are no others: this arbiter saw the overflow begin, and could count all
	recipients []string // unless the file names them

	members map[string]map[string]bool // by group: those that still fire, so that the end of their group finds them
}

// surplus is the last firing of a batch that a source had no room for.
type surplus struct {
	*Report
	news bool // one of them was refused for the first time
}

// refuse counts a firing, and reports whether it is a new one.
func (b *Book) refuse(s *source, r *Report) (news bool) {
	b.refused++
	if s.beyond == nil {
		e := b.entries[s.overflowID]
		s.beyond = &beyond{ids: map[string]bool{}, members: map[string]map[string]bool{}, whole: e == nil || !e.state.on()}
	}
	o, id := s.beyond, r.ID()
	fires, known := o.ids[id]
	if !known && len(o.ids) >= maxCounted {
		o.whole = false
	} else if !fires {
		o.add(r)
	}
	file := b.catalog.Inbound[s.name]
	fileDecides := (len(file.Recipients) > 0 || file.NoRecipients) && len(file.Rules) == 0
	if !known && !fileDecides {
		always := b.catalog.Operators()
		if len(file.Recipients) > 0 || file.NoRecipients {
			always = file.Recipients
		}
		o.reach(slices.Concat(always, b.recipients(r)))
	}
	return !known
}

// add notes that an alert fires.
func (o *beyond) add(r *Report) {
	o.ids[r.ID()] = true
	o.firing++
	if r.Member == "" {
		return
	}
	group := r.Group()
	if o.members[group] == nil {
		o.members[group] = map[string]bool{}
	}
	o.members[group][r.Member] = true
}

// remove undoes add, but remembers the id.
func (o *beyond) remove(r *Report) {
	o.ids[r.ID()] = false
	o.firing--
	group := r.Group()
	delete(o.members[group], r.Member)
	if len(o.members[group]) == 0 {
		delete(o.members, group)
	}
}

// reach adds recipients.
func (o *beyond) reach(all []string) {
	for _, to := range all {
		if len(o.recipients) < events.MaxList && !slices.Contains(o.recipients, to) {
			o.recipients = append(o.recipients, to)
		}
	}
}

// recipients returns whom a firing would have reached.
func (b *Book) recipients(r *Report) (all []string) {
	if len(r.Alert.Recipients) > 0 {
		return r.Alert.Recipients
	}
	file := b.catalog.Inbound[r.Sender]
	if named, none := file.RecipientsFor(&r.Alert); (len(named) > 0 || none) && !r.Alert.Manual {
		return named
	}
	check := CheckOf(*r)
	for i := range b.catalog.Recipients {
		if to := &b.catalog.Recipients[i]; to.Wants(check) {
			all = append(all, to.Address)
		}
	}
	return all
}

// forget takes an alert out of its source's overflows, if a report that wasn't refused shows or resolves it.
func (b *Book) forget(name string, r *Report, now time.Time) {
	for _, warning := range []bool{false, true} {
		s := b.sources[lane{name, warning}]
		if s == nil || s.beyond == nil || r.Action != Fire && r.Action != Resolve {
			continue
		}
		id := r.ID()
		if s.beyond.ids[id] {
			s.beyond.remove(r)
		}
		if !b.flaps(b.entries[id], now) {
			delete(s.beyond.ids, id)
		}
	}
}

// overflow returns the firing of a lane's overflow, without its text and time.
func (l lane) overflow() Report {
	r := Report{Sender: l.name, Key: overflowKey + kind(l.warning), Action: Fire, Host: l.name, Name: "too many", Warning: l.warning}
	if l.name == people {
		r.Sender, r.Host, r.Alert.Manual = "people", "people", true
	}
	if events.ValidateHost(r.Host) != nil {
		r.Host = "alerts"
	}
	return r
}

// overflow returns the record that stands in the place of what a source has refused.
func (b *Book) overflow(s *source, r surplus) Record {
	o, l := s.overflow(), b.limits
	e := b.entries[s.overflowID]
	if e != nil && e.state.on() && e.view.Alert != nil { // This arbiter may have missed some of them, or have been restarted.
		s.beyond.reach(e.view.Alert.Recipients)
	}
	o.Node = r.Node
	o.Received = r.Received
	o.Alert.Recipients = slices.Clone(s.beyond.recipients)
	if e != nil && e.isAheadOf(o.Received) {
		o.Received = e.newest().Add(Tick)
	}
	o.Alert.Description = fmt.Sprintf("There are too many %ss from %s to show each one. Look for the others at the sender. The limits are %d "+
		"open ones and %d new ones in 24 hours, or fewer during a flood; the same one may begin %d times. The last one was on %s: %s",
		kind(s.warning), o.Sender, l.Each.Open, l.Each.Daily, l.Flaps, r.Host, r.Alert.Title)
	record := o.record()
	m := &record.Marks[0]
	m.More = max(s.beyond.firing, 1)
	m.News = r.news
	m.Reach = len(o.Alert.Recipients)
	return record
}

// Remarked adds a remark that the bus has. If it acknowledges an overflow, the next alert that is refused notifies again.
func (b *Book) Remarked(r *events.Remark, now time.Time) {
	e := b.entries[r.AlertID()]
	if e == nil || r.Kind != events.Acknowledged || e.view.ID != e.owner.overflowID {
		return
	}
	if o := e.slot(r.Check, false).outage; o != nil && o.Outage == r.Outage {
		m := Mark{Action: Acknowledge, At: moment.Later(r.Time, o.Time.Add(Tick)), Node: o.By} // All arbiters make the same.
		e.view = e.view.merged(Record{Marks: []Mark{m}, Acked: m.At})
		b.touch(e, true, now)
	}
}

// widen begins an open overflow anew if it has got further recipients. An outage keeps those with which it began.
func (b *Book) widen(e *entry, now time.Time) {
	first, m := e.state.first, e.state.last
	isDue := m.Reach > first.Reach && now.Sub(first.At).Abs() >= widenEvery
	if !isDue {
		return
	}
	m.Node = b.node
	m.At = moment.Later(now.UTC().Truncate(Tick), e.view.Latest.Add(Tick))
	m.News = false
	m.Widens = true
	e.view = e.view.merged(Record{Marks: []Mark{m}})
	b.touch(e, true, now)
}

// tendOverflow ends an open overflow when it is over. Its sender hasn't resolved it, so the reason says what became of the alerts.
func (b *Book) tendOverflow(s *source, e *entry, now time.Time) {
	o, wait := s.beyond, calmAfter
	m := Mark{Action: expire, Node: b.node, Said: e.state.last.At, At: moment.Later(now.UTC().Truncate(Tick), e.view.Latest.Add(Tick))}
	switch {
	case o == nil || !o.whole: // An arbiter that knows goes first.
		m.Reason, wait = "there is room again, but some may never have been shown; look for them at the sender", wait+lazy
	case o.firing > 0:
		m.Reason = fmt.Sprintf("there is room again, but %s never got through; look at the sender", events.Count(o.firing, kind(s.warning)))
	default:
		m.Reason = "each of them is resolved, or is shown now"
		if len(o.ids) == 0 {
			wait = allClear
		}
	}
	if now.Sub(moment.Earlier(e.state.last.At, e.lastHeard())) >= wait && b.hasRoom(s, now) {
		e.view = e.view.merged(Record{Marks: []Mark{m}})
		b.touch(e, true, now)
	}
}

package outbox

import (
	"cmp"
	"container/list"
	"maps"
	"slices"
	"time"
	"unique"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/batch"
)

// Notices that wait for the same thing are a group: for a mail server, for a recipient, for the other checks of a host, or for the end of a
// pause in a storm. One notice of a group is tried at a time. If its message is accepted, all others are due. So 100,000 notices that wait
// for a dead address cost one attempt now and then.

// portion is how many notices of a group this mailer has in its hands at most.
const portion = 400

type waitingRoom struct {
	groups  map[groupKey]*group
	blamed  map[string]*group    // the groups of mail addresses
	waiting int                  // rows in all groups
	lapses  map[string]lapse     // by recipient in lower case, or events.EverybodyByMail
	reached map[string]time.Time // when each recipient last got a message
	noRoute map[string]bool      // recipients that this node can't reach
	storms  map[groupKey]*batch.Storm
	others  bool // there are other nodes

	kept     map[groupKey]*kept
	keptRows int
}

func newWaitingRoom() waitingRoom {
	return waitingRoom{
		groups: map[groupKey]*group{}, blamed: map[string]*group{}, lapses: map[string]lapse{}, reached: map[string]time.Time{}, noRoute: map[string]bool{},
		storms: map[groupKey]*batch.Storm{}, kept: map[groupKey]*kept{},
	}
}

// groupKey is what notices wait for. A notice that waits only for a time, or is claimed, is a group by itself.
type groupKey struct {
	server, recipient, host, notice string
	storm                           bool
	sender                          string // of the storm's alerts; empty: it is one of checks
}

// isMerged reports whether the notices wait to share a message, and not because an attempt has failed.
func (k groupKey) isMerged() bool { return k.host != "" || k.storm }

type group struct {
	key     groupKey
	rows    list.List // the one that was tried longest ago first
	due     time.Time
	tried   time.Time // the last failed attempt
	by      string    // the mailer that stored the record which made it due; empty: nobody goes first
	since   time.Time // when its newest notice was first queued
	claimed time.Time // when one of a large storm's records was last claimed
	alarm   alarm
	hours   *dueDate // nil unless it is a bulletin that waits for its recipient's hours

	open bool   // an attempt has succeeded since the last failure
	free []*row // they are due because of that, or for their last attempt
	out  int    // rows in this mailer's hands
}

// dueDate is when a bulletin is due, and when it was made, both by its writer's wall clock.
type dueDate struct{ due, made time.Time }

// isClaim reports whether a record says that its notice is being sent. Mailers that don't know claims take it for one that isn't due.
func isClaim(w *events.Waiting) bool { return w.For == events.ForTime && !w.Tried.IsZero() }

// waitsAs reports whether this is the record that the row knows.
func (r *row) waitsAs(w *events.Waiting) bool {
	return r.state == waiting && r.round == roundOf(&w.Notice) && r.claimed == isClaim(w) && (!r.claimed || r.stamp == w.Tried.UnixMilli())
}

// wait puts a row into the group that its record names. No time from another clock makes it wait for longer than is possible.
func (s *State) wait(r *row, record *events.Waiting) {
	w := new(s.asWritten(*record))
	waited := w.Notice.Waited
	missed := waited.Round > 1 && (r.state != waiting || r.round < waited.Round-1) // A record before this one is unknown.
	s.leaveGroup(r)
	s.move(r, waiting)
	r.round, r.claimed, r.since, s.others = waited.Round, isClaim(w), waited.Since, s.others || w.By != s.Node
	r.stamp, r.late = record.Tried.UnixMilli(), false
	key, due, by := groupKey{notice: r.id}, w.Due, unique.Make(w.By).Value()
	var hours *dueDate
	switch {
	case r.claimed:
		due, by = s.now.Add(s.Timing.Claim), ""
		if g := s.groups[r.waits]; g != nil && !g.key.isMerged() && g.due.Before(due) { // The group waits for the result.
			s.plan(g, due, "")
		} else if g != nil && g.rows.Len() >= s.Limits.Busy {
			g.claimed = s.now
		}
	case w.Storm:
		key, due = s.waitInStorm(r, due, by)
	case w.Host != "":
		key, due = s.hostGroupOf(r, unique.Make(w.Host).Value()), moment.Sooner(due, s.now.Add(s.Timing.Host.Recover))
	case w.For == events.ForServer:
		key, due = groupKey{server: unique.Make(waited.Server).Value()}, moment.Sooner(due, s.now.Add(s.Timing.Longest))
	case w.For == events.ForRecipient:
		key, due = groupKey{recipient: r.key}, moment.Sooner(due, s.now.Add(s.Timing.Longest))
	case w.Notice.Bulletin == nil: // It waits for the mailer that has the end of its story.
		due, by = moment.Sooner(due, s.now.Add(s.Timing.First+skew)), ""
	default:
		by = ""
		hours = &dueDate{due: w.Due.Round(0), made: w.Notice.Created.Round(0)}
	}
	g := s.groupOf(key)
	first := g.rows.Len() == 0
	r.group, r.element, g.since = g, g.rows.PushBack(r), moment.Later(g.since, moment.Sooner(r.since, s.now))
	s.waiting++
	if !r.claimed {
		r.waits = key
	}
	if waited.Failure != "" {
		if missed && waited.Attempts > 1 && r.tried.IsZero() { // This may not be the first attempt.
			r.tried = waited.Since
		}
		r.tried = moment.Sooner(r.tried, here(cmp.Or(w.Tried, waited.Since), s.now))
		s.noteFile(r)
	}
	s.learnAge(r, waited)
	if w.For != events.ForTime { // The attempts of the others in its group count for it, too.
		r.age.atLeast(0, s.now)
	}
	tried := moment.Sooner(w.Tried, s.now)
	switch {
	case !w.Tried.IsZero() && !r.claimed:
		s.learnLapse(r)
		if first || !tried.Before(g.tried.Add(-skew)) {
			g.tried, g.open = tried, false
			s.plan(g, due, by)
		}
	case key.storm:
		s.set(&g.alarm, moment.Sooner(g.alarm.when(), due), func() { s.tryStorm(g) })
	case first || key.host != "" && (due.Before(g.due) || due.Equal(g.due) && by < g.by): // All mailers agree on who goes first.
		s.plan(g, due, by)
	}
	g.hours = hours
	if !r.claimed {
		s.planLastAttempt(g, r)
	}
}

func (s *State) planLastAttempt(g *group, r *row) {
	s.set(&r.expiry, s.lastAttemptAt(r), func() { g.free = append(g.free, r); s.drain(g) })
}

func (s *State) groupOf(key groupKey) *group {
	g := s.groups[key]
	if g == nil {
		g = &group{key: key}
		s.groups[key] = g
		if key.recipient != "" && !key.isMerged() && !isChannel(key.recipient) {
			s.blamed[key.recipient] = g
		}
	}
	return g
}

func (s *State) leaveGroup(r *row) {
	if g := r.group; g != nil {
		g.rows.Remove(r.element)
		r.group, r.element = nil, nil
		s.waiting--
		s.unset(&r.expiry)
		s.dropIfEmpty(g)
	}
}

func (s *State) dropIfEmpty(g *group) {
	if g.rows.Len() == 0 && g.out == 0 && s.groups[g.key] == g {
		s.unset(&g.alarm)
		delete(s.groups, g.key)
		if s.blamed[g.key.recipient] == g {
			delete(s.blamed, g.key.recipient)
		}
	}
}

// plan sets when a group is due. After a failure the other mailers go first, because they may have a server that works. Otherwise the
// mailer does that stored the record.
func (s *State) plan(g *group, due time.Time, by string) {
	g.due, g.by = moment.Rebased(due, s.now), by
	switch {
	case s.noRoute[g.key.recipient] && s.others:
		due = due.Add(s.Timing.TakeOver)
	case by == "":
	case g.tried.IsZero() && by != s.Node:
		due = due.Add(s.Timing.TakeOver)
	case !g.tried.IsZero() && by == s.Node && s.others:
		due = due.Add(s.Timing.retry())
	}
	s.set(&g.alarm, due, func() { s.try(g) })
}

// try takes one notice of a group that is due.
func (s *State) try(g *group) {
	g.hours = nil
	s.plan(g, s.now.Add(s.Timing.Claim), "")
	for e := g.rows.Front(); e != nil && s.stopped.IsZero(); e = e.Next() {
		if r, _ := e.Value.(*row); r.hand == nil {
			s.lead(r)
			return
		}
	}
}

// drain takes the notices of a group that are free, as far as there is room.
func (s *State) drain(g *group) {
	for len(g.free) > 0 && g.out < portion && s.stopped.IsZero() {
		r := g.free[0]
		g.free = g.free[1:]
		if r.group == g && r.hand == nil && (g.open || !s.now.Before(s.lastAttemptAt(r))) {
			s.lead(r)
		}
	}
}

// handedBack records that a row from a group has left this mailer's hands. If it wasn't tried, the group's next notice is.
func (s *State) handedBack(g *group, tried, answered bool) {
	g.out--
	switch {
	case g.key.storm: // It looks by itself.
	case !answered:
		g.open = false
		s.plan(g, s.now.Add(s.Timing.First), "")
	case !tried && g.out == 0 && g.key.notice == "" && g.by == "":
		s.plan(g, moment.Sooner(g.due, s.now.Add(s.Timing.First)), "")
	}
	s.drain(g)
	s.dropIfEmpty(g)
}

// accepted makes all notices due that wait for a recipient, or for the servers that its notices had waited for, because a message to it
// was accepted. Those about what lasts go first.
func (s *State) accepted(key string, servers []string) {
	keys := []groupKey{{recipient: key}}
	for _, server := range servers {
		keys = append(keys, groupKey{server: server})
	}
	for _, k := range keys {
		g := s.groups[k]
		if g == nil || g.open && len(g.free) > 0 {
			continue
		}
		g.open, g.free = true, nil
		var over []*row
		for e := g.rows.Front(); e != nil; e = e.Next() {
			if r, _ := e.Value.(*row); r.story.over() {
				over = append(over, r)
			} else {
				g.free = append(g.free, r)
			}
		}
		g.free = append(g.free, over...)
		s.drain(g)
	}
	if isChannel(key) {
		return
	}
	for _, other := range slices.Sorted(maps.Keys(s.blamed)) { // A server that refused everybody for a while may have blamed each recipient.
		if g := s.blamed[other]; other != key && !g.tried.IsZero() && g.due.After(g.tried.Add(s.Timing.Again)) && g.by != "" {
			s.plan(g, g.tried.Add(s.Timing.Again), "")
		}
	}
}

func (r Recovered) apply(s *State) {
	for _, k := range []groupKey{{server: s.Server}, {recipient: fold(r.Recipient)}} {
		if g := s.groups[k]; g != nil && g.by != "" && g.due.After(s.now) {
			s.plan(g, s.now, "")
		}
	}
}

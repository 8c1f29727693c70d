package outbox

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/quiet"
)

// A mailer makes the nodes run a check before it wakes somebody late, and the checks of a host's parents before it notifies of the host.

const (
	mostLooks    = 256         // checks that run for this mailer at the same time; with more, people are woken without
	mostParents  = 16          // of a host that are checked: one that is up is enough
	parentMargin = time.Second // the checks of parents end this long before quiet.ParentTimeout
)

// lookout knows who can run checks, and which are running.
type lookout struct {
	nodes    map[string]presence
	looks    map[uint64]*topic                // by the id of their RunCheck
	children map[events.Check]map[*topic]bool // the topics that depend on a parent's check
}

type presence struct {
	site string
	at   time.Time
}

func newLookout() lookout {
	return lookout{nodes: map[string]presence{}, looks: map[uint64]*topic{}, children: map[events.Check]map[*topic]bool{}}
}

// look is the latest run of a check that this mailer has asked for.
type look struct {
	call     uint64 // of the RunCheck that is under way
	asked    time.Time
	votes    *quiet.ParentCheck
	ups      int
	downs    int
	at       time.Time // when its result was known; zero: it isn't
	up       bool
	contrary time.Time // since when the check is up by such runs, although its outage is open
}

// rest forgets the result when nothing is owed any more. A silence may begin and end before anything is owed again.
func (l *look) rest() {
	if !l.up {
		l.at = time.Time{}
	}
}

func (p Present) apply(s *State) {
	s.told.Present(p.Node, p.Leaving, s.now)
	if p.Node != s.Node {
		s.heardOther = s.now
	}
	s.others = s.others || p.Node != s.Node
	_, known := s.nodes[p.Node]
	if p.Leaving {
		delete(s.nodes, p.Node)
	} else if known || len(s.nodes) < events.MaxVotes {
		s.nodes[p.Node] = presence{p.Site, s.now}
	}
}

// run makes the nodes run a check, unless they are running it.
func (s *State) run(t *topic, within time.Duration) {
	l := &t.look
	if l.call != 0 && l.at.IsZero() {
		return
	}
	def, configured := s.book.Definition(t.check)
	sites := map[string]string{}
	for node, p := range s.nodes {
		if s.now.Sub(p.at) < events.PresenceTimeout && def.LooksFrom(node) {
			sites[node] = p.site
		}
	}
	agree := def.Agree
	if len(sites) == 1 { // If the probers are away, that node may decide alone.
		agree = def.Needs(func(node string) bool { return sites[node] != "" })
	}
	*l = look{asked: s.now, votes: quiet.NewParentCheck(agree, sites), contrary: l.contrary}
	if len(sites) == 0 || !configured || len(s.looks) >= mostLooks {
		l.at = s.now
		return
	}
	l.call = s.call(RunCheck{Run: def.Run, Nodes: slices.Sorted(maps.Keys(sites)), Within: within}, func(r Result) {
		delete(s.looks, r.ID)
		if l.call == r.ID {
			l.call = 0
			s.looked(t)
		}
	})
	s.looks[l.call] = t
}

func (v Voted) apply(s *State) {
	t := s.looks[v.ID]
	if t == nil || t.look.call != v.ID || !t.look.at.IsZero() {
		return
	}
	l := &t.look
	l.votes.Result(v.Node, v.Vote)
	switch v.Vote {
	case events.Up:
		l.ups++
	case events.Down:
		l.downs++
	}
	if def, _ := s.book.Definition(t.check); l.votes.Up() || l.downs >= def.Agree {
		s.looked(t)
	}
}

func (s *State) looked(t *topic) {
	if l := &t.look; l.at.IsZero() {
		l.at, l.up = s.now, l.ups > 0 && (l.votes.Up() || l.downs == 0)
	}
	s.touch(t)
	s.wakeChildren(t.check)
}

// stillDown reports whether people may be woken: a run that began since a moment doesn't say that the check is up, or has taken too long.
// Otherwise it returns when to ask again. While the check is up, its outage is about to end; if it doesn't, the arbiters know better.
func (s *State) stillDown(t *topic, since time.Time) (down bool, again time.Time) {
	l := &t.look
	if until := s.started.Add(s.Timing.Present); s.now.Before(until) {
		return false, until
	}
	if l.asked.Before(since) {
		l.call = 0 // If that run is still under way, it is too old.
	}
	if l.asked.Before(since) || l.call == 0 && l.at.IsZero() || l.up && s.now.Sub(l.at) >= 2*s.Timing.Look {
		s.run(t, s.Timing.Look)
	}
	if until := l.asked.Add(s.Timing.Look); l.at.IsZero() && s.now.Before(until) {
		return false, until
	}
	if !l.up {
		l.contrary = time.Time{}
		return true, again
	}
	if x := t.last(); l.contrary.IsZero() || x != nil && l.contrary.Before(x.seen) {
		l.contrary = s.now
	}
	until := l.contrary.Add(s.checkedWithin(t.check) + quiet.ParentTimeout)
	return !s.now.Before(until), moment.Sooner(until, l.at.Add(2*s.Timing.Look))
}

// checkedWithin returns within what time a check surely runs by itself.
func (s *State) checkedWithin(c events.Check) time.Duration {
	def, _ := s.book.Definition(c)
	return def.Interval.Duration() + def.Timeout.Duration()
}

// checkParents checks the parents of a host that is down: parent and child often fail in the same second, and the child's outage may be
// committed first. That ends when one parent is known to be up, or the time is over. It returns when that is.
func (s *State) checkParents(t *topic, p parentsOf) time.Time {
	n := p.news
	until := n.heard.Add(quiet.ParentTimeout - parentMargin)
	n.looked = !s.now.Before(until)
	for _, c := range p.checks[:min(len(p.checks), mostParents)] {
		if n.looked {
			break
		}
		parent := s.topicOf(topicKey{check: c})
		l := &parent.look
		if l.votes == nil || l.call == 0 && l.asked.Before(n.heard) { // Hundreds of children may need the same parent checked.
			s.run(parent, quiet.ParentTimeout)
		}
		n.looked = l.votes.Up()
	}
	if n.looked {
		s.touch(t)
	}
	return until
}

// watchParents makes a topic be refreshed when one of its parents changes, while its check is down.
func (s *State) watchParents(t *topic) {
	x := t.last()
	if x == nil || !t.isCheck() {
		return
	}
	for _, c := range s.book.Parents(t.check) {
		if x.over() && len(t.news) == 0 {
			delete(s.children[c], t)
			if len(s.children[c]) == 0 {
				delete(s.children, c)
			}
			continue
		}
		if s.children[c] == nil {
			s.children[c] = map[*topic]bool{}
		}
		s.children[c][t] = true
	}
}

func (s *State) wakeChildren(parent events.Check) {
	if all := s.children[parent]; all != nil {
		delete(s.children, parent)
		s.touchAll(slices.Collect(maps.Keys(all)))
	}
}

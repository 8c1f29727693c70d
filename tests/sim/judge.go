package sim

import (
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// What the judge allows for. It takes no time from the mailer's code: a longer wait there must not widen what is accepted here.
const (
	unsure   = 2*maxSkew + time.Second // by how much two clocks and a message may shift a moment
	patience = 55 * time.Second        // how long a notification may take while nothing fails: parents, other checks of the host, clocks
	recovery = time.Minute             // how long after a fault claims, tasks and turns may still wait for their owner
	latest   = time.Minute             // after so long an escalation counts, even if nobody was tried
	sample   = 5 * time.Second

	byTurnWithin = 2 * time.Minute // how long a notification may take without a majority: the wait for the queue, and one claim that runs out

	forLeaders   = 12 * time.Second // how long a notice waits for leaders that are away
	forEarlier   = 30 * time.Second // and for an earlier one about the same check
	forParents   = 20 * time.Second // and for the results of its parents
	forTurns     = time.Minute      // and for the turns of other mailers
	forSilent    = 15 * time.Second // and for a turn whose server doesn't reply, from when that message began
	oneMessage   = time.Second      // escalations of outages that began so close together are merged
	closely      = 15 * time.Second // a reminder that follows a message so closely is left out
	readingLasts = 10 * time.Second // how long a turn goes by its attempt to read the log
	steadyAfter  = 30 * time.Minute // a check that hasn't changed for so long has stopped flapping
	unreached    = 2 * time.Minute  // after so long others are notified instead; the stories set that
)

// judge compares what recipients received with the truth: the logs, the configuration, and which faults happened when. It knows nothing
// of the mailers' state.
type judge struct {
	*World
	stories []*story // in the order of the logs; then those that never got there
	byID    map[string]*story
	topics  []string
	inbox   map[box][]*line // in the order of arrival
	covers  map[*host]spans // when something may have covered a check
	lapsed  map[*host]spans // when a node may have gone by a silence whose removal it had missed
	gaps    []gap
}

// box is what one recipient has received about one check, trouble or warning.
type box struct{ to, topic string }

// story is an outage, a trouble or a warning.
type story struct {
	span      // from the commit of its beginning to that of its end
	topic, id string
	host      *host     // of an outage
	place     int       // in the log; 0: it never got there
	since     time.Time // when it began, as its arbiters say
	dated     time.Time // the same for an outage, even if their clocks were wrong
	ended     time.Time // like since; of an end that couldn't be committed, if there is one
	loggedEnd time.Time // when the end that is in the log was decided
	removed   bool      // that end is the removal of its check
	decided   time.Time
	known     [2]time.Time // from when mailers could know of its beginning and its end, with or without the log
	answered  spans        // when it was acknowledged
}

func newJudge(w *World) *judge {
	j := &judge{World: w, byID: map[string]*story{}, inbox: map[box][]*line{}, covers: map[*host]spans{}, lapsed: map[*host]spans{}}
	for i, e := range w.bus.events {
		x, ends := j.add(e.message, e.at)
		if x.place == 0 {
			x.place, x.from = i+1, e.at
		}
		if ends {
			x.until, x.loggedEnd = e.at, x.ended
			x.removed = e.message.Outage != nil && e.message.Outage.Event == events.Removed
		}
	}
	for _, u := range w.log.announced {
		j.add(outbox.Event{Outage: u.message.Outage, Trouble: u.message.Trouble}, u.at)
	}
	for _, r := range w.bus.remarks {
		if k := r.message.Kind; k == events.Acknowledged || k == events.Unacknowledged {
			j.byID[r.message.Outage].answered.set(k == events.Acknowledged, r.at)
		}
	}
	j.sortPost()
	for _, h := range w.hosts {
		j.covers[h], j.lapsed[h] = j.coversOf(h), j.lapsedOf(h)
	}
	for _, x := range j.stories {
		for _, to := range everybody {
			j.judgeWait(x, to)
		}
	}
	return j
}

func (j *judge) add(e outbox.Event, at time.Time) (x *story, ends bool) {
	dated := e.Outage
	e = j.withTrueTimes(e)
	f := factOf(e)
	if x = j.byID[f.story]; x == nil {
		x = &story{span: span{never, never}, topic: f.topic, id: f.story, known: [2]time.Time{never, never}, decided: at}
		if e.Outage != nil {
			x.host, x.since, x.decided = j.hostOf(e.Outage.Check), e.Outage.Opened, e.Outage.Opened
			x.dated = dated.Opened
		} else {
			x.since = e.Trouble.Began
		}
		j.byID[x.id], j.stories = x, append(j.stories, x)
	}
	if e.Trouble != nil {
		x.decided = earlier(x.decided, at)
	}
	if x.known[0] = earlier(x.known[0], at); f.ends {
		if x.known[1], x.ended = earlier(x.known[1], at), at; e.Outage != nil {
			x.ended = e.Outage.Time
		}
	}
	return x, f.ends
}

func (j *judge) sortPost() {
	arrived := slices.DeleteFunc(slices.Clone(j.post), func(m *message) bool { return m.arrived.Equal(never) })
	slices.SortStableFunc(arrived, func(a, b *message) int { return a.arrived.Compare(b.arrived) })
	for _, m := range arrived {
		lines := linesOf(m)
		slices.SortStableFunc(lines, func(a, b *line) int { return j.rank(a) - j.rank(b) })
		for _, l := range lines {
			j.inbox[box{m.to, l.topic}] = append(j.inbox[box{m.to, l.topic}], l)
			if !slices.Contains(j.topics, l.topic) {
				j.topics = append(j.topics, l.topic)
			}
		}
	}
}

// rank orders what lines say, as the log does; 0: it isn't in the log.
func (j *judge) rank(l *line) int {
	switch x := j.byID[l.story]; {
	case x == nil || x.place == 0:
		return 0
	case l.Ends || l.over:
		return 2*x.place + 1
	default:
		return 2 * x.place
	}
}

func (j *judge) verdict() {
	if j.wrongClocks {
		j.wrongClocksVerdict()
		return
	}
	for _, promise := range []func(){
		j.nothingInvented, j.lastIsTrue, j.openIsClosed, j.withheldIsSent, j.checksBeforeWaking, j.wordsAreCurrent, j.escalationCounts,
		j.stepsKeepTheirTime, j.onCallHears, j.fallbackIsOther, j.missedCallsGoOn, j.roundsAreRepeated, j.mergingKeeps,
		j.nothingLostOrDoubled, j.needlessCorrections, j.nobodyIsFlooded, j.stormsAreFewMessages, j.nobodyHearsTooSoon,
		j.waitsEndWithTheMajority, j.stayingDownIsNews, j.parentsSpareOnlyTheTeam,
	} {
		promise()
	}
}

// broken records that a promise to somebody is broken.
func (j *judge) broken(promise int, to, topic string, at time.Time, format string, args ...any) {
	j.wrong("promise %d: %s (%s, %s, at %.3f)", promise, fmt.Sprintf(format, args...), to, topic, second(at))
}

// boxes calls do with what each recipient has received about each topic.
func (j *judge) boxes(do func(b box, lines []*line)) {
	for _, topic := range j.topics {
		for _, to := range slices.Concat(everybody, []string{customer}) {
			if lines := j.inbox[box{to, topic}]; len(lines) > 0 {
				do(box{to, topic}, lines)
			}
		}
	}
}

// lines calls do for each line about an outage, with the lines before it in the same box.
func (j *judge) lines(do func(l *line, x *story, before []*line)) {
	j.boxes(func(_ box, lines []*line) {
		for i, l := range lines {
			if x := j.byID[l.story]; x != nil && x.host != nil {
				do(l, x, lines[:i])
			}
		}
	})
}

// last returns the last line that had arrived by a moment, but for acknowledgements; nil if there is none.
func (j *judge) last(b box, at time.Time) *line {
	for _, l := range slices.Backward(j.inbox[b]) {
		if !l.arrived.After(at) && l.state() != stateAcknowledged {
			return l
		}
	}
	return nil
}

// tells reports whether a line is about a story, or about one that never got into the log and may be the same.
func (j *judge) tells(l *line, x *story) bool {
	other := j.byID[l.story]
	return other == x || other != nil && (other.place == 0 || x.place == 0)
}

func of(x *story) func(*line) bool { return func(l *line) bool { return l.story == x.id } }

func isFlapping(l *line) bool { return l.state() == stateFlapping }

// ahead returns by how much the fastest clock is ahead.
func (j *judge) ahead() (d time.Duration) {
	for _, n := range j.nodes {
		d = max(d, n.skew)
	}
	return d
}

// calm reports whether nodes, links and the bus have worked from a while before one moment until another.
func (j *judge) calm(from, to time.Time) bool { return !j.rough.touch(from.Add(-recovery), to) }

// reachable reports whether a recipient's server has worked. After a fault, the next attempt may be as far away as that has lasted,
// together with a fault that it followed.
func (j *judge) reachable(to string, from, until time.Time) bool {
	return !slices.ContainsFunc(j.servers, func(f serverFault) bool {
		began := f.from
		for _, g := range j.servers {
			if g.concerns(to) && g.refusal != nil && g.contains(f.from, f.from) {
				began = earlier(began, g.from)
			}
		}
		return f.concerns(to) && f.widened(0, f.until.Sub(began)+f.slow+f.stalls+f.thinks+recovery/2).touches(from, until)
	})
}

// planned returns when a check was silenced or in maintenance.
func (j *judge) planned(h *host) (s spans) {
	for i, x := range j.bus.silences {
		removed := slices.ContainsFunc(j.bus.silences[i+1:], func(y stored[events.Silence]) bool { return y.message.ID == x.message.ID })
		if !removed && events.MatchPattern(x.message.Pattern, h.check) {
			s = append(s, span{x.message.From, x.message.Until})
		}
	}
	for _, f := range j.hostFiles {
		if f.Host == h.check.Host {
			s = append(s, windows(f.Windows)...)
		}
	}
	return s
}

// checkedIn returns how long it takes at most until a check has run again, and that is in the log.
func checkedIn(h *host) time.Duration {
	return h.def.Interval.Duration() + timeout + forParents
}

// coversOf returns when anything but flapping may have kept people from being notified of a check.
func (j *judge) coversOf(h *host) (s spans) {
	for _, x := range j.planned(h) {
		s = append(s, x.widened(unsure+2*maxSkew, unsure))
	}
	for _, x := range h.absences {
		s = append(s, x.widened(unsure, checkedIn(h)))
	}
	for _, x := range j.stories {
		if h.parent != nil && x.host == h.parent && x.place > 0 {
			s = append(s, j.behind(h, x)...)
		}
	}
	return s
}

// lapsedOf returns when a node may have missed the removal of a silence. It goes by the silence until it has caught up.
func (j *judge) lapsedOf(h *host) (s spans) {
	for _, x := range j.bus.silences {
		for _, n := range j.nodes {
			at := x.at
			for at.Before(j.end) && !x.message.Until.After(x.at.Add(unsure)) && n.offline.touch(at.Add(-2*catchUp), at) {
				at = at.Add(sample)
			}
			if events.MatchPattern(x.message.Pattern, h.check) && at.After(x.at) {
				s = append(s, span{x.at, at})
			}
		}
	}
	return s
}

// covered reports whether any node may have taken a check for covered from one moment until another.
func (j *judge) covered(h *host, from, to time.Time) bool {
	return j.covers[h].touch(from, to) || j.lapsed[h].touch(from, to)
}

// flaps reports whether a recipient was sent FLAPPING, and the check hasn't been steady since for long enough to say so.
func (j *judge) flaps(b box, at time.Time) bool {
	changed := longAgo
	for _, l := range j.inbox[b] {
		if isFlapping(l) && !l.arrived.After(at) {
			changed = l.arrived
		}
	}
	for _, x := range j.stories {
		for _, t := range []time.Time{x.from, x.until} {
			if x.topic == b.topic && t.After(changed) && !t.After(at) && t.Sub(changed) < steadyAfter+unsure {
				changed = t
			}
		}
	}
	return at.Sub(changed) < steadyAfter+unsure
}

// firstAttempt returns the first attempt to send something about a story that was made for a reason, or nil.
func (j *judge) firstAttempt(x *story, counts func(*message) bool) *message {
	for _, m := range j.post {
		if m.isAbout(x) && counts(m) {
			return m
		}
	}
	return nil
}

func (m *message) isAbout(x *story) bool {
	for i := range m.items {
		if item := &m.items[i]; item.Outage.Outage == x.id || item.Trouble != nil && item.Trouble.Trouble == x.id {
			return true
		}
	}
	return false
}

// nothingInvented makes sure that each message is about an event that is committed, or that an arbiter couldn't commit.
func (j *judge) nothingInvented() {
	j.boxes(func(b box, lines []*line) {
		for _, l := range lines {
			if x := j.byID[l.story]; l.items[0].Bulletin == nil && (x == nil || x.known[0].After(l.began)) {
				j.wrong("%s is notified of %s %s, which no arbiter has decided", b.to, b.topic, l.story)
			}
		}
	})
}

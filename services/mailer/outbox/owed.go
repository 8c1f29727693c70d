package outbox

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/remarkcode"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/quiet"
)

// debt is what is owed about one topic, and isn't in the table.
type debt struct {
	wants   []want
	remarks []events.Remark // they are stored after the notices: a crash in between then repeats them, and loses none
	decided []*news         // nothing more is owed for these events
	parents []parentsOf     // they have to be checked first
	next    time.Time       // when to ask again if nothing changes before
}

// want is a notice that is owed.
type want struct {
	row
	event   *Event         // that it carries; nil: it has to be read
	about   *events.Remark // it is about this remark
	instead string         // Notice.Instead
	again   int            // Notice.Again
	stale   string         // Notice.Stale
	why     func() string  // Notice.Because, which takes some work; nil: none
	due     time.Time      // Notice.Due
	catalog *events.Catalog

	certain bool // it is the notice of a fresh event, so nobody can have got it long ago
	wakes   bool // it says late that a check is down, so the check has to run first
}

type parentsOf struct {
	news   *news
	checks []events.Check
}

// owing works out a debt.
type owing struct {
	*State
	debt
	t     *topic
	lines [][]*row
}

// owed returns what is owed about a topic now: by its events, its rows, the configuration and the time.
func (s *State) owed(t *topic) debt {
	o := &owing{State: s, t: t, lines: t.lines()}
	// A bulletin, such as a report, has no events. Its one notice is owed while somebody offers it.
	if b := t.offer; b != nil {
		o.want(want{id: t.bulletin, to: b.To, story: t.stories[0]}, true)
		return o.debt
	}
	if t.bulletin != "" {
		return o.debt
	}
	// Events are decided in their order, because what an end calls for depends on what became of its beginning.
	undecided := false
	for _, n := range t.news {
		if !n.done && (undecided || !n.ready || !o.event(n)) {
			undecided = true
		}
	}
	// The steps below read the verdicts on all events, so those must be stored first. Only an earlier UP can't wait: a new DOWN follows it.
	if undecided || len(o.remarks) > 0 {
		o.earlierEnds()
		return o.debt
	}
	// After a gap, the table may lack what other mailers have sent. A notice that only seems to be missing would be doubled.
	late, until := s.caughtUp(t, s.Timing.Stuck)
	o.next = moment.Sooner(o.next, until)
	if late {
		o.lasting() // No event announces an escalation, a reminder or the end of a silence.
	}
	o.closing(late) // Whoever was told DOWN must hear of the end, whatever the files say by now.
	if late && len(o.wants) == 0 {
		o.corrections() // Somebody's last message may be untrue, and no other notice is coming.
	}
	return o.debt
}

// want adds a notice, unless it is stored. With doubt, it isn't enough that another mailer was heard offering it.
func (o *owing) want(w want, doubt bool) {
	if r := o.rows[w.id]; r != nil && r.state != absent && (!doubt || r.sure || r.final() || r.state == owed) {
		return
	}
	if !slices.ContainsFunc(o.wants, func(v want) bool { return v.id == w.id }) {
		o.wants = append(o.wants, w)
	}
}

// certain reports whether an event is so fresh that its notices need no search: the queue still knows their ids.
func (o *owing) certain(n *news) bool {
	isFresh := o.ageOf(n.story, n.decided()) < o.Timing.Stale && !moment.Ahead(n.decided(), o.now)
	return isFresh && !n.heard.Before(o.gap) && !n.decided().Before(o.gap.Add(-skew))
}

// event adds what an event itself calls for, apart from the end (closing). It reports whether it could decide.
func (o *owing) event(n *news) bool {
	c := o.catalog
	if n.catalog != nil {
		c = n.catalog
	}
	x := n.story
	decided := o.whenDecided(x, n.Event)
	var d quiet.Decision
	switch {
	case o.now.Sub(decided) > o.Timing.GiveUp && (x.over() || x != o.t.last()):
		// A mailer that is added to an old cluster doesn't mail its history.
	case n.Trouble != nil:
		d.Notify = true
	case n.Outage.Event == events.Removed:
		if !o.book.WasAcknowledged(o.t.check, x.id) {
			d.Remark = noReminders(n.Outage)
		}
	case len(x.recipients(c)) > 0:
		d = o.book.Judge(o.redated(x, n.Event), n.looked, o.now)
		// A colleague's plain DOWN may overtake the remark. Without the remark, whoever gets FLAPPING wouldn't hear that the check stays down.
		if d.Notify && d.Remark == nil && !n.ends() && o.beganFlapping(x) {
			d = o.book.FlappingOrDown(o.t.check, x.id, o.now)
		}
	}
	spared := o.book.Spared(o.t.check)
	if len(spared) > 0 && d.Notify && !n.ends() && !n.looked {
		d.Parents = o.book.ParentsUp(o.t.check)
	}
	looks := len(d.Parents) > 0
	if looks {
		o.parents = append(o.parents, parentsOf{n, d.Parents})
	}
	if looks && (!d.Notify || d.Remark != nil) { // Otherwise those who don't hear of the parents needn't wait for them.
		return false
	}
	if d.Remark != nil && d.Remark.Cause == events.BySilence && !n.ends() && o.doubtsSilence() {
		return false
	}
	if d.Remark != nil {
		o.remarks = append(o.remarks, *d.Remark)
	}
	if d.Notify && !n.ends() {
		atOnce := x.atOnce(c, decided)
		if looks {
			atOnce = oncall.AtOnce(*c, x.without(spared, x.recipients(c)), x.began)
		} else if len(spared) > 0 {
			atOnce = oncall.AtOnce(*c, o.unspared(x, x.recipients(c)), x.began)
		}
		for _, to := range atOnce {
			w := want{id: x.noticeID(n.step(), to), to: to, story: x, step: n.step(), event: &n.Event, catalog: c, certain: o.certain(n)}
			w.why = func() string { return x.because(c, to, x.began, moment.Later(x.began, decided)) }
			if d.Remark != nil {
				w.id, w.remark, w.about = events.RemarkNoticeID(d.Remark.ID, to), d.Remark.ID, d.Remark
			}
			if (d.Remark != nil || n.step() > 1 || !o.hasHeard(to, x)) && (len(n.handed) > 0 || !o.isNewcomer(to, n)) {
				o.want(w, n.needsProof())
			}
		}
	}
	if !looks {
		o.decided = append(o.decided, n)
	}
	return !looks
}

// beganFlapping reports whether somebody surely hears that the check began to flap with a story, and not with a later one, too.
func (o *owing) beganFlapping(x *story) bool {
	id := events.RemarkID(x.id, events.Flapping, 1)
	return slices.ContainsFunc(o.t.rows, func(r *row) bool { return r.remark == id && (r.sure && r.pending() || r.arrived()) }) &&
		!slices.ContainsFunc(o.t.rows, func(r *row) bool { return r.role() == flaps && r.remark != id && r.story.place > x.place })
}

// doubtsSilence reports whether a silence from before the last Gap may have been removed, and the copies of the logs may not say so yet.
// Nothing is suppressed until they do: nobody would ever hear of an outage that is over by then.
func (o *owing) doubtsSilence() bool {
	until := o.gap.Add(o.Timing.Election)
	if !o.others || !o.now.Before(until) {
		return false
	}
	cover, _ := o.book.Planned(o.t.check, o.gap.Add(-skew))
	if cover.Cause != events.BySilence || !cover.Until.After(until) {
		return false
	}
	o.next = moment.Sooner(o.next, until)
	return true
}

// hasHeard reports whether somebody surely gets another notice than the usual one as the first about a story.
func (o *owing) hasHeard(to string, x *story) bool {
	return slices.ContainsFunc(o.line(to), func(r *row) bool {
		return r.story == x && r.role().opens() && r.role() != begins && (r.sure || r.state != queued || r.hand != nil)
	})
}

// isNewcomer reports whether somebody has a notice about a later story, or was left out of one that is over. Then only a consumer says
// that an event is still owed: a mailer that steps in may merely have a newer configuration.
func (o *owing) isNewcomer(to string, n *news) bool {
	x, line := n.story, o.line(to)
	if len(n.own()) == 0 && o.configured.Before(moment.Sooner(n.heard, n.decided().Add(skew))) {
		return false // Nobody has queued anything, and this mailer has the configuration that it had then.
	}
	leftOut := slices.ContainsFunc(n.own(), func(r *row) bool { return r.sure || r.final() }) &&
		!slices.ContainsFunc(line, func(r *row) bool { return r.story == x })
	// After the remark that the check flaps, no consumer owes anybody this event.
	return x.over() && leftOut && !o.beganFlapping(x) ||
		slices.ContainsFunc(line, func(r *row) bool { return r.story.place > x.place && r.story.steps > 0 })
}

func (o *owing) line(to string) []*row {
	key := fold(to)
	for _, line := range o.lines {
		if line[0].key == key {
			return line
		}
	}
	return nil
}

// noReminders returns the remark that acknowledges an outage whose check was removed while it was down. The command `why` expects
// it: it takes an acknowledgement at the time of a removal for this one, and not for a person's.
func noReminders(o *events.Outage) *events.Remark {
	return &events.Remark{
		ID: events.RemarkID(o.Outage, events.Acknowledged, 1), Outage: o.Outage, Check: o.Check, Kind: events.Acknowledged, Step: 1,
		Time: o.Time, By: "dmonitor", Code: remarkcode.Plain, Reason: o.Reason,
	}
}

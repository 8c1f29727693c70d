package outbox

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/told"
)

// There is one fallback for all that the bus can't do. An arbiter announces an event that it can't commit. A mailer announces a committed
// event whose notices are neither sent, waiting nor held for Timing.Stuck, while the bus gives no permit. The pause of a storm doesn't
// count as waiting, nor do the 30 s after the queue's last answer. Then the mailers that hear each other take turns, as package told decides.
// A turn is a permit on the usual way out.
// This is for events only: otherwise a node that is cut off would send every retry and escalation again.

const (
	turnTick  = 500 * time.Millisecond
	turnRenew = 10 * time.Second // how often claims of turns are renewed: a few times within told.ClaimFor
)

type turns struct {
	told    *told.Book
	byAbout map[string]*turn // those under way
	inTurn  int              // their rows
	tick    alarm

	overdue  map[*topic]bool // topics with events whose notices should have been sent by now
	failing  time.Time       // since when the bus fails the probe
	refusal  busError        // why the last probe, or the last attempt to queue, has failed
	handsOut time.Time       // when the queue was last found to work for a turn
	probing  bool
	probe    alarm

	journal
}

func newTurns(node string) turns {
	return turns{told: told.New(node), byAbout: map[string]*turn{}, overdue: map[*topic]bool{}}
}

// turn is the permit to notify some people of one event without the queue.
type turn struct {
	told.Order
	story    *story
	left     int // rows in hand
	failed   bool
	refused  []string
	renewed  time.Time
	repeated time.Time
}

func (in Uncommitted) apply(s *State) {
	e := Event{Outage: in.Outage, Trouble: in.Trouble}
	if !e.known() {
		return
	}
	id, began := e.story()
	x := s.storyOf(e.key(), id, began)
	s.learnAlert(x, e)
	x.learnRecipients(e)
	x.announced = s.now
	if e.ends() {
		x.proposedEnd = moment.Past(e.decided(), s.now)
	}
	if e.ends() || !x.over() && !x.endedAsAnother() { // Otherwise the turn of its end says both.
		s.told.Uncommitted(in.Uncommitted, s.now)
	}
	if s.tick.place == 0 {
		s.set(&s.tick, s.now.Add(turnTick), s.takeTurns)
	}
	var held []string // This mailer has a permit from the bus, and its mail server is slow.
	for _, r := range x.topic.rows {
		if h := r.hand; h != nil && h.turn == nil && r.story == x && (r.step == e.step() || e.ends()) && !r.final() && h.parcel == nil {
			held = append(held, r.to)
		}
	}
	if len(held) > 0 {
		s.do(Publish{s.claimOf(told.Order{Uncommitted: in.Uncommitted, Recipients: held})})
	}
}

// object answers another mailer's claim with its own, if it is sending the same with a permit from the bus. It does so once for each
// attempt, or two mailers could answer each other without end.
func (s *State) object(claim events.Told) {
	k, id, step, _ := parseTold(claim)
	t := s.topics[k]
	if t == nil {
		return
	}
	var held []string
	for _, r := range t.rows {
		named := isChannel(r.to) || slices.Contains(claim.Recipients, r.to) // A claim names no channels.
		if h := r.hand; h != nil && h.turn == nil && h.sending && !h.objects && named && r.story.id == id && r.step == step && r.remark == "" {
			h.objects, held = true, append(held, r.to)
		}
	}
	if len(held) > 0 {
		claim.By, claim.Time, claim.Recipients = s.Node, s.now.UTC(), slices.DeleteFunc(held, isChannel)
		s.do(Publish{&claim})
	}
}

// takeTurns does what package told says is due.
func (s *State) takeTurns() {
	s.told.ForgetEvents(s.now)
	if s.told.IsIdle() || !s.stopped.IsZero() {
		return
	}
	s.set(&s.tick, s.now.Add(turnTick), s.takeTurns)
	for _, about := range slices.Sorted(maps.Keys(s.byAbout)) {
		if t := s.byAbout[about]; s.now.Sub(t.renewed) >= turnRenew && s.told.Renew(about, s.now) {
			t.renewed = s.now
			s.do(Publish{s.claimOf(t.Order)})
		}
	}
	if s.catalog == nil || !s.read && s.now.Sub(s.gap) < s.Timing.Election {
		return
	}
	for _, u := range s.told.Unread(s.now, s.unnotified) {
		s.readBeforeTurn(u)
	}
	putOff := 0
	for _, o := range s.told.Next(s.now, s.unnotified) {
		switch {
		case o.Claim:
			s.do(Publish{s.claimOf(o)})
		case s.inTurn >= portion:
			s.told.Done(o.About(), nil, s.now.Add(turnTick*time.Duration(1+putOff/portion)))
			putOff++
		default:
			s.beginTurn(o)
		}
	}
}

// readBeforeTurn reads the log where that decides who has to be notified. It needs a copy, not a majority.
func (s *State) readBeforeTurn(u events.Uncommitted) {
	e := Event{Outage: u.Outage, Trouble: u.Trouble}
	if t := s.topicOf(e.key()); !t.reading && s.busy < 2*mostCalls {
		t.reading, s.busy = true, s.busy+1
		s.find(t, nil, s.historyFor(e), func(found map[string]Found) {
			t.reading, t.logged, s.busy = false, found != nil && (t.logged || s.hasTwin(e.told())), s.busy-1
			s.told.Read(u.About(), t.log(), s.now)
		})
	}
}

// hasTwin reports whether people were notified by turn of something that was decided together with an event. Only then is a copy of the log
// that lags good enough to take the two for one: otherwise it may lack an end between them.
func (s *State) hasTwin(e told.Event) bool {
	return slices.ContainsFunc(s.told.To(e.About, ""), func(m events.Told) bool { return m.Decided.Sub(e.Decided).Abs() < told.SameMoment })
}

// unnotified returns who is notified of an event by turn. Nobody can acknowledge it, so nobody waits for that; hours and rotas apply,
// unless that leaves nobody.
func (s *State) unnotified(u events.Uncommitted) []string {
	e := Event{Outage: u.Outage, Trouble: u.Trouble}
	id, began := e.story()
	x := s.storyOf(e.key(), id, began)
	t := x.topic
	var people []string
	switch {
	case e.ends():
		people = append(s.unlisted(x), s.unqueued(x)...)
		for _, r := range t.rows {
			if _, flapping := s.book.Episode(t.check, x.id); r.story == x && r.role().opens() && (r.role() != flaps || !flapping) {
				people = append(people, r.to)
			}
		}
	case x.over():
	case !x.proposedEnd.IsZero() && s.claimedElsewhere(x, told.Opposite(u.About())): // That turn may say it all.
	case e.Outage == nil || !s.book.Quiet(*e.Outage, s.now):
		people = oncall.Undelayed(*s.catalog, x.recipients(s.catalog), s.whenDue(x, e))
	}
	works := s.probing && s.failing.IsZero() && t.failing.IsZero() // The queue does, for this mailer. Then it is merely slow.
	return slices.DeleteFunc(oncall.Once(people), func(to string) bool {
		key := fold(to)
		return !e.ends() && s.isOldNews(x, key) || slices.ContainsFunc(t.rows, func(r *row) bool {
			same := r.step == e.step() && r.role() != acknowledges || r.role().closes() && r.state == sent
			waits := r.state == queued && r.sure && works || r.state == waiting && !s.isStranded(r)
			return r.key == key && r.story == x && same && (waits || r.final() || r.hand != nil && r.hand.turn == nil)
		})
	})
}

// claimedElsewhere reports whether a turn is under way on a subject, other than this mailer's own for a story, whose rows it has in hand.
func (s *State) claimedElsewhere(x *story, about string) bool {
	own := s.byAbout[about]
	return s.told.Claimed(about, s.now) && (own == nil || own.story != x)
}

// unqueued returns who is owed the beginning of a story that is over, if its notices can't be stored.
func (s *State) unqueued(x *story) (people []string) {
	for _, n := range x.topic.news {
		if n.story == x && x.over() && !n.ends() && !n.done && (n.Outage == nil || !s.book.Quiet(*n.Outage, s.now)) {
			people = append(people, x.atOnce(s.catalog, s.whenDecided(x, n.Event))...)
		}
	}
	return people
}

// isOldNews reports whether a story that isn't committed is no news to somebody. An arbiter that can't read the log may decide again what
// others have decided, and go on announcing that after it has ended.
func (s *State) isOldNews(x *story, key string) bool {
	last := x.topic.last()
	if x.steps > 0 || x.endedAsAnother() {
		return x.steps == 0
	}
	line := x.topic.line(key)
	r := lastOf(line, func(l *row) bool { return l.story != x && l.role() != acknowledges && (l.arrived() || l.pending()) })
	if end := r; end != nil && end.closing && end.arrived() { // A mailer that knew nothing of that end may have sent a beginning after it.
		r = lastOf(line, func(l *row) bool {
			followed := func(e *row) bool { return e.arrived() && e.role().closes() && l.at.Sub(e.at) <= skew }
			return l.story != x && l.role().opens() && l.arrived() && !slices.ContainsFunc(line, followed)
		})
	}
	believesOpen := r != nil && r.role().opens() && !r.story.over()
	if !believesOpen || r.story == last {
		return believesOpen
	}
	// Suppose this mailer has started without a majority. Its journal has the beginning, but an end that went through the queue is only in the logs.
	mayHaveEnded := s.readTo.IsZero() && r.at.Before(s.started)
	return !mayHaveEnded && s.now.Sub(r.at) < told.SameFor
}

// endedAsAnother reports whether a story isn't in the log, and one that is has ended since it began. That end may not be committed yet.
func (x *story) endedAsAnother() bool {
	return x.steps == 0 && slices.ContainsFunc(x.topic.stories, func(y *story) bool {
		end := cmp.Or(y.ended, y.proposedEnd)
		return y.steps > 0 && end.After(x.began) && (end.Sub(x.began) > skew || y.began.Sub(x.began).Abs() < skew)
	})
}

// claimOf returns the message that this mailer notifies people of an event. It names no channels: mailers take a claim to be for all of them
// (see object).
func (s *State) claimOf(o told.Order) *events.Told {
	e := Event{Outage: o.Outage, Trouble: o.Trouble}.told()
	mails := slices.DeleteFunc(slices.Clone(o.Recipients), isChannel)
	return &events.Told{By: s.Node, About: e.About, Event: e.ID, Claim: true, Recipients: mails, Decided: e.Decided, Time: s.now.UTC()}
}

func (s *State) beginTurn(o told.Order) {
	e := Event{Outage: o.Outage, Trouble: o.Trouble}
	id, began := e.story()
	x := s.storyOf(e.key(), id, began)
	t := &turn{Order: o, story: x, renewed: s.now}
	s.repeatClaim(t)
	for _, to := range o.Recipients {
		r := s.rowOf(row{id: x.noticeID(e.step(), to), to: to, story: x, step: e.step()})
		if r.hand != nil {
			continue
		}
		r.closing = e.ends()
		h := &hand{notice: events.Notice{ID: r.id, Recipient: to, Created: s.now.UTC()}, attempt: 1, since: s.now, turn: t}
		carry(&h.notice, e, s.catalog)
		switch {
		case e.ends():
		case x.wait != nil:
			h.notice.Because = x.because(s.catalog, to, s.now, s.now)
		default:
			h.notice.Because = x.because(s.catalog, to, began, moment.Later(began, e.decided()))
		}
		s.take(r, h)
		s.pack(r)
		t.left, s.inTurn = t.left+1, s.inTurn+1
	}
	s.byAbout[o.About()] = t
	if t.left == 0 {
		s.endTurn(t)
	}
}

// repeatClaim publishes a turn's claim again, with its old date. A mailer with a task waits only for claims that it has heard lately.
func (s *State) repeatClaim(t *turn) {
	if at := s.told.OwnClaim(t.About()); s.now.Sub(moment.Later(at, t.repeated)) > told.Turn {
		again := s.claimOf(t.Order)
		again.Time, t.repeated = at.UTC(), s.now
		s.do(Publish{again})
	}
}

// turnFailed settles a row that couldn't be sent by turn. This mailer or another one tries again with a later turn.
func (s *State) turnFailed(r *row, f *Failure) {
	t := r.hand.turn
	t.failed = true
	if f.Fault == BadAddress {
		t.refused = append(t.refused, r.to)
		s.do(note(Error, r.story, "%s can't be notified while nothing is stored", r.to).because(f.Text))
	} else {
		s.do(note(Error, r.story, "%s not notified yet, while nothing is stored; trying again", r.to).because(f.Text))
	}
	s.letGo(r, false, 0)
}

// turnEnded records that a row of a turn has left this mailer's hands.
func (s *State) turnEnded(t *turn) {
	t.left, s.inTurn = t.left-1, s.inTurn-1
	if t.left == 0 {
		s.endTurn(t)
	}
}

func (s *State) endTurn(t *turn) {
	again := s.Timing.retry()
	if t.failed {
		again = min(s.Timing.Delay(s.told.Tries(t.About())+1), s.Timing.Server)
	}
	delete(s.byAbout, t.About())
	s.told.Done(t.About(), t.refused, s.now.Add(again))
}

func (Progress) apply(s *State) { s.told.Answered(s.now) }

// askIfOverdue asks the mailers to take turns, if the bus has given no permit for an event's notices for so long. It returns when to ask again.
func (s *State) askIfOverdue(t *topic, n *news) time.Time {
	failing := s.failing
	if !t.failing.Before(s.gap) {
		failing = moment.Sooner(failing, t.failing)
	}
	if t.starved && !s.unstored.Before(s.gap) { // It hasn't had its own attempt yet.
		failing = moment.Sooner(failing, s.unstored)
	}
	if failing.IsZero() {
		return time.Time{}
	}
	at := moment.Later(s.stuckSince(n).Add(s.Timing.Stuck), failing.Add(s.Timing.Stuck-s.Timing.stepIn()))
	if !t.rejected {
		at = moment.Later(at, s.slowUntil(failing))
	}
	if at = moment.Later(at, n.turnAsked.Add(told.Turn)); s.now.Before(at) {
		return at
	}
	return s.askForTurns(n)
}

// askForTurns announces a committed event as one that needs a turn, unless nobody lacks it. It returns when to ask again.
func (s *State) askForTurns(n *news) time.Time {
	// The date is after the commit: otherwise the mailers would ignore it, as the event is committed.
	u := events.Uncommitted{By: s.Node, Since: s.now.Add(time.Second - events.UncommittedAfter), Outage: n.Outage, Trouble: n.Trouble}
	if len(s.unnotified(u)) == 0 || n.Outage != nil && n.Outage.Event == events.Removed { // That can wait.
		return s.now.Add(told.Turn)
	}
	if n.turnAsked.IsZero() {
		s.do(note(Warning, n.story, "%s: the notifications can't be queued, so people are notified without the queue", n.name()).because(s.refusal.text))
	}
	n.turnAsked = s.now
	s.report(QueueProblem, 2*time.Minute, problem.New(problem.QueueFails, events.Problem{
		Cause:  s.refusal.cause(),
		Urgent: true, Text: "Notifications can't be queued, and are sent without the queue: " + s.refusal.text,
		Remedy: "See what else dmonitor status reports, such as nodes that are gone or a full disk",
	}))
	s.do(Publish{&u})
	return s.now.Add(told.Turn)
}

// setOverdue records whether a topic has overdue events. While any has, the bus is probed. If it works, the queue is merely long.
func (s *State) setOverdue(t *topic, overdue bool) {
	if !overdue {
		delete(s.overdue, t)
		return
	}
	s.overdue[t] = true
	if !s.probing {
		s.probing = true
		s.probeBus()
	}
}

func (s *State) probeBus() {
	asked := s.now
	if len(s.overdue) == 0 {
		s.probing, s.failing = false, time.Time{}
		return
	}
	s.prolongBacklog()
	s.call(Probe{}, func(got Result) {
		s.refusal = cmp.Or(got.busError(), s.refusal)
		switch {
		case got.Outcome == Done || asked.Before(s.gap):
			s.failing = time.Time{}
		case s.failing.IsZero():
			s.failing = asked
			s.touchAll(slices.Collect(maps.Keys(s.overdue)))
		}
		s.set(&s.probe, s.now.Add(s.Timing.Stuck/10), s.probeBus)
	})
}

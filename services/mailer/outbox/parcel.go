package outbox

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/told"
)

// parcel is rows for one recipient that go out together: a notice for which this mailer has got a permit, and what waits about the same
// check or host. There is one way out, whatever the permit: prepare, and then send.
type parcel struct {
	rows   []*row
	since  time.Time
	byTurn bool
	yields time.Time // when it first waited for a turn about the end; zero: never
	ready  bool      // it waits in its lane for its message to begin
	alarm  alarm

	endsPause bool // it has waited in a storm
	leads     bool // it begins an alert whose name is new to its storm

	finds    int       // Finds under way
	claims   int       // claims under way
	asked    time.Time // when the leaders were last asked; zero: not yet
	queued   bool      // it has asked while this mailer was busy, so its questions have waited behind others
	heard    time.Time // when the last answer to such a question came
	first    time.Time // since when they are asked without an answer
	silent   time.Time // when they had last failed to answer by then
	answered bool
	found    map[string]Found
	passed   []*row // records that couldn't be claimed since then
}

// longestHeld is how long a notice may wait here. After that it goes back into the queue: the bus would take it away.
const longestHeld = 10 * time.Minute

// pack makes a parcel of a row that has just been taken in hand.
func (s *State) pack(r *row) {
	r.hand.parcel = &parcel{rows: []*row{r}, since: s.now, byTurn: r.hand.turn != nil}
	s.touch(r.story.topic)
}

// prepare takes a parcel as far towards its message as it can go now. It is called after each change that concerns one of its rows.
func (s *State) prepare(p *parcel) {
	if p.ready || p.claims > 0 || p.isSearched(s.now) {
		return
	}
	// Each step may take rows out of the parcel, or make it wait. After a wait, all steps run again.
	steps := []func(*parcel) (until time.Time, ok bool){
		s.sift,       // A notice may have been sent already, or have become needless.
		s.gather,     // What waits about the same check or host belongs in the same message.
		s.check,      // This mailer's copies may lag, so only the leaders know what was sent, and what is true.
		s.claimAll,   // Any mailer may send a record, so only the one whose claim succeeds does.
		s.awaitTurns, // Without a majority, another mailer may have notified this person, or be doing so now.
		s.sift,       // The answers so far may have made more rows needless.
		s.leaveToEnd, // Only one mailer may say WAS DOWN: the one that has the end.
		s.keepOrder,  // An UP must not overtake its DOWN.
		s.lookFirst,  // A DOWN from before this mailer's start may no longer be true.
	}
	for _, step := range steps {
		until, ok := step(p)
		p.dropSettled()
		if len(p.rows) == 0 {
			s.unset(&p.alarm)
			return
		}
		if !ok {
			s.set(&p.alarm, until, func() { s.prepare(p) })
			return
		}
	}
	s.unset(&p.alarm)
	blind := s.isBlind(p)
	for _, r := range p.rows {
		r.hand.blind = blind
	}
	switch {
	case s.holdForServer(p): // The names of one server fail together.
	case s.holdForStorm(p): // Hundreds of outages must not be hundreds of messages.
	case s.holdForHost(p, nil): // The other checks of the same host often fail a moment later.
	default:
		s.enter(p)
	}
}

// has reports whether a row is still in the parcel.
func (p *parcel) has(r *row) bool { return r.hand != nil && r.hand.parcel == p }

// dropSettled removes the rows that have left the parcel.
func (p *parcel) dropSettled() {
	p.rows = slices.DeleteFunc(p.rows, func(r *row) bool { return !p.has(r) })
}

// sift settles the rows that need no message any more, and gives back what this mailer can't send.
func (s *State) sift(p *parcel) (time.Time, bool) {
	for _, r := range p.rows {
		if !p.has(r) || s.settleIfNeedless(r) {
			continue
		}
		awaitsClaim := r.hand.claims() && r.hand.seq == 0 // It has no permit yet that it could have lost.
		if !s.stopped.IsZero() || s.now.Sub(r.hand.taken) > longestHeld || !awaitsClaim && !s.permitted(r, s.now) {
			s.letGo(r, false, 0)
		}
	}
	return time.Time{}, true
}

// gather adds the records about the same checks, and about the same host if that is what the parcel has waited for.
func (s *State) gather(p *parcel) (time.Time, bool) {
	add := func(r *row) {
		if r.hand == nil && s.free(r) && !slices.Contains(p.passed, r) && !s.isLeftToEnd(r) {
			s.reach(r)
			r.hand.parcel, p.rows, p.asked = p, append(p.rows, r), time.Time{}
		}
	}
	if p.byTurn || p.finds > 0 {
		return time.Time{}, true
	}
	if g := p.rows[0].hand.from; g != nil && g.key.host != "" {
		for e := g.rows.Front(); e != nil && len(p.rows) < portion/2; e = e.Next() {
			r, _ := e.Value.(*row)
			add(r)
		}
	}
	for _, r := range p.rows {
		for _, l := range slices.Backward(r.story.topic.line(r.key)) { // An end brings its beginning.
			add(l)
		}
	}
	return time.Time{}, true
}

// claimAll claims the parcel's records, and leaves out what the leaders say is somebody else's.
func (s *State) claimAll(p *parcel) (time.Time, bool) {
	for _, r := range p.rows {
		h := r.hand
		f, found := p.found[r.id]
		recordIsUnchanged := f.Record != nil && r.round == h.round && r.waitsAs(f.Record)
		switch {
		case s.busTakesOver(p, r, f):
			s.letGo(r, false, 0) // Another mailer may have that task, or claim that record.
		case r.final() || r.hasTurn() || h.seq != 0: // It needs no claim, or has one.
		case !h.claims():
			s.keepTask(p, r, f)
		case !recordIsUnchanged || !s.free(r):
			p.passed = append(p.passed, r)
			if !found {
				h.round = -1
			}
			s.letGo(r, false, 0)
		default:
			w := f.Record.Notice.Waited
			h.notice = f.Record.Notice
			h.attempt = w.Attempts + 1
			h.since = s.past(w.Since)
			s.restoreRemark(r, events.Flapping)
			p.claims++
			s.claim(r, f.Seq, func(got Result) {
				p.claims--
				if got.Full {
					s.requeue(f)
				}
				if got.Outcome != Done {
					p.passed = append(p.passed, r)
					s.letGo(r, false, 0)
				}
				s.prepareLater(p)
			})
		}
	}
	return time.Time{}, p.claims == 0
}

// busTakesOver reports whether a row whose only permit is a turn can be left to the bus: its notice is stored there, and the queue seems
// to work again. Either the probe says so, or another mailer is sending one of the turn's notices.
func (s *State) busTakesOver(p *parcel, r *row, f Found) bool {
	if onlyByTurn := r.hasTurn() && len(r.hand.tasks) == 0; !onlyByTurn || r.final() || p.asked.IsZero() {
		return false
	}
	isStored := f.Place > 0 || f.Record != nil && s.isPaused(r)
	queueWorks := !s.handsOut.Before(p.asked) || s.told.ClaimedByOthers(r.hand.turn.About(), s.now)
	return isStored && queueWorks
}

// keepTask lets go of a row whose task may no longer be the only permit to send it.
func (s *State) keepTask(p *parcel, r *row, f Found) {
	h := r.hand
	last := h.tasks[len(h.tasks)-1]
	round := roundOf(&last.Notice)
	hasLaterRecord := f.Record != nil && roundOf(&f.Record.Notice) > round || r.state == waiting && r.round > round+1
	isQueuedAgain := f.Place > last.Place
	leadersAreBack := !r.story.topic.led.Before(p.asked)
	mayHaveExpired := p.silent.Sub(h.taken) > s.Timing.Claim/2 && len(h.tasks) == 1
	opensIncident := r.role() == alone && !h.notice.Bulletin.Ends && s.Traits(r.to).Incidents
	switch {
	case hasLaterRecord || isQueuedAgain:
		s.letGo(r, true, 0) // It has gone on as a record, and its mailer couldn't take it out of the queue.
	case leadersAreBack && mayHaveExpired:
		s.letGo(r, false, s.Timing.First) // While the leaders were away, nobody could extend it.
	case opensIncident && s.isBlind(p) && s.now.Sub(h.since) < fresh:
		s.letGo(r, false, s.Timing.First) // The warning may have ended, and nothing would end its incident again.
	}
}

// prepareLater goes on with a parcel when the effects that it waits for have ended.
func (s *State) prepareLater(p *parcel) {
	if i := slices.IndexFunc(p.rows, p.has); i >= 0 && p.claims == 0 {
		s.touch(p.rows[i].story.topic)
	}
}

// awaitTurns finds out who was notified without the queue, and waits for a mailer that is doing so right now.
func (s *State) awaitTurns(p *parcel) (until time.Time, ok bool) {
	for _, r := range p.rows {
		e, isEvent := eventOf(&r.hand.notice)
		if r.final() || !isEvent || r.corrects != "" {
			continue
		}
		about := e.told().About
		patient := s.now.Sub(p.since) < told.ClaimFor
		isInTurn := func(about string) bool { return s.claimedElsewhere(r.story, about) }
		otherEventInTurn := slices.ContainsFunc(otherSubjects(r.story.topic, about), isInTurn)
		if p.byTurn || r.remark != "" {
			turnSaysSame := !p.byTurn && r.isFirstReminder() && isInTurn(about) // Afterwards it may be needless: see isRepeated.
			bothMaySayAll := otherEventInTurn && saysAll(r)
			if turnSaysSame && patient || bothMaySayAll && s.now.Sub(p.since) < s.Timing.Overtake {
				until = moment.Sooner(until, s.now.Add(turnTick))
			}
			continue
		}
		stale := s.ageOf(r.story, e.decided()) > s.Timing.Stale
		waitedOnPurpose := p.endsPause || r.hand.notice.Waited != nil || !r.hand.notice.Due.IsZero()
		if stale && !waitedOnPurpose && p.since.After(s.askedAt) {
			s.askAround(r.story, e)
		}
		if answersMayCome := s.now.Before(s.answered); stale && answersMayCome && s.now.Sub(p.since) < s.Timing.Election {
			until = moment.Sooner(until, s.answered)
		}
		if otherEventInTurn && !e.ends() { // It may say WAS DOWN. However long this parcel has waited, its DOWN would be untrue afterwards.
			p.yields = cmp.Or(p.yields, s.now)
			patient = s.now.Sub(p.yields) < told.ClaimFor
		}
		if wasSentByTurn := s.adopt(e, *r); !wasSentByTurn && patient && (isInTurn(about) || otherEventInTurn) {
			until = moment.Sooner(until, s.now.Add(turnTick))
		}
	}
	return until, until.IsZero()
}

// otherSubjects returns on which subjects but one there may be turns about a topic.
func otherSubjects(t *topic, about string) (all []string) {
	if !t.isTrouble() {
		return []string{told.Opposite(about)}
	}
	for _, e := range events.TroubleEvents {
		if other := events.TroubleSubject(e, t.trouble); other != about {
			all = append(all, other)
		}
	}
	return all
}

// leaveToEnd makes a beginning whose story is over wait for the mailer that has the permit for the end. Only that one says WAS DOWN, so two
// mailers never do.
func (s *State) leaveToEnd(p *parcel) (time.Time, bool) {
	for _, r := range p.rows {
		if h := r.hand; !h.noWait && s.isLeftToEnd(r) {
			h.attempt--
			s.postpone(r, events.Waiting{For: events.ForTime, Due: s.now.Add(s.Timing.First)}, "")
		}
	}
	return time.Time{}, true
}

// isLeftToEnd reports whether a row would say that its story is over, while another mailer may get the permit for the end.
func (s *State) isLeftToEnd(r *row) bool {
	x := r.story
	if !(thread{r}).saysOver() || r.corrects != "" || s.endedLongAgo(x) {
		return false
	}
	end := s.rows[x.noticeID(x.steps, r.to)]
	if end == nil && x.isParked() { // It may not be queued for minutes, and then it waits for this row.
		return false
	}
	return end == nil || end.pending() && (end.hand == nil || end.hasTurn() && !r.hasTurn()) // A turn keeps nobody from getting the task.
}

// keepOrder makes the rows wait whose recipient has to get an earlier message about the same check first. They become a parcel of their
// own, so that they hold up no others.
func (s *State) keepOrder(p *parcel) (until time.Time, ok bool) {
	var waits []*row
	for _, r := range p.rows {
		if at := moment.Later(p.since, s.gap).Add(s.Timing.Overtake); !p.byTurn && s.now.Before(at) && mayStillBegin(r) {
			waits, until = append(waits, r), moment.Sooner(until, at)
			continue
		}
		if at := p.since.Add(s.Timing.Courtesy); !p.byTurn && s.now.Before(at) && lacksEarlierEnd(r) {
			waits, until = append(waits, r), moment.Sooner(until, at)
			continue
		}
		before := s.ahead(p, r)
		if before == nil {
			continue
		}
		if h := before.hand; h != nil && h.parcel != nil && h.parcel.ready && h.parcel.byTurn == p.byTurn {
			r.hand.parcel, h.parcel.rows = h.parcel, append(h.parcel.rows, r)
			continue
		}
		bound := s.Timing.Overtake
		if (r.story.over() || r.role().closes() || inOrder(r, before) < 0) && (p.answered || before.hand != nil) {
			bound *= 10 // Nobody is waiting for it, and the earlier message may say it all.
		}
		if at := moment.Later(p.since, s.gap).Add(bound); s.now.Before(at) {
			waits, until = append(waits, r), moment.Sooner(until, at)
		}
	}
	switch {
	case len(waits) == 0:
		return until, true
	case len(waits) < len(p.rows):
		rest := &parcel{since: p.since, byTurn: p.byTurn, endsPause: p.endsPause}
		for _, r := range waits {
			r.hand.parcel, rest.rows = rest, append(rest.rows, r)
			s.touch(r.story.topic)
		}
		return until, true
	case p.byTurn || p.finds > 0:
		return until, false
	case s.now.Sub(p.asked) >= s.askEvery():
		s.askLeaders(p)
	}
	return moment.Sooner(until, p.asked.Add(s.askEvery())), false
}

// askEvery returns how often a parcel asks the leaders about the message for which it waits. Usually it hears of that one anyway.
func (s *State) askEvery() time.Duration {
	if s.isBusy() {
		return s.Timing.Stuck
	}
	return s.Timing.First
}

// ahead returns the last row before another one that is unsent and not in its parcel; nil if there is none. Without the bus, only what
// this mailer has in hand counts, and what another one has claimed about the same story.
func (s *State) ahead(p *parcel, r *row) *row {
	return lastOf(r.story.topic.line(r.key), func(l *row) bool {
		isEarlier := inOrder(l, r) < 0
		if l.hand == nil {
			claimedByAnother := l.story == r.story && l.state == waiting && !s.free(l)
			return isEarlier && l.pending() && (!p.byTurn || claimedByAnother)
		}
		if isLaterNews := l.story == r.story && r.role().opens() && inOrder(r, l) < 0; isLaterNews { // If it has left, it may say it all.
			return l.hand.sending || l.hand.parcel != nil && l.hand.parcel.ready
		}
		return isEarlier && (l.hand.sending || l.pending() && !p.has(l))
	})
}

// saysAll reports whether a row's message would say WAS DOWN. Nobody is waiting for that.
func saysAll(r *row) bool { return r.role() == ends && !gotBeginning(r) || thread{r}.saysOver() }

// mayStillBegin reports whether a row would say WAS DOWN while a beginning is nowhere that may yet be queued: its own, which would say the
// same, or an earlier one, unless newer news must not wait.
func mayStillBegin(r *row) bool {
	t := r.story.topic
	return saysAll(r) && slices.ContainsFunc(t.news, func(n *news) bool {
		earlier := n.story.place < r.story.place && t.last().over()
		return (n.story == r.story || earlier) && n.step() == 1 && !n.done &&
			!slices.ContainsFunc(t.rows, func(l *row) bool { return l.key == r.key && l.story == n.story && l.role().opens() })
	})
}

// lacksEarlierEnd reports whether a row's recipient has got an earlier outage, whose end is in the log and isn't queued yet. Such a
// recipient believes that the check is down, so it costs nothing to wait.
func lacksEarlierEnd(r *row) bool {
	l := lastOf(r.story.topic.line(r.key), func(l *row) bool { return l.story.place < r.story.place && l.role() != acknowledges })
	return l != nil && l.story.steps > 0 && l.arrived() && (l.role() == begins || l.role() == repeats) && r.corrects == ""
}

// lookFirst runs the check before a notice from before this mailer's start says that it is down: it may have been repaired meanwhile.
func (s *State) lookFirst(p *parcel) (until time.Time, ok bool) {
	for _, r := range p.rows {
		t := r.story.topic
		saysDown := t.isCheck() && r.role().opens() && !r.story.over()
		predatesStart := r.hand.notice.Outage.Time.Before(s.started) && r.hand.notice.Due.Before(s.started)
		hasRunSinceStart := s.now.Sub(s.started) > s.checkedWithin(t.check)
		if p.byTurn || !saysDown || !predatesStart || hasRunSinceStart {
			continue
		}
		if down, again := s.stillDown(t, s.started); !down {
			until = moment.Sooner(until, again)
		}
	}
	return until, until.IsZero()
}

package sim

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// lastIsTrue judges promise 1: the last message is true, and messages about one check arrive in order.
func (j *judge) lastIsTrue() {
	j.report(1)
	j.boxes(func(b box, lines []*line) {
		for _, up := range j.timesUp(b.topic) {
			untrue := func(at time.Time) *line {
				l := j.last(b, at)
				if l == nil || l.Ends || at.After(up.until) || at.Sub(up.from) < j.patience || j.flaps(b, at.Add(-j.patience)) || j.flaps(b, at) {
					return nil
				}
				return l
			}
			excuse := when(untrue(up.from.Add(j.patience)) != nil, lateEnd)
			for _, at := range []time.Time{j.settled(b.to, up.from), up.until} {
				l := untrue(at)
				if l == nil || !j.settled(b.to, at.Add(-j.patience)).Equal(at) {
					continue
				}
				alone := at.Before(j.settled(b.to, j.safeAgain(l.message))) // Only its sender knew of it.
				if excuse = cmp.Or(j.uncorrectable(l), when(alone, lateCorrection)); excuse == noLimit {
					j.broken(1, b.to, b.topic, at, "the last message says %s of %s, and it is over", l.state(), l.story)
					return
				}
			}
			j.excused(excuse)
		}
		for i, l := range lines {
			if i+1 < len(lines) && lines[i+1].message == l.message {
				continue // The latest news of a message counts.
			}
			newer := slices.IndexFunc(lines[:i], func(k *line) bool { return j.rank(k) > j.rank(l) && j.rank(l) > 0 })
			again := func(k *line) bool { return k.event == l.event && !k.correction && !l.correction } // Promise 10 judges that.
			if newer >= 0 && !j.excused(when(slices.ContainsFunc(lines[:newer], again), orderDouble), j.mayOvertake(lines[newer], l)) {
				j.broken(1, b.to, b.topic, l.arrived, "%s of %s arrives after %s of %s", l.state(), l.story, lines[newer].state(), lines[newer].story)
			}
		}
	})
}

// timesUp returns when a check was up or a trouble was over, according to the log.
func (j *judge) timesUp(topic string) (up spans) {
	from, known := start, false
	for _, x := range j.stories {
		if x.topic == topic {
			if known = true; x.place > 0 {
				up, from = append(up, span{from, x.known[0]}), x.until
			}
		}
	}
	if known && from.Before(j.end) {
		up = append(up, span{from, j.end})
	}
	return up
}

// uncorrectable returns why nobody can know that a line has arrived, if that is so: its sender died before it could say so.
func (j *judge) uncorrectable(l *line) limit {
	switch {
	case l.turn && l.unclear && l.by.life != l.life: // Only its sender knows of an attempt by turn that got no reply.
		return unansweredTurn
	case l.noDisk && slices.ContainsFunc(l.by.starts, func(t time.Time) bool { return t.After(l.replied) && t.Before(j.safeAgain(l.message)) }):
		return noJournal
	case l.by.killed.touch(l.checked, earlier(l.replied, j.end).Add(time.Second)) && l.recorded.Equal(never),
		l.by.killed.touch(l.checked, j.safeAgain(l.message)):
		return deadSender
	default:
		return noLimit
	}
}

// leftNoTrace reports whether a line was sent by turn, and all nodes that could know of it died before any of them had a disk that works.
func (j *judge) leftNoTrace(l *line) bool {
	for at := l.replied; l.turn && at.Before(j.end); at = at.Add(time.Second / 4) {
		running := slices.DeleteFunc(slices.Clone(j.nodes), func(n *node) bool { return n.killed.contain(at, at) })
		if len(running) == 0 {
			return true
		}
		if slices.ContainsFunc(running, func(n *node) bool { return !n.diskless.contain(at, at) }) {
			break
		}
	}
	return false
}

// safeAgain returns when the sender of a message had been able to tell the others about it.
func (j *judge) safeAgain(m *message) time.Time {
	at := earlier(m.replied, j.end)
	for at.Before(j.end) && (m.by.offline.touch(at, at.Add(time.Second)) || j.bus.shaky.touches(at, at)) {
		at = at.Add(time.Second)
	}
	return at.Add(2 * time.Second)
}

// mayOvertake returns what excuses that a newer line arrived before a stale one.
func (j *judge) mayOvertake(newer, stale *line) limit {
	x := j.byID[stale.story]
	switch {
	case stale.by.stood.touch(stale.checked, stale.arrived), stale.by.killed.touch(stale.checked, stale.arrived):
		return orderStopped
	case !j.configured(stale.to, x.decided.Add(-unsure), newer.began): // The consumers have read different editions.
		return orderEdit
	case stale.correction && newer.story == stale.story && newer.turn && x.until.After(stale.began): // That end isn't in the log.
		return orderUncommitted
	case newer.unclear: // Nobody knows that it has arrived.
		return orderLostReply
	case j.unheard(newer.message, stale.message) || j.unheard(stale.message, newer.message):
		return orderSplit
	case j.silentTurn(stale.message, newer.message):
		return orderSilent
	case newer.story == stale.story && newer.began.Sub(stale.began) >= ackWait && stale.by.offline.touch(stale.began, newer.began):
		return orderExpired
	case newer.story == stale.story: // An end waits for its beginning, but only for a while if the leaders are away.
		return when(newer.by.offline.touch(newer.began.Add(-forLeaders), newer.began) && newer.began.Sub(x.known[1]) >= forEarlier-unsure, orderEnd)
	case newer.began.Sub(j.byID[newer.story].known[0]) >= forEarlier-unsure: // A new beginning waits only for a while.
		return orderNext
	default: // The earlier notice may have been lost with its sender.
		return when(j.rough.touch(x.known[0], newer.began), orderFault)
	}
}

// openIsClosed judges promise 2: the end goes to exactly those who got the beginning, and each incident is ended.
func (j *judge) openIsClosed() {
	for _, x := range j.stories {
		for _, to := range everybody {
			if x.until.Before(never) && j.neverTold(x, to) && !j.excused(when(j.seemsOld(x), wrongAge)) {
				j.broken(2, to, x.topic, x.until, "%s was owed, and is over: no message says so", x.id)
			}
		}
	}
	j.boxes(func(b box, lines []*line) {
		for _, l := range lines {
			j.pairs(b, l, lines)
		}
		if b.to == pager {
			j.incidents(b, lines)
		}
	})
	j.acknowledgements()
}

// pairs makes sure that a beginning has its end, and an end its beginning.
func (j *judge) pairs(b box, l *line, lines []*line) {
	x := j.byID[l.story]
	if x == nil || l.whole() || l.correction || l.state() == stateAcknowledged || slices.ContainsFunc(lines, isFlapping) {
		return
	}
	if slices.ContainsFunc(lines, func(k *line) bool { return j.tells(k, x) && (k.Ends != l.Ends || k.whole()) }) {
		return
	}
	if !l.Ends && j.settled(b.to, x.until).Before(j.end) && !j.excused(j.uncorrectable(l)) {
		j.broken(2, b.to, b.topic, l.arrived, "%s of %s is never followed by its end", l.state(), l.story)
	}
	meanwhile := func(k *line) bool { // Only the log says later that this beginning was of another story.
		return k.turn && !k.Ends && (k.began.After(x.since) && k.began.Before(x.until) || l.turn)
	}
	unclear := j.firstAttempt(x, func(m *message) bool { return m.to == b.to && m.unclear })
	excuse := cmp.Or(
		when(slices.ContainsFunc(lines, meanwhile), bareEndByTurn),
		when(unclear != nil, bareEndLostReply),
		when(j.looksExpired(x, l), bareEndWrongClock),
	)
	if l.Ends && !j.excused(excuse) {
		j.broken(2, b.to, b.topic, l.arrived, "%s of %s goes to somebody who never got its beginning", l.state(), l.story)
	}
}

// incidents plays an incident manager: one problem is one incident, and none stays open.
func (j *judge) incidents(b box, lines []*line) {
	var open []*line
	for _, l := range lines {
		switch {
		case l.Ends:
			open = slices.DeleteFunc(open, l.closes)
		case l.state() != stateAcknowledged && !slices.ContainsFunc(open, func(k *line) bool { return k.Incident == l.Incident }):
			if i := slices.IndexFunc(open, isFlapping); i >= 0 && !j.excused(when(!j.calm(open[i].began, l.arrived), secondIncident)) {
				j.broken(2, b.to, b.topic, l.arrived, "a check that flaps has the incidents %s and %s", open[i].Incident, l.Incident)
			}
			open = append(open, l)
		}
	}
	over := j.offered(b.to, start.Add(faulty)).Add(-j.patience) // as each warning is
	if up := j.timesUp(b.topic); len(up) > 0 {
		if over = up[len(up)-1].from; !up[len(up)-1].until.Equal(j.end) {
			return
		}
	}
	for _, l := range open {
		stale := when(l.items[0].Bulletin != nil && l.by.stood.touch(l.checked, l.arrived), staleWarning)
		if j.settled(b.to, over).Before(j.end) && !j.flaps(b, j.end.Add(-j.patience)) && !j.excused(stale, j.uncorrectable(l)) {
			j.broken(2, b.to, b.topic, l.arrived, "the incident %s stays open", l.Incident)
		}
	}
}

// acknowledgements makes sure that incident managers learn of them, and nobody else.
func (j *judge) acknowledgements() {
	j.lines(func(l *line, x *story, _ []*line) {
		if l.state() == stateAcknowledged && l.to != pager {
			j.broken(2, l.to, l.topic, l.arrived, "an acknowledgement goes to somebody who is no incident manager")
		}
		if l.to != pager || l.Ends || len(x.answered) == 0 || !l.arrived.Before(x.answered[0].from) {
			return
		}
		by := j.settled(pager, x.answered[0].from)
		heard := slices.ContainsFunc(j.inbox[box{pager, l.topic}], func(k *line) bool { return k.story == x.id && k.Acknowledged })
		if !heard && x.answered[0].contains(by, by) && x.contains(by, by) && by.Before(j.end) && !j.excused(j.uncorrectable(l)) {
			j.broken(2, l.to, l.topic, by, "the incident manager doesn't learn that %s is acknowledged", x.id)
		}
	})
}

// withheldIsSent judges promise 3: what a cover or working hours hold back is sent when the reason ends, and no sooner.
func (j *judge) withheldIsSent() {
	j.report(3)
	j.lines(func(l *line, x *story, _ []*line) {
		from := earlier(x.decided, x.known[0]).Add(-unsure)
		covered := !l.Ends && !l.correction && l.state() != stateAcknowledged && j.planned(x.host).contain(from, l.began.Add(unsure))
		if covered && !j.excused(when(!j.calm(from, l.began), missedSilence)) {
			j.broken(3, l.to, l.topic, l.began, "%s of %s is sent during a silence or maintenance", l.state(), l.story)
		}
	})
}

// checksBeforeWaking judges promise 4: nobody is woken for what was held back and has been repaired meanwhile.
func (j *judge) checksBeforeWaking() {
	j.lines(func(l *line, x *story, before []*line) {
		if l.Ends || l.turn || l.state() == stateAcknowledged || slices.ContainsFunc(before, of(x)) || isFlapping(l) {
			return
		}
		ended := j.reasonEnded(x, l)
		if ended.Equal(never) || x.host.downs.touch(ended.Add(-j.ahead()-time.Second), l.began) {
			return
		}
		tried := j.firstAttempt(x, func(m *message) bool { return m.to == l.to && m.began.Before(ended.Add(-unsure)) })
		retry := tried != nil && !j.calm(x.decided.Add(-unsure), tried.began) // A mailer that couldn't know the reason hasn't held it back.
		answers := j.calm(l.began, l.began) && !j.real && !slices.ContainsFunc(j.nodes, func(n *node) bool { return n.slowUntil.After(ended.Add(-unsure)) })
		if !j.excused(when(retry, uncheckedRetry), when(!answers || l.began.Sub(ended) >= checkedIn(x.host)-unsure, uncheckedWaking)) {
			j.broken(4, l.to, l.topic, l.began, "%s of %s was held back, and the check has been up since before that ended", l.state(), l.story)
		}
	})
}

// reasonEnded returns when what surely held a line back has ended; never if nothing did.
func (j *judge) reasonEnded(x *story, l *line) time.Time {
	for _, s := range j.planned(x.host) {
		if s.contains(x.decided.Add(-unsure), x.from.Add(unsure)) && s.until.Before(l.began.Add(unsure)) {
			return s.until
		}
	}
	if r := j.team(l.began).entry(l.to); r != nil && len(r.When) > 0 && !l.instead && r.When[0].From.After(x.from.Add(unsure)) {
		return r.When[0].From
	}
	return never
}

// wordsAreCurrent judges promise 5: a message says what is true when it is sent.
func (j *judge) wordsAreCurrent() {
	const heard = time.Second // until an event has reached each mailer
	j.lines(func(l *line, x *story, _ []*line) {
		knows := func(at time.Time) bool { // The sender has heard of it, or has had the time to read it.
			since := later(at.Add(-heard), l.began.Add(-recovery))
			return l.began.Sub(at) > heard && !j.excused(when(l.by.offline.touch(since, l.began), oldWords))
		}
		switch {
		case l.Ends && x.place > 0 && x.known[1].After(l.began):
			j.broken(5, l.to, l.topic, l.began, "%s of %s, which hasn't ended", l.state(), l.story)
		case l.Ends || isFlapping(l) || l.state() == stateAcknowledged:
		case knows(x.until):
			j.broken(5, l.to, l.topic, l.began, "%s of %s, which has ended", l.state(), l.story)
		case !l.Acknowledged && len(x.answered) > 0 && x.answered[0].contains(l.began, l.began) && knows(x.answered[0].from):
			j.broken(5, l.to, l.topic, l.began, "%s of %s doesn't say that it is acknowledged", l.state(), l.story)
		}
	})
}

// escalationCounts judges promise 6: those who are notified later are notified in time, and no sooner.
func (j *judge) escalationCounts() {
	j.report(6)
	j.lines(func(l *line, x *story, before []*line) {
		instead := l.instead || l.whole() && j.substitutes[events.NoticeID(x.id, events.Opened, l.to)] // Its end has overtaken it.
		if instead || l.correction || l.Ends && !l.whole() || slices.ContainsFunc(before, func(k *line) bool { return j.tells(k, x) }) || j.flapped(x) {
			return
		}
		promised, counts := x.decided, x.decided
		if first := j.firstAttempt(x, func(*message) bool { return true }); j.atOnce() {
			missed := j.firstAttempt(x, func(m *message) bool { return m.began.Before(first.replied.Add(unsure)) && j.missedFailure(m) }) // Each recipient has one.
			promised = earlier(first.began, x.known[0].Add(latest))
			if counts = promised; missed != nil {
				counts = earlier(counts, x.from)
			}
		}
		delay, ok := j.soonest(l.to, x.decided.Add(-unsure), l.began.Add(unsure))
		delay = j.leftOf(delay, x, l)
		early := func(from time.Time) bool { return delay > 0 && l.began.Add(unsure).Before(from.Add(delay)) }
		answered := delay > 0 && x.answered.contain(counts.Add(delay-unsure), l.began)
		switch {
		case (!ok || early(promised) || answered) && j.excused(when(j.byTurn(x), earlyByTurn)):
		case !ok:
			j.broken(6, l.to, l.topic, l.began, "%s of %s goes to somebody who was never due", l.state(), l.story)
		case early(promised) && !j.excused(when(!early(counts), missedAttempt)):
			j.broken(6, l.to, l.topic, l.began, "%s of %s comes %v after the first attempt, want %v", l.state(), l.story, l.began.Sub(counts), delay)
		case answered && !j.excused(when(!j.calm(x.answered[0].from, l.began), missedAck)):
			j.broken(6, l.to, l.topic, l.began, "%s escalates although it is acknowledged", l.story)
		}
	})
}

// byTurn reports whether anything about a story was sent without a majority. Nobody waits then.
func (j *judge) byTurn(x *story) bool {
	return slices.ContainsFunc(j.stories, func(y *story) bool {
		return (y == x || y.place == 0 && y.topic == x.topic) && j.firstAttempt(y, func(m *message) bool { return m.turn }) != nil
	})
}

// missedFailure reports whether an attempt has failed, and a mailer couldn't hear that or has started since. It counts from when the
// notice was queued.
func (j *judge) missedFailure(m *message) bool {
	missed := func(n *node) bool {
		until := m.replied.Add(time.Second)
		return m.by.apart[n.number].touch(m.replied, until) || n.stood.touch(m.replied, until) || n.starts[len(n.starts)-1].After(m.replied)
	}
	return m.refused != nil && slices.ContainsFunc(j.nodes, missed)
}

// onCallHears judges promise 7: whoever comes on call hears of open outages that nobody has acknowledged.
func (j *judge) onCallHears() { j.report(7) }

// fallbackIsOther judges promise 8: if somebody can't be reached, somebody else is notified.
func (j *judge) fallbackIsOther() {
	for _, x := range j.stories {
		for _, f := range j.servers {
			until := x.from.Add(2*unreached + j.patience)
			if f.refusal != nil && f.refusal.failure.Fault == outbox.BadAddress {
				until = x.from.Add(2 * j.patience)
			}
			if x.host == nil || x.place == 0 || f.recipient == "" || f.refusal == nil || f.refusal.failure.Fault == outbox.BadText || f.share < 1 ||
				!f.contains(x.from, until) || !j.free(x, x.from, until) || j.flapped(x) || j.team(until).from.After(longAgo) {
				continue
			}
			if j.firstAttempt(x, func(m *message) bool { return m.to == f.recipient && m.began.Before(x.from.Add(j.patience/2)) }) != nil {
				j.standIn(x, f.recipient, until)
			}
		}
	}
}

// standIn makes sure that one of those who can stand in for a recipient has heard of an outage.
func (j *judge) standIn(x *story, absent string, by time.Time) {
	t := j.team(by)
	others := t.entry(absent).Else
	if len(others) == 0 {
		others = slices.DeleteFunc(slices.Clone(everybody), func(p string) bool {
			r := t.entry(p)
			return p == absent || r == nil || !r.Operator && r != t.entry(absent)
		})
	}
	if place := slices.Index(inRota, absent); place >= 0 && t.onCall(by) != place { // The else of a rota is for the person on call.
		others = append(slices.Clone(others), inRota[t.onCall(by)])
	}
	if slices.Contains(crewSteps, absent) {
		others = t.afterStep(absent, x.from, by)
	} else if t.crew != nil {
		others = append(t.addressesOf(others), t.present(-1, by)...)
	}
	fault := !j.calm(x.from, by)
	for _, to := range others {
		if l := j.last(box{to, x.topic}, by); l != nil && l.story == x.id {
			return
		}
		fault = fault || !j.reachable(to, x.from, by)
	}
	if len(others) > 0 && !j.excused(when(fault, lateStandIn)) {
		j.broken(8, absent, x.topic, by, "none of %v is notified of %s instead", others, x.id)
	}
}

package sim

import (
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// mergingKeeps judges promise 9: escalations and reminders are merged by host, and a merged message has everything.
func (j *judge) mergingKeeps() {
	j.lines(func(l *line, x *story, _ []*line) {
		if l.Ends || l.state() == stateAcknowledged {
			return
		}
		if j.detailed && len(l.Subjects) > 1 {
			j.hasEverything(l, x)
		}
		if l.to == pager || !j.isLater(l, x) {
			return
		}
		for _, y := range j.stories {
			if y.host == nil || y.host == x.host || y.host.check.Host != x.host.check.Host || !j.free(y, y.from, l.arrived) || !j.free(x, x.from, l.arrived) {
				continue
			}
			for _, k := range j.inbox[box{l.to, y.topic}] {
				d := k.began.Sub(l.began)
				if k.story == y.id && !k.Ends && j.isLater(k, y) && k.state() == l.state() && d > 0 && d < sample && !j.excused(j.mayPart(l, x, y)) {
					j.broken(9, l.to, l.topic, l.began, "%s and %s have a message each", x.topic, y.topic)
				}
			}
		}
	})
}

// mayPart returns what excuses that the message of a line about one outage lacks another outage of the host.
func (j *judge) mayPart(l *line, x, y *story) limit {
	if !j.calm(x.from, l.arrived) || !j.reachable(l.to, x.from, l.arrived) {
		return apartInFault
	}
	if l.state() == stateStillDown && slices.ContainsFunc(j.nodes, func(n *node) bool { return n.skew != 0 }) {
		return apartReminders // Each reminder counts from the last one, by any clock. So those of a host drift apart.
	}
	together := oneMessage
	if j.jitter > 0 { // Slow calls use up the time for which a notice waits.
		together = 0
	}
	from := x.from // The message waits from its first outage on.
	for i := range l.items {
		from = earlier(from, j.byID[about(&l.items[i]).story].from)
	}
	return when(max(y.from.Sub(from), x.from.Sub(y.from)) > together, apartOutages)
}

// isLater reports whether a line is a reminder or an escalation. A fallback and a repeated round go by their own outage's failures.
func (j *judge) isLater(l *line, x *story) bool {
	return !l.correction && !l.instead && l.again == 0 && (l.state() == stateStillDown || l.to == boss && l.state() == stateDown) && l.began.Sub(x.from) > 4*sample
}

// hasEverything makes sure that a merged message has the notes and the runbook of an outage, and that its first action acknowledges it.
func (j *judge) hasEverything(l *line, x *story) {
	text := l.Notification.Text
	file := j.team(l.began).catalog.Hosts[x.host.check.Host]
	for _, want := range []string{x.host.def.Note, file.Note, file.Runbook} {
		if !strings.Contains(text, want) {
			j.broken(9, l.to, l.topic, l.began, "a merged message lacks %q", want)
		}
	}
	_, action, _ := strings.Cut(text, "/ack/")
	if action, _, _ = strings.Cut(action, "\n"); l.Subject.Answer != "" && !l.turn && !strings.Contains(action, x.id) {
		j.broken(9, l.to, l.topic, l.began, "the first action of a merged message doesn't acknowledge %s", x.id)
	}
}

// nothingLostOrDoubled judges promise 10.
func (j *judge) nothingLostOrDoubled() {
	j.report(10)
	for _, x := range j.stories {
		for _, to := range everybody {
			if x.until.Equal(never) && j.neverTold(x, to) {
				j.broken(10, to, x.topic, x.from, "no notification of %s", x.id)
			}
			j.needsNoMajority(x, to)
		}
	}
	for _, b := range j.people.bulletins {
		to, key := b.message.To, b.message.Incident
		got := slices.ContainsFunc(j.inbox[box{to, key}], func(l *line) bool { return l.event == b.message.Key || l.Ends })
		if !got && j.offered(to, b.at).Before(j.end) {
			j.broken(10, to, key, b.at, "no notification of %s", b.message.Key)
		}
	}
	j.boxes(func(b box, lines []*line) {
		for i, l := range lines {
			excused := true
			for k, first := range slices.Backward(lines[:i]) {
				if j.repeats(first, l, lines[k+1:i]) {
					blind := first.story != l.story && (l.blind || l.by.offline.touch(l.began, l.began)) // Only the log says that two ids are one outage.
					otherID := when(blind && (!l.turn || l.noLog), doubleOtherID)
					if excused = j.excused(otherID, j.mayDouble(first.message, l.message), j.mayDouble(l.message, first.message)); excused {
						j.count("excused doubles")
						break
					}
				}
			}
			if !excused {
				j.broken(10, b.to, b.topic, l.arrived, "%s of %s is doubled", l.state(), l.story)
			}
		}
	})
}

// needsNoMajority makes sure that somebody hears of a lasting outage in time, whether or not the logs can be written. The nodes that run must
// have heard each other all the time.
func (j *judge) needsNoMajority(x *story, to string) {
	owed, excuse := j.owedAtOnce(x, to)
	if x.host == nil || j.real || !owed {
		return
	}
	from, by := x.known[0], j.newsFrom(x).Add(byTurnWithin)
	if t := j.team(from); t.read.IsZero() || t.read.After(from) {
		before := t.from.Add(-time.Millisecond)
		if !j.configured(to, before, from) || j.team(before).offDuty(to, from) {
			excuse = unreadEdit // The majority was lost before any node could read the edit that added this recipient, or put them on call.
		}
	}
	for by.Before(j.end) && !j.reachable(to, by.Add(-forTurns), by) {
		by = by.Add(sample)
	}
	if !x.host.downs.contain(x.decided.Add(unsure), by) || j.toldBy(x, to, by) {
		return
	}
	waits := slices.ContainsFunc(j.bus.records, func(r *stored[events.Waiting]) bool { // A retry needs a majority.
		n := &r.message.Notice
		onlyPaused := n.Remark == nil && n.Due.IsZero() && n.Waited.Failure == "" && (r.message.Storm || !r.message.Tried.IsZero())
		return n.Recipient == to && n.Outage.Outage == x.id && r.at.Before(by) && !onlyPaused
	})
	isSplit := !j.sameNodes(from.Add(-recovery), by)
	if !j.excused(excuse, when(waits, waitingRetry), when(isSplit, waitingSplit), when(j.isClaimedLate(x, to, by), lateNews)) {
		j.broken(10, to, x.topic, by, "no notification of %s without a majority", x.id)
	}
}

// isClaimedLate reports whether a notice has waited in a storm, and has arrived after a moment because the bus lost replies. The majority
// was there all the time, so no turn was due. Several claims may run out, so it may take twice as long as a turn.
func (j *judge) isClaimedLate(x *story, to string, by time.Time) bool {
	from := x.known[0]
	hasMajority := slices.ContainsFunc(j.nodes, func(n *node) bool { return !n.offline.touch(from, by) })
	wasPaused := slices.ContainsFunc(j.bus.records, func(r *stored[events.Waiting]) bool {
		n := &r.message.Notice
		return r.message.Storm && n.Recipient == to && n.Outage.Outage == x.id && r.at.Before(by)
	})
	return hasMajority && wasPaused && j.bus.shaky.touches(from, by) && j.toldBy(x, to, by.Add(byTurnWithin))
}

// sameNodes reports whether each node has either been down from one moment until another, or heard all the others that haven't.
func (j *judge) sameNodes(from, to time.Time) bool {
	from = later(from, start.Add(sample))
	running := slices.DeleteFunc(slices.Clone(j.nodes), func(n *node) bool { return n.killed.contain(from, to) })
	return len(running) > 0 && !slices.ContainsFunc(running, func(n *node) bool {
		return slices.ContainsFunc(running, func(m *node) bool { return n.apart[m.number].touch(from, to) })
	})
}

// repeats reports whether a line says nothing that an earlier one didn't.
func (j *judge) repeats(first, l *line, between []*line) bool {
	x := j.byID[l.story]
	switch {
	case first.message == l.message || first.Ends != l.Ends:
		return false
	case l.correction || first.correction:
		return l.correction == first.correction && l.items[0].ID == first.items[0].ID
	case first.story != l.story: // Two arbiters may have decided the same.
		return x != nil && j.tells(first, x) && first.state() == l.state() && len(between) == 0 && l.remark == "" && !l.whole() && j.sameTime(first, l)
	case l.Ends:
		return l.state() != stateSteady && first.state() != stateSteady || l.remark == first.remark
	case x == nil || x.host == nil:
		return l.event == first.event
	case l.state() == stateAcknowledged || first.state() == stateAcknowledged || isFlapping(l), l.again > 0:
		return l.remark == first.remark
	default: // A reminder is new, if there are reminders or the check has flapped.
		return l.remark == first.remark || l.remark == "" || x.host.def.Remind == 0 && !j.flapped(x)
	}
}

// sameTime reports whether two stories were decided together: soon after each other, and without an end in between.
func (j *judge) sameTime(a, b *line) bool {
	x, y := j.byID[a.story], j.byID[b.story]
	between := span{earlier(x.decided, y.decided), later(x.decided, y.decided)}
	ended := slices.ContainsFunc(j.stories, func(z *story) bool {
		return z.topic == x.topic && (between.touches(z.ended.Add(-unsure), z.ended) || between.contains(z.loggedEnd, z.loggedEnd))
	})
	return between.until.Sub(between.from) < latest && !ended
}

// mayDouble returns what excuses that b was sent although a had passed its last check.
func (j *judge) mayDouble(a, b *message) limit {
	if a.checked.After(b.checked) {
		return when(j.silentTurn(a, b), doubleSilent)
	}
	until := earlier(a.recorded, b.checked)
	if a.turn { // Its record is the journal and a plain message.
		until = earlier(until, a.replied.Add(time.Second))
	}
	other := a.by != b.by || a.life != b.life
	thaws := func(n *node) bool { return n.stood.touch(a.began, a.began) && !n.stood.contain(a.began, b.began) }
	switch {
	case a.unclear:
		return doubleLostReply
	case !other:
		return noLimit
	case a.by.killed.touch(a.checked, until), a.by.stood.touch(a.checked, until):
		return doubleStopped
	case b.items[0].Waited != nil && b.began.Before(a.replied) && slices.ContainsFunc(j.nodes, thaws):
		return doubleThawed // It had the task when it froze, and has made a record of it since.
	case !a.turn && a.by.offline.touch(a.checked, until) && b.checked.Before(a.replied.Add(time.Second)):
		return doubleCutOff // It was cut off, and couldn't keep its permit.
	case (a.unaware(b) || b.unaware(a)) && b.checked.Before(a.replied.Add(time.Second)):
		return doubleUnaware // One couldn't hear the logs, and the other had nothing to tell it yet.
	case j.unheard(a, b):
		return doubleSplit
	case j.hasLostTask(a, b):
		return doubleCutOff
	default:
		return when(j.silentTurn(a, b), doubleSilent)
	}
}

// hasLostTask reports whether a's server was so slow that its task expired during a fault, and b was sent before the reply. The sender of a
// can't know that its extensions were lost, so it passes its last check.
func (j *judge) hasLostTask(a, b *message) bool {
	mayHaveExpired := !a.turn && !b.turn && b.began.Sub(a.began) >= ackWait && a.by.offline.touch(a.began, b.began)
	return mayHaveExpired && b.checked.Before(a.replied.Add(time.Second))
}

// unaware reports whether a message's sender couldn't learn of another one, because the leaders didn't answer. A turn is announced, so it
// is excused only if the other message was from the queue, and was under way first or had waited for turns as long as it may.
func (m *message) unaware(of *message) bool {
	impatient := of.began.Sub(of.items[len(of.items)-1].Created) >= forTurns-unsure
	return m.blind && (!m.turn || !of.turn && (of.began.Before(m.began) || impatient))
}

// silentTurn reports whether b was sent because a turn seemed dead: its server hadn't replied for as long as others wait for that.
// They count from its claim, which may be a turn older than the message.
func (j *judge) silentTurn(a, b *message) bool {
	return a.turn && a.by != b.by && b.began.Sub(a.began) >= forSilent && b.began.Before(a.replied)
}

// unheard reports whether the sender of b could learn of a neither from its sender nor from the logs.
func (j *judge) unheard(a, b *message) bool {
	if a.by == b.by && a.life == b.life {
		return false
	}
	from := earlier(a.began, b.began)
	if a.turn || b.turn { // A turn is claimed some time before.
		from = from.Add(-latest)
	}
	asked := b.began.Add(-forLeaders - callWait)
	logs := a.recorded.After(asked) || b.by.offline.touch(asked, b.began) || j.bus.shaky.touches(asked, b.began)
	return logs && b.by.apart[a.by.number].touch(from, b.checked)
}

// needlessCorrections counts the corrections that change nothing: the message before them said the same, and they end no incident.
func (j *judge) needlessCorrections() {
	j.boxes(func(b box, lines []*line) {
		lines = slices.DeleteFunc(slices.Clone(lines), func(l *line) bool { return l.state() == stateAcknowledged })
		var open []*line // incidents
		var before *line // the last line of the message before
		ended := false   // an incident, by this message
		for i, l := range lines {
			if ended = ended || slices.ContainsFunc(open, l.closes); l.Ends {
				open = slices.DeleteFunc(open, l.closes)
			} else if b.to == pager {
				open = append(open, l)
			}
			if i+1 < len(lines) && lines[i+1].message == l.message {
				continue // The latest news of a message counts.
			}
			same := before != nil && before.Ends == l.Ends && (l.Ends || before.story == l.story)
			j.excused(when(l.correction && same && !ended, needlessCorrection))
			before, ended = l, false
		}
	})
}

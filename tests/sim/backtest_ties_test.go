package sim

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/series"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/batch"
	"github.com/dmonitor/dmonitor/services/mailer/quiet"
)

// A backtest has one mailer and no latencies. If two things are due together, three real mailers may take them in another order: see the
// limits of package backtester. The examiner counts such close calls, and fails if there are many.

// comparison has what a backtest says about a failure, and what has arrived in a world.
type comparison struct {
	world   *lived
	failure *failure
	said    []backtest.Notification
	inboxes map[string][]backtest.Notification // about all failures, by name
	tied    tied

	byChance bool // no tie is known to explain the difference, but the sides could have agreed
}

// given returns the comparison with what could have happened instead.
func (c comparison) given(chances *chances) comparison {
	c.byChance = !alike(c.said, c.settled(), leeway) && !c.showsFault() && chances.agreeOn(c.failure.name())
	return c
}

// showsFault reports whether the world has doubled a message, or has left out the end for somebody who got the beginning. No chance
// excuses that.
func (c comparison) showsFault() bool {
	isDoubled := func(n backtest.Notification) bool { return isDouble(n, c.arrived()) }
	has := func(kind backtest.Kind, to string) bool {
		return slices.ContainsFunc(c.arrived(), func(n backtest.Notification) bool { return n.To == to && n.Kind == kind })
	}
	isLostEnd := func(n backtest.Notification) bool {
		return n.Kind == backtest.End && has(backtest.Down, n.To) && !has(backtest.End, n.To)
	}
	return slices.ContainsFunc(c.extra(), isDoubled) || slices.ContainsFunc(c.said, isLostEnd)
}

// tied is what the check's earlier failures hand on.
type tied struct {
	at   time.Time     // the end of the last one that had a close call
	last time.Time     // the end of the last one
	by   time.Duration // how long those of the present series lasted that had a close call; delays may differ by that much
}

// before returns what counts for a failure: nothing adds up if it begins a series.
func (t tied) before(f *failure) tied {
	if f.from.Sub(t.last) >= upForGood {
		t.by = 0
	}
	return t
}

// after returns what a failure hands on.
func (t tied) after(f *failure, moved time.Duration) tied {
	t.last = f.until
	if moved > 0 {
		t.at = f.until
		t.by += moved
	}
	return t
}

func (c comparison) arrived() []backtest.Notification { return c.inboxes[c.failure.name()] }

// missing returns the messages that only the backtest has, and extra those that only the inboxes have.
func (c comparison) missing() []backtest.Notification { return without(c.said, c.arrived()) }
func (c comparison) extra() []backtest.Notification   { return without(c.arrived(), c.said) }

// sidesOf returns the messages that only the side of one of them has, and those that only the other side has.
func (c comparison) sidesOf(n backtest.Notification) (own, other []backtest.Notification) {
	if slices.Contains(c.extra(), n) {
		return c.extra(), c.missing()
	}
	return c.missing(), c.extra()
}

// settled returns what would have arrived if each close call had gone as in the backtest. All other differences stay.
func (c comparison) settled() []backtest.Notification {
	if c.byChance {
		return c.said
	}
	all := slices.DeleteFunc(slices.Clone(c.arrived()), func(n backtest.Notification) bool {
		return slices.Contains(c.extra(), n) && c.isCloseCall(n, c.missing())
	})
	for _, n := range c.missing() {
		if c.isCloseCall(n, c.extra()) {
			all = append(all, n)
		}
	}
	slices.SortStableFunc(all, func(a, b backtest.Notification) int { return a.Time.Compare(b.Time) })
	return all
}

func without(all, others []backtest.Notification) []backtest.Notification {
	return slices.DeleteFunc(slices.Clone(all), func(n backtest.Notification) bool {
		return slices.ContainsFunc(others, func(o backtest.Notification) bool { return o.To == n.To && o.Kind == n.Kind && isNear(o.Time, n.Time) })
	})
}

func isNear(a, b time.Time) bool { return a.Sub(b).Abs() <= leeway }

// isCloseCall reports whether a tie explains a message that only one side has. instead are those that only the other side has.
func (c comparison) isCloseCall(n backtest.Notification, instead []backtest.Notification) bool {
	isMoved := func(o backtest.Notification) bool {
		return c.isMovedByTie(n, o) || c.followsTie(n, o) || c.waitsUntilNext(n, o)
	}
	if slices.ContainsFunc(instead, isMoved) {
		return true
	}
	if n.Kind == backtest.End {
		return c.endsTiedBeginning(n) || c.flapsOneFailureLate(n)
	}
	return c.mayBeLeftOut(n)
}

// mayBeLeftOut reports whether a message was due together with something that makes it needless.
func (c comparison) mayBeLeftOut(n backtest.Notification) bool {
	return isNear(n.Time, c.failure.until) || c.meetsAnswer(n) || c.meetsParent(n) || c.isBarelyAReminder(n) || c.isShiftedPastAChange(n) ||
		c.inheritsPastAChange(n) || c.remindsOfMoved(n) || c.isFirstElsewhere(n) || c.meetsFirstAttempt(n) || c.ringsTooLate(n) ||
		c.flapsOneFailureLate(n) || c.catchesUp(n) || c.barelyFlapsAgain(n) || c.followsSilentCall(n) || c.meetsEarlierEnd(n) ||
		c.meetsEndOfHistory(n) || c.precedesFirstElsewhere(n)
}

// meetsEndOfHistory reports whether a message was due just as the story ended. A side that is a second later sends it afterwards.
func (c comparison) meetsEndOfHistory(n backtest.Notification) bool {
	return isNear(n.Time, c.world.end)
}

// meetsEarlierEnd reports whether the failures of a flapping check before this one add up to just the delay of a call. On one side, that call
// was due as the last of them ended, and was used up without ringing. A real phone reports that, and the outbox calls again. The phones of
// the world and of the backtest don't.
func (c comparison) meetsEarlierEnd(n backtest.Notification) bool {
	isFirstCall := n.Kind == backtest.Down && strings.HasPrefix(n.To, "call/")
	flaps := c.hasRemark(func(r *events.Remark) bool { return r.Cause == events.ByFlapping })
	if !isFirstCall || !flaps || !isNear(n.Time, c.failure.from) {
		return false
	}
	headStart := c.headStart(c.world.fate.catalog(c.world.files), n.Time)
	from := n.Time.Add(-headStart)
	return headStart > 0 && c.isDue(n.To, from.Add(-leeway), n.Time) && !c.isDue(n.To, from.Add(leeway), n.Time)
}

// hasRemark reports whether the world has some kind of remark about the failure.
func (c comparison) hasRemark(is func(*events.Remark) bool) bool {
	return slices.ContainsFunc(c.world.bus.remarks, func(s stored[events.Remark]) bool { return s.message.Outage == c.failure.id() && is(&s.message) })
}

// isDue reports whether an address is due at a moment, if the delays count from another one.
func (c comparison) isDue(address string, from, at time.Time) bool {
	catalog := c.world.fate.catalog(c.world.files)
	people, _ := oncall.DueNow(catalog, oncall.Recipients(catalog, c.failure.check), from, at)
	return slices.ContainsFunc(people, func(p oncall.Person) bool { return p.Address == address })
}

// flappingKnownBy returns the last line that an address got about the check before this failure, if that says FLAPPING; otherwise nil.
// The news of an acknowledgement doesn't count.
func (c comparison) flappingKnownBy(address string) *line {
	var last *line
	for _, m := range c.world.post {
		if m.to != address || m.arrived.After(c.failure.from) {
			continue
		}
		for _, l := range linesOf(m) {
			isOfCheck := slices.ContainsFunc(c.world.fate.failures, func(f failure) bool { return f.id() == l.story && f.check == c.failure.check })
			if isOfCheck && l.state() != stateAcknowledged {
				last = l
			}
		}
	}
	if last == nil || last.state() != stateFlapping {
		return nil
	}
	return last
}

// barelyFlapsAgain is isBarelyAReminder for a check that flaps. There, the last message may be about an earlier failure.
func (c comparison) barelyFlapsAgain(n backtest.Notification) bool {
	last := c.flappingKnownBy(n.To)
	return last != nil && isNear(last.arrived.Add(time.Minute), n.Time)
}

// followsSilentCall reports whether the call that says FLAPPING has met the answer to an earlier failure, and was used up without ringing.
// A real phone reports that, and the outbox calls again. The world's phones don't.
func (c comparison) followsSilentCall(n backtest.Notification) bool {
	last := c.flappingKnownBy(n.To)
	if n.Kind != backtest.Down || last == nil || last.isNews() || c.failure.from.Sub(last.arrived) >= quiet.SteadyAfter {
		return false
	}
	return slices.ContainsFunc(c.world.given[last.story], func(a answer) bool { return isNear(a.at, last.arrived) })
}

// isCoveredLate reports whether nobody was due at once, and a mailer that looked at the outage only later took it for behind its parent.
// All of its delays count from another moment then.
func (c comparison) isCoveredLate() bool {
	const looksAfter = 21 * time.Second
	return slices.ContainsFunc(c.world.bus.remarks, func(s stored[events.Remark]) bool {
		r := &s.message
		isFirstCover := r.Outage == c.failure.id() && r.Cause == events.ByParent && r.Step == 1
		return isFirstCover && isNear(r.Time, c.failure.from.Add(looksAfter)) && len(c.dueAtOnce(c.failure.from)) == 0
	})
}

// catchesUp reports whether a late cover has put off somebody's first step for so long that her next one comes with it. In the backtest, an
// answer came between them.
func (c comparison) catchesUp(n backtest.Notification) bool {
	isExtraStep := n.Kind == backtest.Down && n.Person != "" && slices.Contains(c.extra(), n)
	return isExtraStep && c.isCoveredLate() && slices.ContainsFunc(c.extra(), func(first backtest.Notification) bool {
		comesWithIt := first.Person == n.Person && first.To != n.To && isNear(first.Time, n.Time)
		return comesWithIt && slices.ContainsFunc(c.missing(), func(said backtest.Notification) bool {
			return c.followsTie(said, first) && c.isShiftedPastAChange(said)
		})
	})
}

// flapsOneFailureLate reports whether a message differs because an earlier failure was covered late, and didn't count in the world. So the
// backtest begins to flap with one failure, and the world with the next.
func (c comparison) flapsOneFailureLate(n backtest.Notification) bool {
	const staysDownAfter = 5 * time.Minute
	isExtra := slices.Contains(c.extra(), n) && !isDouble(n, c.extra())
	switch {
	case !c.followsLateCover():
		return false
	case c.hasRemark(func(r *events.Remark) bool { return r.Kind == events.Flapping }): // Only the world has news about this failure.
		from := c.failure.from.Add(-c.headStart(c.world.fate.catalog(c.world.files), n.Time))
		return n.Kind == backtest.Reminder || n.Kind == backtest.Down && isExtra && len(c.said) == 0 && c.isDue(n.To, from, n.Time.Add(leeway))
	case c.hasRemark(func(r *events.Remark) bool { return r.Cause == events.ByFlapping }), len(c.recentFailures())+1 < quiet.FlapsAfter:
		return false
	case slices.Contains(c.extra(), n): // Only the backtest flaps, so it lacks the end.
		knows := slices.ContainsFunc(c.arrived(), func(o backtest.Notification) bool { return o.To == n.To && o.Kind == backtest.Down })
		return n.Kind == backtest.End && isExtra && knows && isNear(n.Time, c.failure.until)
	default: // Its reminder says that the check has stayed down.
		wait := n.Time.Sub(c.failure.from) - staysDownAfter // for the run of a parent
		return n.Kind == backtest.Reminder && wait >= -leeway && wait <= quiet.ParentTimeout
	}
}

// recentFailures returns the earlier failures of the check that may count towards flapping.
func (c comparison) recentFailures() (all []failure) {
	for _, f := range c.world.fate.failures {
		if f.check == c.failure.check && f.from.Before(c.failure.from) && c.failure.from.Sub(f.from) <= quiet.FlapsWithin {
			all = append(all, f)
		}
	}
	return all
}

func (c comparison) followsLateCover() bool {
	return slices.ContainsFunc(c.recentFailures(), func(f failure) bool { return comparison{world: c.world, failure: &f}.isCoveredLate() })
}

func (c comparison) dueAtOnce(at time.Time) []string {
	catalog := c.world.fate.catalog(c.world.files)
	return oncall.AtOnce(catalog, oncall.Recipients(catalog, c.failure.check), at)
}

// ringsTooLate reports whether a call may have waited for a rival until its failure was over. No phone rings then.
func (c comparison) ringsTooLate(n backtest.Notification) bool {
	return strings.HasPrefix(n.To, "call/") && c.failure.until.Sub(n.Time) <= batch.DefaultWaits.Follow && c.hasRival(n)
}

// isFirstElsewhere reports whether a message is a reminder on one side, and its recipient's first message on the other. Whether a tie
// explains that she lacks the one before is judged with that one.
func (c comparison) isFirstElsewhere(n backtest.Notification) bool {
	_, other := c.sidesOf(n)
	return slices.ContainsFunc(other, func(o backtest.Notification) bool {
		return o.To == n.To && o.Kind != n.Kind && o.Kind != backtest.End && isNear(o.Time, n.Time)
	})
}

// precedesFirstElsewhere reports whether a reminder comes before its recipient's first message on the other side, which an answer has put off.
func (c comparison) precedesFirstElsewhere(n backtest.Notification) bool {
	own, other := c.sidesOf(n)
	isFirst := func(o backtest.Notification) bool { return o.To == n.To && o.Kind == backtest.Down }
	early, late := slices.IndexFunc(own, isFirst), slices.IndexFunc(other, isFirst)
	if n.Kind != backtest.Reminder || early < 0 || late < 0 {
		return false
	}
	answerIsOver := c.answered().until.Before(n.Time.Add(leeway))
	return !isDouble(n, own) && answerIsOver && c.meetsAnswer(own[early]) && other[late].Time.After(n.Time)
}

// isDouble reports whether the recipient of a message has another one within a minute, and either both are ends or neither is.
func isDouble(n backtest.Notification, all []backtest.Notification) bool {
	near := slices.DeleteFunc(slices.Clone(all), func(o backtest.Notification) bool {
		return o.To != n.To || (o.Kind == backtest.End) != (n.Kind == backtest.End) || o.Time.Sub(n.Time).Abs() >= time.Minute-leeway
	})
	return len(near) > 1
}

// remindsOfMoved reports whether the other side leaves out a reminder, because a tie has moved its recipient's last message into the minute
// before it.
func (c comparison) remindsOfMoved(n backtest.Notification) bool {
	own, other := c.sidesOf(n)
	return n.Kind == backtest.Reminder && slices.ContainsFunc(other, func(moved backtest.Notification) bool {
		isJustBefore := moved.To == n.To && moved.Time.Before(n.Time) && n.Time.Sub(moved.Time) < time.Minute
		return isJustBefore && slices.ContainsFunc(own, func(o backtest.Notification) bool { return c.isMovedByTie(o, moved) })
	})
}

// meetsFirstAttempt reports whether somebody is due only until the first attempt has ended. Till then delays count from a minute later. In a
// series that moment is in the past, and another person may have been next in the rota.
func (c comparison) meetsFirstAttempt(n backtest.Notification) bool {
	if n.Kind != backtest.Down || len(c.said) == 0 {
		return false
	}
	atOnce := n
	atOnce.Time = c.said[0].Time
	if c.isMovedByTie(atOnce, n) { // It may have waited for another check of its host.
		n = atOnce
	}
	if !isNear(n.Time, atOnce.Time) {
		return false
	}
	from := n.Time.Add(-c.headStart(c.world.fate.catalog(c.world.files), n.Time))
	return !c.isDue(n.To, from, n.Time) && c.isDue(n.To, from.Add(latest), n.Time)
}

// waitsUntilNext reports whether two messages are the same one, which has met the first attempt on one side. On the other side it comes when
// its recipient is next in this failure alone, or when what has suppressed the failure at that moment ends. So both sides notify her, once.
func (c comparison) waitsUntilNext(a, b backtest.Notification) bool {
	if b.Time.Before(a.Time) {
		a, b = b, a
	}
	if !isSame(a, b) || !c.meetsFirstAttempt(a) || !c.isDue(b.To, c.failure.from, b.Time.Add(leeway)) {
		return false
	}
	hasJustBecomeDue := !c.isDue(b.To, c.failure.from, b.Time.Add(-leeway))
	answerEnds := c.hasRemark(func(r *events.Remark) bool { return r.Kind == events.Unacknowledged && isNear(r.Time, b.Time) })
	changeEnds := slices.ContainsFunc(c.changes(b), func(change span) bool { return isNear(change.until, b.Time) })
	return hasJustBecomeDue || answerEnds || changeEnds
}

// headStart returns by how much the failures just before this one have shortened its delays by a moment.
func (c comparison) headStart(catalog events.Catalog, at time.Time) time.Duration {
	var outages []series.Outage
	for _, f := range c.world.fate.failures {
		if f.check != c.failure.check || f.from.After(at) {
			continue
		}
		o := series.Outage{Opened: f.from, Closed: f.until}
		for _, r := range c.world.bus.remarks {
			if r.message.Outage == f.id() && !r.at.After(at) {
				o.Remarks = append(o.Remarks, &r.message)
			}
		}
		outages = append(outages, o)
	}
	plans := series.Plans{Catalog: catalog, Silences: c.world.fate.silences, Windows: c.hostFile().Windows, Check: c.failure.check}
	return series.HeadStart(outages, plans, at)
}

// inheritsTie reports whether a message depends on a delay that began in an earlier failure, which had a close call.
func (c comparison) inheritsTie(n backtest.Notification) bool {
	followsAtOnce := c.failure.from.Sub(c.tied.at) < upForGood
	left := c.failure.until.Sub(n.Time)
	mayPassTheEnd := left >= 0 && left < c.tied.by
	if n.Kind != backtest.Down || !followsAtOnce && !mayPassTheEnd {
		return false
	}
	return !slices.Contains(c.dueAtOnce(n.Time), n.To)
}

// changesInherited returns the changes and the acknowledgement into which an earlier failure's close call may have moved a message.
func (c comparison) changesInherited(n backtest.Notification) []span {
	return slices.DeleteFunc(append(c.changes(n), c.answered()), func(change span) bool {
		isInReach := change.from.After(n.Time.Add(-leeway)) && change.from.Sub(n.Time) <= c.tied.by+leeway
		return !isInReach || !c.inheritsTie(n)
	})
}

// inheritsPastAChange reports whether an earlier failure's close call may have moved a message to where it is needless. While
// a check flaps, people get one message for all its failures. So if one is due as this failure begins, the other side may have had it before.
func (c comparison) inheritsPastAChange(n backtest.Notification) bool {
	wasDueBefore := isNear(n.Time, c.failure.from) && c.hasRemark(func(r *events.Remark) bool { return r.Cause == events.ByFlapping })
	return slices.ContainsFunc(c.changesInherited(n), c.coversTheRest) || c.inheritsTie(n) && wasDueBefore
}

// inheritsWait reports whether an earlier failure's close call may have moved a message into a change that ends at about some moment.
func (c comparison) inheritsWait(n backtest.Notification, until time.Time) bool {
	return slices.ContainsFunc(c.changesInherited(n), func(change span) bool {
		if change == c.answered() {
			return c.isDueAfterAnswer(n.To, until)
		}
		return isNear(change.until, until)
	})
}

// isAnsweredAtEnd reports whether an answer was due just as the failure ended, so that only one side may have it.
func (c comparison) isAnsweredAtEnd() bool {
	first, wasNotified := c.world.notified[c.failure.id()]
	meetsEnd := func(a answer) bool { return a.at.IsZero() && isNear(first.Add(a.after), c.failure.until) }
	return wasNotified && slices.ContainsFunc(c.world.fate.failures, func(f failure) bool {
		return f.id() == c.failure.id() && slices.ContainsFunc(f.answers, meetsEnd)
	})
}

// isCoveredAtEnd reports whether a parent's recovery began a wait just as the failure ended. A side that hears of the failure's end first has
// no such wait, and counts the failure's time towards the delays of the next one.
func (c comparison) isCoveredAtEnd() bool {
	return c.hasRemark(func(r *events.Remark) bool {
		isWait := r.Kind == events.Suppressed && r.Cause == events.ByParent && !r.Until.IsZero()
		return isWait && isNear(r.Time, c.failure.until)
	})
}

// lostToCover returns how much of the failure may count towards the next one on one side only. A parent has taken over from another cause,
// and a mailer has happened to note that before the parent's recovery. Its remark then has no end.
func (c comparison) lostToCover() time.Duration {
	var before *events.Remark
	for _, s := range c.world.bus.remarks {
		r := &s.message
		if r.Outage != c.failure.id() || r.Kind != events.Suppressed || r.Event.Ends() {
			continue
		}
		takesOver := before != nil && before.Cause != events.ByParent && r.Cause == events.ByParent && r.Until.IsZero()
		if takesOver && len(c.arrived()) == 0 {
			return max(0, c.failure.until.Sub(c.coverEnded()))
		}
		before = r
	}
	return 0
}

// handsOn returns by how much a close call of the failure may move the delays of the next one.
func (c comparison) handsOn() time.Duration {
	if c.isTied() || c.isCoveredAtEnd() {
		return c.failure.until.Sub(c.failure.from)
	}
	return c.lostToCover()
}

// isTied reports whether the failure had a close call.
func (c comparison) isTied() bool { return !alike(c.settled(), c.arrived(), 0) }

// isMovedByTie reports whether two messages are the same one, which has waited on one side.
func (c comparison) isMovedByTie(a, b backtest.Notification) bool {
	if !isSame(a, b) {
		return false
	}
	if b.Time.Before(a.Time) {
		a, b = b, a
	}
	if a.Kind != backtest.End && (c.waitsForAnswer(a, b.Time) || c.waitsForParent(a, b.Time) || c.inheritsWait(a, b.Time)) {
		return true
	}
	if c.inheritsTie(a) && b.Time.Sub(a.Time) <= c.tied.by+leeway || c.endsPause(a, b) {
		return true
	}
	return b.Time.Sub(a.Time) <= batch.DefaultWaits.Recover+leeway && c.hasRival(a) || slices.Contains(c.said, b) && c.waitsForSecondPause(a, b.Time)
}

// endsPause reports whether a message has waited for a pause that only the world has. It then arrives with one about another host.
func (c comparison) endsPause(said, arrived backtest.Notification) bool {
	if !slices.Contains(c.arrived(), arrived) || arrived.Time.Sub(said.Time) > batch.DefaultPauses.Longest+leeway {
		return false
	}
	return slices.ContainsFunc(c.world.post, func(m *message) bool {
		isOtherHost := func(item letter.Item) bool { return item.Outage.Host != c.failure.check.Host }
		return m.to == arrived.To && m.arrived.Equal(arrived.Time) && m.items[0].Waited != nil && slices.ContainsFunc(m.items, isOtherHost)
	})
}

// waitsForSecondPause reports whether a message has waited until some moment in a storm that only the backtest has. While it waits for its
// host, only its own mailer counts it towards a storm.
func (c comparison) waitsForSecondPause(n backtest.Notification, until time.Time) bool {
	pauses := batch.DefaultPauses
	hosts := map[string]bool{c.failure.check.Host: true}
	var began time.Time
	for _, f := range c.world.fate.failures {
		for _, o := range c.inboxes[f.name()] {
			if o.To == n.To && o.Time.Before(n.Time) && n.Time.Sub(o.Time) <= pauses.First+pauses.Calm {
				hosts[f.check.Host] = true
				began = later(began, o.Time)
			}
		}
	}
	return len(hosts) > batch.Trickle && isNear(began.Add(3*pauses.First), until)
}

func isSame(a, b backtest.Notification) bool {
	return a.To == b.To && a.Person == b.Person && a.Kind == b.Kind
}

// endsTiedBeginning reports whether a tie has decided that the recipient of an end knows of the outage. Nobody else may lack an end.
func (c comparison) endsTiedBeginning(end backtest.Notification) bool {
	isBeginning := func(n backtest.Notification) bool { return n.To == end.To && n.Kind == backtest.Down }
	own := c.said
	other := c.arrived()
	if !slices.Contains(own, end) {
		own, other = other, own
	}
	if i := slices.IndexFunc(other, isBeginning); i >= 0 {
		return isNear(other[i].Time, c.failure.until) || other[i].Time.After(c.failure.until) && c.endsPause(end, other[i]) // One message has said that it was down.
	}
	if i := slices.IndexFunc(own, isBeginning); i >= 0 {
		return c.mayBeLeftOut(own[i])
	}
	// STEADY goes to those who got FLAPPING, which may have been about an earlier failure.
	isSteady := isNear(end.Time, c.failure.until.Add(quiet.SteadyAfter))
	worldIsRight := slices.Contains(c.arrived(), end) == (c.flappingKnownBy(end.To) != nil)
	return isSteady && worldIsRight && !isDouble(end, own) && c.failure.from.Sub(c.tied.at) < quiet.SteadyAfter
}

// hasRival reports whether a message was due together with one about another failure. Either may be the one that waits: for the pause of a
// storm, or for the other checks of its host.
func (c comparison) hasRival(n backtest.Notification) bool {
	return slices.ContainsFunc(c.world.fate.failures, func(f failure) bool {
		getsWithin := func(wait time.Duration) bool {
			return slices.ContainsFunc(c.inboxes[f.name()], func(o backtest.Notification) bool {
				return o.To == n.To && o.Time.Sub(n.Time).Abs() <= wait+leeway
			})
		}
		switch {
		case f.check == c.failure.check:
			return false
		case f.check.Host == c.failure.check.Host:
			return isNear(f.until, n.Time) || getsWithin(batch.DefaultWaits.Follow)
		default:
			return getsWithin(batch.DefaultPauses.First)
		}
	})
}

// meetsAnswer reports whether a message was due just as somebody acknowledged the outage.
func (c comparison) meetsAnswer(n backtest.Notification) bool {
	return slices.ContainsFunc(c.world.bus.remarks, func(s stored[events.Remark]) bool {
		r := &s.message
		return r.Outage == c.failure.id() && r.Kind == events.Acknowledged && isNear(r.Time, n.Time)
	})
}

// answered returns the time in which the failure was acknowledged. That happens once at most; if it didn't, the time begins never.
func (c comparison) answered() span {
	answer := span{never, never}
	for _, s := range c.world.bus.remarks {
		switch r := &s.message; {
		case r.Outage != c.failure.id():
		case r.Kind == events.Acknowledged:
			answer = span{r.Time, cmp.Or(r.Ends, never)}
		case r.Kind == events.Unacknowledged:
			answer.until = r.Time
		}
	}
	return answer
}

// waitsForAnswer reports whether a message has met an acknowledgement, and is due again at about some moment.
func (c comparison) waitsForAnswer(n backtest.Notification, until time.Time) bool {
	return c.meetsAnswer(n) && c.isDueAfterAnswer(n.To, until)
}

// isDueAfterAnswer reports whether the acknowledgement ends at about some moment, or the delay of an address does. Delays count anew
// only after "Remind me".
func (c comparison) isDueAfterAnswer(address string, at time.Time) bool {
	return isNear(c.answered().until, at) || c.hasRemark(func(r *events.Remark) bool {
		return !r.Ends.IsZero() && c.isDue(address, r.Ends, at.Add(leeway)) && !c.isDue(address, r.Ends, at.Add(-leeway))
	})
}

func (c comparison) meetsParent(n backtest.Notification) bool { return len(c.parentsMet(n)) > 0 }

// waitsForParent reports whether a message has met a parent whose cover may last until some moment: the child is checked once more first.
func (c comparison) waitsForParent(n backtest.Notification, until time.Time) bool {
	return slices.ContainsFunc(c.parentsMet(n), func(f failure) bool { return until.Sub(f.until) <= interval+timeout+leeway })
}

// parentsMet returns the failures of the host's parent that ended just as a message was due, or of which people heard just then.
func (c comparison) parentsMet(n backtest.Notification) []failure {
	if len(c.hostFile().Parents) == 0 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(c.world.fate.failures), func(f failure) bool { return f.check != gateway || !c.hasNewsAt(&f, n.Time) })
}

// hostFile returns the file of the host that has failed, or an empty one.
func (c comparison) hostFile() events.HostFile {
	for _, h := range c.world.files.Hosts {
		if h.Host == c.failure.check.Host {
			return h
		}
	}
	return events.HostFile{}
}

// hasNewsAt reports whether a failure has ended at about some moment, or somebody has got a message about it.
func (c comparison) hasNewsAt(f *failure, at time.Time) bool {
	return isNear(f.until, at) || slices.ContainsFunc(c.inboxes[f.name()], func(n backtest.Notification) bool { return isNear(n.Time, at) })
}

// isBarelyAReminder reports whether a reminder was due a minute after its recipient's last message. An earlier one is left out.
func (c comparison) isBarelyAReminder(n backtest.Notification) bool {
	return n.Kind == backtest.Reminder && slices.ContainsFunc(c.arrived(), func(o backtest.Notification) bool {
		return o.To == n.To && isNear(o.Time.Add(time.Minute), n.Time)
	})
}

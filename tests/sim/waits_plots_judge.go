package sim

import (
	"slices"
	"time"
)

// hostAnswersAfter is how long a gateway covers a host that answers.
const hostAnswersAfter = 10 * time.Minute

// isBlip reports whether an outage was surely too short, and nobody has heard of it or silenced it.
func (j *judge) isBlip(x *story) bool {
	tooShort := x.shortestWait() > 0 && x.until.Before(j.dueSoonest(x))
	if !tooShort || j.planned(x.host).touch(x.from.Add(-recovery), x.until.Add(recovery)) || len(x.answered) > 0 {
		return false
	}
	return j.calm(x.from, x.until) && !j.flapped(x) && j.firstAttempt(x, func(*message) bool { return true }) == nil
}

// knownSince returns from when on the mailers count an outage. If its date is still in the future when the last of them starts, they can't
// know how long it has lasted.
func (j *judge) knownSince(x *story) time.Time {
	allRestarted := never
	for _, n := range j.nodes {
		allRestarted = earlier(allRestarted, n.starts[len(n.starts)-1])
	}
	since := later(x.since, x.from)
	if x.dated.After(allRestarted) {
		return later(since, allRestarted)
	}
	return since
}

// behind returns when an outage of its parent may have covered a check. A blip covers only the beginning of the check's outages, or what
// directly follows another cover of that parent.
func (j *judge) behind(h *host, parent *story) (s spans) {
	wait := (&story{host: h}).wait() // After the recovery, the check waits again.
	whole := parent.widened(forParents+unsure, max(h.def.Interval.Duration()+timeout, wait)+unsure)
	if h.answers {
		whole.until = earlier(whole.until, j.knownSince(parent).Add(hostAnswersAfter+unsure))
	}
	if !j.isBlip(parent) {
		return spans{whole}
	}
	j.count(waitsBlips)
	add := func(from, excused time.Time) {
		part := span{later(from, whole.from), earlier(excused.Add(max(checkedIn(h), wait)+unsure), whole.until)}
		if !part.until.Before(part.from) {
			s = append(s, part)
		}
	}
	for _, x := range j.stories {
		switch {
		case x.host == h:
			add(earlier(x.since, x.known[0]).Add(-unsure), later(x.since, x.from).Add(x.wait()))
		case x.host == h.parent && x.place > 0 && !j.isBlip(x):
			add(x.from, x.until)
		}
	}
	return s
}

// waitsEndWithTheMajority makes sure that those who are on duty hear of an outage that is waiting when the majority is lost.
func (j *judge) waitsEndWithTheMajority() {
	from, by := j.loss.from, j.loss.from.Add(byTurnWithin)
	hasDisk := func(n *node) bool { return !n.diskless.contain(from, by) }
	if from.IsZero() || slices.ContainsFunc(j.nodes[1:], hasDisk) || !j.sameNodes(from.Add(-recovery), by) || j.team(by).from.After(longAgo) {
		return
	}
	for _, x := range j.stories {
		if !j.onlyWaits(x, from, by) {
			continue
		}
		for _, to := range everybody {
			if !j.isOnDuty(to, from, by) || !j.reachable(to, from, by) {
				continue
			}
			j.count(waitsLost)
			if !j.toldBy(x, to, by) {
				j.broken(10, to, x.topic, by, "no notification of %s, which waited when the majority was lost", x.id)
			}
		}
	}
}

// onlyWaits reports whether an outage waits at one moment, and lasts until another, and nothing but `for` keeps people from hearing of it.
func (j *judge) onlyWaits(x *story, from, until time.Time) bool {
	if x.host == nil || !x.from.Before(from) || !from.Before(j.dueSoonest(x)) || !x.host.downs.contain(x.from, until) {
		return false
	}
	hasParent := func(y *story) bool {
		return y.host != nil && y.host == x.host.parent && (!j.isBlip(y) || y.until.After(from))
	}
	if slices.ContainsFunc(j.stories, hasParent) || j.planned(x.host).touch(x.from.Add(-recovery), until.Add(recovery)) {
		return false
	}
	return len(x.answered) == 0 && !j.flapped(x) && j.calm(x.from, from.Add(-time.Second))
}

// isOnDuty reports whether somebody is notified at once at each moment from one until another.
func (j *judge) isOnDuty(to string, from, until time.Time) bool {
	t := j.team(from)
	r := t.entry(to)
	if r == nil || r.After > 0 || !hours(r).contain(from.Add(-unsure), until) {
		return false
	}
	return !t.offDuty(to, from.Add(-unsure)) && !t.offDuty(to, until)
}

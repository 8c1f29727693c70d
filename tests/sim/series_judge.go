package sim

import (
	"slices"
	"time"
)

// The delays of a check that fails again and again add up. The judge works out by itself between which bounds that sum lies.

const (
	upForGood = 5 * time.Minute // after so long without an outage, delays start anew
	staysDown = 5 * time.Minute // an outage that lasts so long is news although its check is flapping
)

// justBefore returns the outages that precede one with pauses below a limit, the latest first.
func (j *judge) justBefore(x *story, pause time.Duration) (all []*story) {
	next := x
	for _, y := range slices.Backward(j.stories) {
		isEarlier := y.topic == x.topic && y.place > 0 && y.place < x.place
		if !isEarlier {
			continue
		}
		if y.removed || next.decided.Sub(y.loggedEnd) >= pause {
			break
		}
		all = append(all, y)
		next = y
	}
	return all
}

// mostHeadStart returns by how much earlier outages may have shortened the delays of one by a moment.
func (j *judge) mostHeadStart(x *story, at time.Time) (sum time.Duration) {
	planned := j.planned(x.host)
	for _, y := range j.justBefore(x, upForGood+unsure) {
		allKnow := j.calm(y.decided, at)
		if allKnow && y.answered.contain(x.decided, at) {
			return 0
		}
		for t := y.decided.Add(-maxSkew); t.Before(y.loggedEnd.Add(maxSkew)); t = t.Add(time.Second) {
			if !allKnow || !planned.contain(t, t.Add(time.Second)) {
				sum += time.Second
			}
		}
	}
	return sum
}

// leastHeadStart returns by how much they surely have.
func (j *judge) leastHeadStart(x *story, at time.Time) (sum time.Duration) {
	wasAnswered := slices.ContainsFunc(j.justBefore(x, upForGood+unsure), func(y *story) bool { return len(y.answered) > 0 })
	if wasAnswered || j.wrongClocks {
		return 0
	}
	for _, y := range j.justBefore(x, upForGood-unsure) {
		if !j.covered(x.host, y.decided, at) && !j.mayWait(y, y.decided) {
			sum += max(y.loggedEnd.Sub(y.decided)-unsure, 0)
		}
	}
	return sum
}

// leftOf returns what earlier outages have surely left of the delay of a line's recipient. In a rota, she may be next after somebody who was
// on call then.
func (j *judge) leftOf(delay time.Duration, x *story, l *line) time.Duration {
	headStart := j.mostHeadStart(x, l.began)
	if then, _ := j.soonest(l.to, x.decided.Add(-unsure-headStart), x.decided); then > 0 {
		delay = min(delay, then)
	}
	return delay - headStart
}

// stayingDownIsNews judges what promise 3 means for flapping: whoever was sent FLAPPING hears of the first outage that lasts.
func (j *judge) stayingDownIsNews() {
	for _, x := range j.stories {
		if x.host == nil || x.place == 0 || j.followsLongOutage(x) {
			continue
		}
		for _, to := range everybody {
			j.hearsThatItStaysDown(x, to)
		}
	}
}

func (j *judge) followsLongOutage(x *story) bool {
	return slices.ContainsFunc(j.stories, func(y *story) bool {
		isEarlier := y.topic == x.topic && y.place > 0 && y.place < x.place
		return isEarlier && y.until.Sub(y.decided) > staysDown-unsure
	})
}

func (j *judge) hearsThatItStaysDown(x *story, to string) {
	for _, l := range j.inbox[box{to, x.topic}] {
		if !isFlapping(l) || l.arrived.After(x.from.Add(j.patience)) {
			continue
		}
		due := x.from.Add(j.patience + staysDown)
		by := j.settled(to, due)
		isOwed := by.Before(j.end) && j.free(x, x.from, by) && j.due(x, to, due, x.from) && j.due(x, to, by, x.from)
		if !isOwed || !j.calm(due.Add(-j.patience), by) {
			continue
		}
		j.count("outages that stay down after flapping")
		if j.last(box{to, x.topic}, by) == l {
			j.broken(3, to, x.topic, by, "%s stays down after flapping, and no message says so", x.id)
		}
	}
}

package scheduler

import (
	"context"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// lists knows which lists of hosts wait, because they lack many hosts (confdir.HoldLists), and whether somebody has accepted them.
type lists struct {
	waiting  []events.GroupList // as they are on the bus
	accepted map[string]bool    // by group
	requests chan acceptance    // from operators
}

// acceptance is a request of an operator.
type acceptance struct {
	events.Acceptance
	answer func(events.AcceptanceResult)
}

func newLists() lists {
	return lists{accepted: map[string]bool{}, requests: make(chan acceptance, 16)}
}

// handleAcceptance passes a request of an operator on to run.
func (c *contributor) handleAcceptance(a events.Acceptance, answer func(events.AcceptanceResult)) {
	select {
	case c.lists.requests <- acceptance{a, answer}:
	default:
		answer(events.AcceptanceResult{Node: c.node, Failure: "too many requests at the same time; try again in a moment"})
	}
}

func (l *lists) isAccepted(group string) bool { return l.accepted[group] }

// noteLists handles what the bus has of this node's groups.
func (c *contributor) noteLists(all []events.GroupList) {
	c.lists.stored(all)
	c.report.updateLists(c.lists.waiting)
}

// stored notes what the bus has of this node's groups.
func (l *lists) stored(all []events.GroupList) {
	l.waiting = nil
	clear(l.accepted)
	for _, one := range all {
		if one.Waits != nil {
			l.waiting = append(l.waiting, one)
		}
	}
}

// due reports whether a list has waited long enough, or was accepted but couldn't be published.
func (l *lists) due(now time.Time) bool {
	for _, one := range l.waiting {
		if !now.Before(one.Waits.Until) || l.accepted[one.Group] {
			return true
		}
	}
	return false
}

// accept puts the lists that an operator has accepted in force, and answers.
func (c *contributor) accept(ctx context.Context, a acceptance) {
	r := events.AcceptanceResult{Node: c.node}
	for _, l := range c.lists.waiting {
		if a.Group == "" || a.Group == l.Group {
			c.lists.accepted[l.Group] = true
			l.Hosts, l.Waits = l.Waits.Hosts, nil
			r.Lists = append(r.Lists, l)
		}
	}
	if len(r.Lists) > 0 {
		c.forgetSettled()
		if err := c.publish(ctx); err != nil { // It is tried again within a minute.
			r.Failure = err.Error()
		}
		for _, l := range r.Lists {
			c.log.Info().Str("by", a.By).Msgf("accepted the list of hosts of the group %s: %s", l.Group, events.Count(l.Hosts, "host"))
		}
	}
	a.answer(r)
}

// updateLists reports the lists of hosts that wait.
func (r *reporter) updateLists(waiting []events.GroupList) {
	if r.to == nil {
		return
	}
	now := map[string]events.Problem{}
	for _, l := range waiting {
		now["waits "+l.Group] = problem.New(problem.ListWaits, events.Problem{
			Subject: r.dir + "/" + confdir.ListOf(l), Cause: problem.Facts(l.Group, confdir.WhyWaits(l)),
			Text:   fmt.Sprintf("%s/%s: %s", r.dir, confdir.ListOf(l), confdir.WhyWaits(l)),
			Remedy: "correct the list, or accept it: dmonitor groups accept " + l.Group,
		})
	}
	r.waits = r.replace(r.waits, now)
}

package why

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Result is what has become of somebody's notifications.
type Result string

// The results.
const (
	Reached    Result = "notified" // by one of her steps at least
	NotReached Result = "not reached"
	Queued     Result = "waiting"
)

// Person is one line about somebody who was notified, or should have been: a person with all her steps, or another recipient.
type Person struct {
	Name   string
	Result Result
	Story  string // what happened, and when
}

// owner returns the person whose step an address is. An address that is the step of nobody, or of several people, stands for itself.
func (m *incident) owner(address string) string {
	var names []string
	for _, p := range m.Catalog.Logins.People {
		if slices.ContainsFunc(p.Steps, func(s events.PersonStep) bool { return events.SameRecipient(s.To, address) }) {
			names = append(names, p.Name)
		}
	}
	if len(names) == 1 {
		return names[0]
	}
	return address
}

// people returns a line for everybody whom the last gate is about, in the order of their first results.
func (m *incident) people(sent *Gate) (all []Person) {
	var addresses []string
	for _, same := range alike.Groups(slices.Concat(recipients(sent.Deliveries), sent.queued), strings.ToLower) {
		addresses = append(addresses, same[0])
	}
	for _, hers := range alike.Groups(addresses, m.owner) {
		p := Person{Name: m.owner(hers[0]), Result: NotReached}
		var parts []string
		for _, address := range hers {
			results := slices.DeleteFunc(slices.Clone(sent.Deliveries), func(d events.Delivery) bool { return !events.SameRecipient(d.Recipient, address) })
			switch {
			case slices.ContainsFunc(results, wasSent):
				p.Result = Reached
			case len(results) == 0 && p.Result != Reached:
				p.Result = Queued
			}
			story := m.storyOf(address, results)
			if address != p.Name {
				story = address + " " + story
			}
			parts = append(parts, story)
		}
		p.Story = strings.Join(parts, "; ")
		all = append(all, p)
	}
	return all
}

func wasSent(d events.Delivery) bool { return d.Outcome == events.Sent }

// storyOf says what has become of the notifications to one address. Without a result, the first one is in the queue.
func (m *incident) storyOf(address string, results []events.Delivery) string {
	if len(results) == 0 {
		return "due since " + m.clock(m.dueSince([]string{address})) + ", " + cmp.Or(m.lastAttempt(address), "no result yet")
	}
	var parts []string
	for _, same := range alike.Groups(results, wasSent) {
		first := &same[0]
		part := "at " + m.clock(first.Time) + aside(first.Answer)
		if !wasSent(*first) {
			part = "failed " + part
		}
		if len(same) > 1 {
			part += fmt.Sprintf(" and %s, last at %s", events.Count(len(same)-1, "more time"), m.clock(same[len(same)-1].Time))
		}
		if others := m.fallbackFor(same); len(others) > 0 {
			part += ", so the fallback is " + alike.Few(others)
		}
		parts = append(parts, part)
	}
	return strings.Join(append(parts, m.followUps(address)...), ", ")
}

// lastAttempt says why a notification to an address waits for another attempt. It is empty if none is known to have failed.
func (m *incident) lastAttempt(address string) string {
	for _, w := range m.Retries {
		if n := &w.Notice; n.Outage.Outage == m.outage() && events.SameRecipient(n.Recipient, address) {
			return "the last attempt failed" + aside(n.Waited.Failure)
		}
	}
	return ""
}

// fallbackFor returns who was notified at once because some notifications have failed.
func (m *incident) fallbackFor(results []events.Delivery) (others []string) {
	if m.Warning != nil {
		return nil
	}
	for _, d := range results {
		if !wasSent(d) && oncall.RoundOf(d.Remark) == 0 {
			others = append(others, m.standInsFor(&d)...)
		}
	}
	return oncall.Once(others)
}

// followUps lists what else an address got about the outage.
func (m *incident) followUps(address string) (parts []string) {
	if m.Warning != nil {
		return nil
	}
	for _, d := range m.Deliveries {
		isHers := d.Outage == m.outage() && events.SameRecipient(d.Recipient, address)
		switch {
		case !isHers, delivery.NoCall(&d):
		case !wasSent(d) && d.Event.Ends():
			parts = append(parts, "the end failed at "+m.clock(d.Time)+aside(d.Answer))
		case !wasSent(d):
		case d.Corrects != "":
			parts = append(parts, "a correction at "+m.clock(d.Time))
		case isAbout(&d, events.Acknowledged):
			parts = append(parts, "the acknowledgement at "+m.clock(d.Time))
		case d.Event == events.Closed:
			parts = append(parts, "the recovery at "+m.clock(d.Time))
		case d.Event == events.Removed:
			parts = append(parts, "the removal at "+m.clock(d.Time))
		}
	}
	return parts
}

// tally counts the people by their result: "notified 3 recipients, 1 not reached". It is empty if nobody was notified.
func tally(all []Person) string {
	names := map[Result][]string{}
	for _, p := range all {
		names[p.Result] = append(names[p.Result], p.Name)
	}
	reached := names[Reached]
	if len(reached) == 0 {
		return ""
	}
	text := "notified " + reached[0]
	if len(reached) > 1 {
		text = "notified " + events.Count(len(reached), "recipient")
	}
	for _, r := range []Result{NotReached, Queued} {
		if n := len(names[r]); n > 0 {
			text += fmt.Sprintf(", %d %s", n, r)
		}
	}
	return text
}

// ForPeople returns the answer as it is printed above the lines of People. Its sentences leave to those lines who got what, and when.
func (a Answer) ForPeople() Answer {
	if a.short == "" {
		return a
	}
	a.Answer = a.short
	a.Gates = slices.Clone(a.Gates)
	sent := &a.Gates[len(a.Gates)-1]
	sent.Why = strings.Join(append([]string{tally(a.People)}, sent.general...), "; ")
	return a
}

package oncall

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Because explains to people why they are notified at a moment of something whose escalation counts from began: they are on call or next in
// a rota, or are notified later than others. It is empty for those who are always notified at once. outage is false for a problem of
// dmonitor itself.
func Because(c events.Catalog, recipients []events.Recipient, person string, outage bool, began, at time.Time) string {
	people, _ := DueNow(c, recipients, began, at)
	i := slices.IndexFunc(people, func(p Person) bool { return events.SameRecipient(p.Address, person) })
	if i < 0 || !people[i].isTimed() {
		return ""
	}
	p := &people[i]
	var parts []string
	if events.RotaOf(p.Recipient.Address) != "" {
		parts = append(parts, inRota(c, p, began, at))
	} else if !events.SameRecipient(p.Recipient.Address, p.who()) {
		parts = append(parts, events.PersonName(c.Whose(p.Recipient.Address))+" is away, so this goes to you.")
	}
	switch {
	case p.Wait > 0 && outage:
		parts = append(parts, fmt.Sprintf("Nobody has acknowledged it within %s after your first step.", events.Span(p.Wait)))
	case p.Wait > 0:
		parts = append(parts, fmt.Sprintf("It still lasts %s after your first step.", events.Span(p.Wait)))
	case p.Delay > 0 && outage:
		parts = append(parts, fmt.Sprintf("It is still DOWN, and nobody has acknowledged it within %s.", events.Span(p.Delay)))
	case p.Delay > 0:
		parts = append(parts, fmt.Sprintf("It has lasted for at least %s.", events.Span(p.Delay)))
	case len(parts) == 0 && firstDue(&p.Recipient, began).After(began):
		parts = append(parts, "It began outside the hours in which you are notified.")
	}
	if p.Name != "" {
		parts = append(parts, fmt.Sprintf("This is step %d of %s.", p.Number, p.Name))
	}
	return strings.Join(parts, " ")
}

// who returns the person whose step it is, or else the address.
func (p *Person) who() string {
	if p.Name == "" {
		return p.Address
	}
	return events.PersonRecipient(p.Name)
}

// inRota explains why a rota stands for a person.
func inRota(c events.Catalog, p *Person, began, at time.Time) string {
	r := &p.Recipient
	name := events.RotaOf(r.Address)
	if p.Delay > r.After.Duration() {
		return fmt.Sprintf("You are next in the rota (%s).", name)
	}
	_, shift := People(c, r.Address, at)
	if shift == nil {
		return fmt.Sprintf("There is no rota %s, so %s.", name, WithoutRota(c))
	}
	text := describe(name, shift, Until(c, r.Address, at), at)
	if len(shift.Away) > 0 {
		text += " " + Absent(shift.Away) + "."
	}
	if first := firstDue(r, began); first.Before(at) && len(shift.People) > 0 {
		if before, _ := People(c, r.Address, first); !has(before, p.who()) {
			text += " It began before your turn."
		}
	}
	return text
}

// describe says who is on call, to somebody who is notified because of that. The turn's end is in UTC.
func describe(rota string, shift *events.Shift, until, at time.Time) string {
	switch {
	case len(shift.People) == 0:
		return fmt.Sprintf("Nobody is on call (%s), so everybody in that rota is notified.", rota)
	case until.IsZero():
		return fmt.Sprintf("You are on call (%s).", rota)
	default:
		return fmt.Sprintf("You are on call (%s) until %s.", rota, Clock(until, "UTC", at))
	}
}

// Until returns until when the people on call at a moment are on call, also if another line of the rota names them then; zero: for good.
func Until(c events.Catalog, recipient string, at time.Time) time.Time {
	rota, ok := rotaOf(c, recipient)
	if !ok {
		return time.Time{}
	}
	return rota.Shifts(at, 1)[0].Until
}

// Clock writes a moment as people in a time zone say it, seen from now: "Mon 09:00 CET", or with the date if it is further away.
func Clock(t time.Time, zone string, now time.Time) string {
	loc, err := events.Location(zone)
	if err != nil {
		loc = time.UTC
	}
	layout := "Mon 15:04 MST"
	if t.Sub(now) >= 7*24*time.Hour {
		layout = "Mon 2 Jan 15:04 MST"
	}
	return t.In(loc).Format(layout)
}

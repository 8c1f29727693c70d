package oncall

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// restarts is the break after which somebody's turn is a new one. A shorter one interrupts it, such as a night that somebody else takes.
const restarts = 24 * time.Hour

// Reminder reminds somebody of a turn on call.
type Reminder struct {
	Recipient string
	Person    string    // the name of her file in people.d; empty: the rota names an address
	Key       string    // the same for the same turn, whoever computes it
	Due       time.Time // in the hours of the recipient, unless they begin too late
	Title     string
	Text      string
}

// Reminders returns the reminders of turns that haven't begun and of which people want to be reminded by now, and when to ask again.
func Reminders(c events.Catalog, now time.Time) (due []Reminder, next time.Time) {
	next = now.Add(24 * time.Hour)
	for _, name := range slices.Sorted(maps.Keys(c.Rotas)) {
		rota := c.Rotas[name]
		people, longest := map[string]events.Recipient{}, time.Duration(0)
		for _, person := range rota.Everybody() {
			if r := c.Recipient(person); r.TurnReminder > 0 {
				people[strings.ToLower(person)], longest = r, max(longest, r.TurnReminder.Duration())
			}
		}
		if longest == 0 {
			continue
		}
		shifts := until(&rota, now.Add(-restarts), now.Add(longest+24*time.Hour))
		for i, s := range shifts {
			if i == 0 || !s.Since.After(now) {
				continue
			}
			for _, person := range s.People {
				r, wants := people[strings.ToLower(person)]
				if !wants || continues(shifts[:i], s, person) {
					continue
				}
				if at := s.Since.Add(-r.TurnReminder.Duration()); at.After(now) {
					next = moment.Earlier(next, at)
				} else {
					reminder := remind(&rota, shifts[i-1], s, person, inHours(r, at, s.Since))
					reminder.Recipient = Plain(c, person)
					reminder.Person = events.PersonName(person)
					due = append(due, reminder)
				}
			}
		}
	}
	return due, next
}

// until returns the shifts from a moment until another one.
func until(r *events.Rota, from, to time.Time) (all []events.Shift) {
	for at := from; at.Before(to); {
		s := r.Shifts(at, 1)[0]
		all = append(all, s)
		if s.Until.IsZero() {
			break
		}
		at = s.Until
	}
	return all
}

// continues reports whether a shift continues one of the same person.
func continues(before []events.Shift, s events.Shift, person string) bool {
	return slices.ContainsFunc(before, func(b events.Shift) bool { return has(b.People, person) && b.Until.After(s.Since.Add(-restarts)) })
}

// inHours returns the first moment from at on that lies in the hours of a recipient, or at if that were too late.
func inHours(r events.Recipient, at, begins time.Time) time.Time {
	r.After = 0
	if due, ok := Due(r, at); ok && due.Before(begins) {
		return due
	}
	return at
}

// remind writes the reminder of a turn that begins with a shift.
func remind(r *events.Rota, before, s events.Shift, person string, due time.Time) Reminder {
	turn := turnFrom(r, s, person)
	loc := r.Location()
	begins := Moment(s.Since, loc)
	text := fmt.Sprintf("You are on call (%s) from %s", r.Name, begins)
	if !turn.ends.IsZero() {
		text += " to " + Moment(turn.ends, loc)
	}
	text += fmt.Sprintf(" (%s)", loc)
	if s.Turn != nil && s.Turn.Because != "" {
		text += ": " + s.Turn.Because
	}
	text += ".\n"
	if turn.breaks > 0 {
		text += fmt.Sprintf("Others are on call in between, %s.\n", times(turn.breaks))
	}
	if turn.goesOn {
		text += "Many more shifts follow, less than a day apart. They get no reminders of their own.\n"
	}
	text += "\nBefore you: " + names(before) + "\n"
	if !turn.ends.IsZero() {
		text += "After you: " + names(turn.after) + "\n"
	}
	return Reminder{
		Key: fmt.Sprintf("turn-%s-%d", strings.ToLower(r.Name), s.Since.Unix()), Due: due,
		Title: fmt.Sprintf("On call (%s) from %s (%s)", r.Name, begins, loc), Text: text,
	}
}

func times(n int) string {
	if n == 1 {
		return "once"
	}
	return fmt.Sprintf("%d times", n)
}

func names(s events.Shift) string {
	if len(s.People) == 0 {
		return "nobody"
	}
	return Names(s.People)
}

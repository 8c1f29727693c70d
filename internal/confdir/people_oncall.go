package confdir

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	stepExample = "write for example ntfy/ann, or call/ann after 5m"
	awayExample = "write for example 2027-01-04, or 2027-01-04 to 2027-01-10"
)

// onCall reads the keys of a person that say how she is notified, and when not. A file without any of them has no time zone.
func (l *lines) onCall(p *events.Person, fields []field) {
	for _, f := range fields {
		if f.key == "zone" {
			l.zone = l.zoneName(f)
			p.Zone = l.zone
		}
	}
	for _, f := range fields {
		switch f.key {
		case "notify":
			p.Steps, p.Zone = l.steps(f), l.zone
		case "away":
			p.Away, p.Zone = l.absences(f, p.Name), l.zone
		}
	}
}

func (l *lines) zoneName(f field) string {
	word := l.word(f)
	p := &windowParser{rest: word, strict: true}
	p.zone()
	zone := p.named
	if (zone == "" || strings.Contains(word, " ")) && word != "" {
		p.fail(quoted(word)+" is not a time zone", "write for example Europe/Berlin or UTC")
		l.report(f.line, "zone: "+p.message, p.remedy)
	}
	return zone
}

// steps reads the steps of a person, and sorts them by their delays.
func (l *lines) steps(f field) (all []events.PersonStep) {
	if len(f.vals) == 0 || len(f.vals) > events.MaxPersonSteps {
		l.report(f.line, "notify: "+events.Count(len(f.vals), "step"), fmt.Sprintf("write 1 to %d, or remove the line", events.MaxPersonSteps))
		return nil
	}
	for _, s := range f.vals {
		step, message, remedy := parseStep(s.text)
		if message == "" && slices.ContainsFunc(all, func(o events.PersonStep) bool { return events.SameRecipient(o.To, step.To) }) {
			message, remedy = quoted(step.To)+" is named twice", "remove one of the two; remind in a check's file repeats a notification"
		}
		if message != "" {
			l.report(s.line, "notify: "+message, remedy)
			continue
		}
		step.Line = s.line
		all = append(all, step)
	}
	slices.SortStableFunc(all, func(a, b events.PersonStep) int { return cmp.Compare(a.After, b.After) })
	if len(all) == len(f.vals) && all[0].After > 0 {
		l.report(all[0].Line, "notify: every step has a delay", "remove after from the first step; to notify somebody later, write after in "+AlertDir)
	}
	return all
}

// parseStep reads RECIPIENT or RECIPIENT after DURATION.
func parseStep(text string) (step events.PersonStep, message, remedy string) {
	words := strings.Fields(text)
	if len(words) != 1 && (len(words) < 3 || !strings.EqualFold(words[1], "after")) {
		return step, quoted(text) + " is not a step", stepExample
	}
	step.To = words[0]
	if err := events.ValidateRecipient(step.To); err != nil {
		return step, err.Error(), ""
	}
	if events.RotaOf(step.To)+events.PersonName(step.To) != "" {
		return step, quoted(step.To) + " is no channel", "write a mail address or CHANNEL/NAME; else in " + AlertDir + " names other people"
	}
	if len(words) == 1 {
		return step, "", ""
	}
	delay := strings.Join(words[2:], " ")
	d, err := ParseDuration(delay)
	switch {
	case err != nil && isNumber(delay):
		return step, quoted(delay) + " has no unit", stepExample
	case err != nil:
		return step, quoted(delay) + " is not a duration", stepExample
	case d < 0 || d > events.MaxAfter:
		return step, quoted(delay) + " is out of range", "write 0s to " + Duration(events.MaxAfter)
	}
	step.After = events.Millis(d.Round(time.Microsecond))
	return step, "", ""
}

// absences reads whole days in the person's time zone; the first and the last one are included.
func (l *lines) absences(f field, person string) (all []events.Absence) {
	if len(f.vals) > events.MaxList {
		l.report(f.line, fmt.Sprintf("away: %d of them", len(f.vals)), fmt.Sprintf("at most %d are allowed; remove those that are over", events.MaxList))
		return nil
	}
	loc, err := events.Location(l.zone)
	if err != nil {
		loc = time.UTC
	}
	for _, s := range f.vals {
		from, to, isRange := strings.Cut(strings.Join(strings.Fields(s.text), " "), " to ")
		if !isRange {
			to = from
		}
		first, errFirst := time.Parse(time.DateOnly, from)
		last, errLast := time.Parse(time.DateOnly, to)
		switch {
		case errFirst != nil || errLast != nil:
			l.report(s.line, "away: "+quoted(s.text)+" is neither a day nor two days", awayExample)
		case last.Before(first):
			l.report(s.line, "away: "+quoted(s.text)+" ends before it begins", awayExample)
		default:
			all = append(all, events.Absence{
				Person: person,
				From:   events.ClockTime(first.Year(), first.Month(), first.Day(), 0, 0, loc).UTC(),
				Until:  events.ClockTime(last.Year(), last.Month(), last.Day()+1, 0, 0, loc).UTC(),
			})
		}
	}
	return all
}

package backtest

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// wording is something that is said of one outage, or of several.
type wording struct{ one, several string }

var reasons = map[Hold]wording{
	Silenced:      {"a silence covers it", "silences cover them"},
	InMaintenance: {"it falls into maintenance", "they fall into maintenance"},
	ParentDown:    {"a parent is down", "a parent is down"},
	Flapping:      {"its check is flapping", "their checks are flapping"},
	Acknowledged:  {"somebody acknowledged it before", "somebody acknowledged them before"},
	NotDue:        {"it ends before anybody is due", "they end before anybody is due"},
	Unwanted:      {"it has no recipients", "they have no recipients"},
	AsWarning:     {"a rule makes it a warning", "a rule makes them warnings"},
	Ignored:       {"a rule ignores it", "a rule ignores them"},
	Gone:          {"its file is gone", "their files are gone"},
}

// sentence returns the line of a group, without its places. It names the longest outage, so that the reader can judge what is at stake.
func (g *group) sentence() string {
	subject := g.subject()
	if g.Effect == Spared && !g.stillWaits { // A length is enough to show a `for` that is longer than was meant.
		return fmt.Sprintf("%s %s; %s lasted %s", subject, g.predicate(), g.say("it", "the longest"), events.Span(g.lasted))
	}
	if g.Effect == Indirect {
		return subject + " " + g.predicate()
	}
	example := g.longest.name() + ", " + g.longest.Opened.UTC().Format("2 Jan 15:04 MST")
	length := events.Span(g.lasted)
	if g.longest.Closed.IsZero() {
		length += " so far"
	}
	if g.isOne() {
		return fmt.Sprintf("%s of %s %s: %s", subject, length, g.predicate(), example)
	}
	return fmt.Sprintf("%s %s; the longest, of %s: %s", subject, g.predicate(), length, example)
}

func (g *group) isOne() bool { return g.outages+g.alerts == 1 }

func (g *group) say(one, several string) string {
	if g.isOne() {
		return one
	}
	return several
}

func (g *group) subject() string {
	var parts []string
	if g.outages > 0 {
		parts = append(parts, events.Count(g.outages, "outage"))
	}
	if g.alerts > 0 {
		parts = append(parts, events.Count(g.alerts, "alert"))
	}
	return strings.Join(parts, " and ")
}

func (g *group) predicate() string {
	notify, goes := g.say("notifies", "notify"), g.say("goes", "go")
	switch g.Effect {
	case Nobody:
		if why, known := reasons[g.hold]; known {
			return notify + " nobody, because " + g.say(why.one, why.several)
		}
		return notify + " nobody"
	case Spared:
		if g.stillWaits {
			return g.say("still waits, because it has", "still wait, because they have") + " to last " + events.Span(g.wait)
		}
		return fmt.Sprintf("%s nobody, because %s shorter than %s", notify, g.say("it was", "they were"), events.Span(g.wait))
	case LastResort:
		return goes + " to the operators instead of " + g.lost
	case OtherAudience, OtherPeople, OtherSteps:
		return g.redirection(goes)
	case Later:
		return g.say("is", "are") + " notified " + g.shifts() + " later"
	case Earlier:
		return g.say("is", "are") + " notified " + g.shifts() + " earlier"
	case OtherFollowUp:
		return g.say("gets its reminders or its end", "get their reminders or their ends") + " at other times"
	case Somebody:
		return goes + " to " + g.gained + " instead of nobody"
	case Indirect:
		return g.say("moves by a minute at most, because the outages around it", "move by a minute at most, because the outages around them") + " differ"
	}
	return ""
}

func (g *group) redirection(goes string) string {
	switch {
	case g.lost != "" && g.gained != "":
		return fmt.Sprintf("%s to %s instead of %s", goes, g.gained, g.lost)
	case g.lost != "":
		return "no longer " + goes + " to " + g.lost
	case g.gained != "":
		return "also " + goes + " to " + g.gained
	default:
		return g.say("escalates", "escalate") + " at other times"
	}
}

func (g *group) shifts() string {
	if g.least == g.most {
		return events.Span(g.most)
	}
	return "up to " + events.Span(g.most)
}

// name returns the check, or an alert's host and title in one short line.
func (s *Story) name() string {
	if s.Sender == "" && s.Title == "" {
		return s.Check.String()
	}
	title := strings.Join(strings.Fields(events.Excerpt(s.Title)), " ")
	return s.Check.Host + " " + fmt.Sprintf("%q", cmp.Or(title, s.Check.Test))
}

// mostNames is how many recipients a sentence names.
const mostNames = 3

func few(names []string) string {
	if len(names) == mostNames+1 { // The last name is no longer than "and 1 more".
		return strings.Join(names, ", ")
	}
	return phrase.Few(names, mostNames)
}

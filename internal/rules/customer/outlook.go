package customer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/internal/rules/words"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Outlook is one thing that customers will see because of a silence, or in spite of it. It names no host and no recipient.
type Outlook struct {
	Sees       Sight    `json:"sees"`
	Page       string   `json:"page,omitempty"`
	Components []string `json:"components,omitempty"` // their keys
	Sentences  []string `json:"sentences"`            // all of it, for operators

	audience string // the last of the sentences, if that counts the subscribers
}

// Text returns the sentences as a paragraph.
func (o Outlook) Text() string { return strings.Join(o.Sentences, " ") }

// AddAudience adds how many subscribers get mail, unless that text is empty.
func (o *Outlook) AddAudience(text string) {
	if text != "" {
		o.Sentences = append(o.Sentences, text)
		o.audience = text
	}
}

// Gist is Text without the numbers of subscribers and mails, which may change while somebody reads.
func (o Outlook) Gist() string { return strings.TrimSuffix(o.Text(), " "+o.audience) }

// Sight is what customers see.
type Sight string

// The sights.
const (
	SeesNothing     Sight = "nothing"
	SeesMaintenance Sight = "maintenance" // the silence announces it
	SeesIncident    Sight = "incident"    // if there is an outage
)

// effect is what a silence means for a check on a page.
type effect struct {
	cause  cause
	text   string // of the announcement
	partly bool   // the announcement is shorter than the silence
}

// cause is the reason for an effect. A component has the highest one of its checks.
type cause int

const (
	unrelated cause = iota
	reachable       // it is behind a silenced parent, and behind another one
	excused         // other maintenance is announced for all that time
	exposed
	announces
)

// Foresee returns what a silence means for customers, whether it is stored or not. It needs only Now, Catalog and Silences. Without a status
// page it returns nothing, unless the reason is public. mayAnnounce says that the person may write a public reason.
func (f *Facts) Foresee(s events.Silence, mayAnnounce bool) (all []Outlook) {
	if f.byHost == nil && len(f.Catalog.Pages) > 0 {
		f.byHost = byHost(f.Catalog)
	}
	effectOn := f.effects(s)
	for _, p := range f.Catalog.Pages {
		var order []effect
		affected := map[effect][]events.Component{}
		for _, c := range p.Components {
			var e effect
			for _, check := range f.checksOf(c) {
				if one := effectOn(check); one.cause > e.cause {
					e = one
				}
			}
			affected[e] = append(affected[e], c)
			if e.cause != unrelated && len(affected[e]) == 1 {
				order = append(order, e)
			}
		}
		for _, e := range order {
			all = append(all, e.outlook(&p, affected[e], s.From.Sub(f.Now) > Ahead, mayAnnounce))
		}
	}
	text := "Customers see nothing: no status page shows these checks."
	switch _, public := events.PublicReason(s.Because); {
	case len(all) > 0, len(f.Catalog.Pages) == 0 && !public:
		return all
	case len(f.Catalog.Pages) == 0:
		text = "Customers see nothing, although the reason is public: there is no status page."
	case public:
		text = "Customers see nothing, although the reason is public: no status page shows these checks."
	}
	return []Outlook{{Sees: SeesNothing, Sentences: []string{text}}}
}

// effects returns a function that compares the maintenance of a check without a silence and with it, as if its reason were public.
func (f *Facts) effects(s events.Silence) func(events.Check) effect {
	_, public := events.PublicReason(s.Because)
	if !public {
		s.Because = "public:\x00" // No other maintenance has this text.
	}
	others := *f
	others.Silences = slices.DeleteFunc(slices.Clone(f.Silences), func(o events.Silence) bool { return o.ID == s.ID })
	begin := moment.Later(f.Now, s.From) // A calendar knows recurring windows only for two weeks.
	without, with, touched := others.calendar(begin), others.calendar(begin), map[string]bool{}
	with.silences = append(with.silences, s)
	return func(check events.Check) effect {
		before := without.of(check)
		gained := slices.DeleteFunc(with.of(check), func(o occurrence) bool { return slices.Contains(before, o) })
		switch {
		case len(gained) == 0 && !with.isBehind(check.Host, s.Pattern, touched):
			return effect{}
		case len(gained) == 0 && !includes(before, interval{begin, s.Until}):
			return effect{cause: reachable}
		case len(gained) > 0 && public:
			return effect{announces, gained[0].text, !includes(gained, interval{begin, s.Until})}
		case slices.ContainsFunc(gained, func(o occurrence) bool { return !includes(before, o.within(interval{begin, never})) }):
			return effect{cause: exposed}
		default:
			return effect{cause: excused}
		}
	}
}

// includes reports whether some maintenance lasts for all of an interval, without a gap.
func includes(all []occurrence, i interval) bool {
	var times []interval
	for _, o := range all {
		times = append(times, o.interval)
	}
	return slices.ContainsFunc(union(times), func(one interval) bool { return i.within(one).length() == i.length() })
}

// isBehind reports whether one of the ways to a host leads through a check that a pattern matches. known has the answers so far.
func (c *calendar) isBehind(host, pattern string, known map[string]bool) bool {
	if _, ok := known[host]; !ok {
		known[host] = slices.ContainsFunc(cover.Parents(&c.Catalog, host, c.checksOf), func(parent events.Check) bool {
			return c.Catalog.Groups.Match(pattern, parent) || c.isBehind(parent.Host, pattern, known)
		})
	}
	return known[host]
}

// outlook writes the sentences for the command line, the operators' page and the API.
func (e effect) outlook(p *events.StatusPage, components []events.Component, later, mayAnnounce bool) Outlook {
	o, page := Outlook{Sees: SeesNothing, Page: p.Name}, "status page "+p.Name
	if p.Login {
		page = "private " + page
	}
	var names []string
	for _, c := range components {
		o.Components, names = append(o.Components, c.Name), append(names, Component{Name: c.Name, Title: c.Title}.Named())
	}
	if most := 8; len(names) > most+1 {
		names = append(names[:most], fmt.Sprint(len(names)-most, " more"))
	}
	say := func(when bool, format string, args ...any) {
		if when {
			o.Sentences = append(o.Sentences, fmt.Sprintf(format, args...))
		}
	}
	where, notifies := words.Words{}.List(names)+" on the "+page, len(p.Recipients) > 0
	switch e.cause {
	case announces:
		o.Sees = SeesMaintenance
		say(true, `Customers see the maintenance "%s" for %s.`, cmp.Or(e.text, WordsOf(p).Say(words.PlannedTitle)), where)
		say(e.partly, "It lasts only while the other parents have maintenance, too.")
		say(later, "The page announces it %d days before it begins.", Ahead/day)
		say(notifies, "The page's recipients are notified when it is announced, begins and ends.")
		say(true, "An outage that begins during it opens no incident. An incident that is open already goes on.")
	case exposed:
		o.Sees = SeesIncident
		say(true, "Customers may see an incident for %s: a silence hides nothing from them.", where)
		say(p.After > 0, "An outage that lasts for %s opens one.", events.Span(p.After.Duration()))
		say(p.After <= 0, "Every outage opens one.")
		say(notifies, "The page's recipients are then notified.")
		say(mayAnnounce, `To announce maintenance instead, begin the reason with "public:".`)
		say(!mayAnnounce, `To announce maintenance instead, ask an operator without a limit of hosts to begin the reason with "public:".`)
	case excused:
		say(true, "Customers see nothing new: maintenance of %s is planned for all that time already.", where)
	default:
		say(true, "Customers see nothing about %s: those checks are also behind a parent that has no public maintenance.", where)
		say(true, "If they go down all the same, that opens an incident.")
	}
	return o
}

// Named returns the key of a component for operators, with the name that customers read if that is another one.
func (c Component) Named() string {
	if _, name := (&tracked{Key: c.Name}).names(); c.Title == "" || c.Title == name {
		return c.Name
	}
	return c.Name + " (" + c.Title + ")"
}

// Named is as Component.Named.
func (a Affected) Named() string {
	group, _ := (&tracked{Key: a.Component}).names()
	return Component{Name: a.Component, Title: strings.TrimSuffix(a.Label, " ("+group+")")}.Named()
}

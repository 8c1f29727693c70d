package confdir

import (
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// severalDays would be valid as somebody's name, but nobody is called weekends or mon-fri, and no team has a Sat and a Sun.
var severalDays = phrase(`weekdays|workdays|weekends|sat(?:urday)?, ?sun(?:day)?|` + oneDay + `[-/]` + oneDay)

// recipientOf returns the recipient that a name in a rota stands for. A bare name is a person.
func recipientOf(name string) string {
	if lower := strings.ToLower(name); events.ValidateCredential(events.CredentialOperator, lower) == nil {
		return events.PersonRecipient(lower)
	}
	return name
}

// arePeople reports whether a text is nothing but names with commas between them.
func arePeople(text string) bool {
	if severalDays().MatchString(text) {
		return false
	}
	for name := range strings.SplitSeq(text, ",") {
		name = strings.TrimSpace(name)
		if events.ValidateRecipient(recipientOf(name)) != nil || severalDays().MatchString(name) {
			return false
		}
	}
	return true
}

// atPeople reports whether the rest of a rota's line is its people. Then "sun" is a name, and no day.
func (p *windowParser) atPeople() bool { return p.inRota && arePeople(p.rest) }

// people reads names with commas between them. Hours or a time zone may follow them.
func (p *windowParser) people() (all []string) {
	p.take(clauseEnd)
	if p.rest == "" {
		p.fail("names nobody", peopleRemedy)
	}
	for p.message == "" {
		entry, _, _ := strings.Cut(p.rest, ",")
		name, _, _ := strings.Cut(entry, " ")
		if name != "" && p.atTimes() {
			p.fail(quoted(strings.TrimSpace(entry))+" is not understood here", "write the length of the turns, their start and their hours once each, and then the people")
		}
		p.drop(len(name))
		if strings.TrimSpace(entry) != name && !p.atTimes() && !p.atZone() {
			p.fail(quoted(strings.TrimSpace(entry))+" is not one name", peopleRemedy)
		}
		all = append(all, p.person(name))
		if !p.took(comma) {
			break
		}
		if p.atTimes() && p.at(singleDay) {
			p.fail(quoted(p.take(singleDay)[0])+" may be a day or a name", "write only before the days")
		}
		if p.atTimes() || p.atZoneAndNoName() {
			break
		}
	}
	return all
}

// atTimes reports whether something about time comes next where people may stand.
func (p *windowParser) atTimes() bool {
	name, _, _ := strings.Cut(p.rest, ",")
	return !p.atPeople() && !arePeople(name) && (p.atHours() || p.atTurns()) || p.atDaysWithTimes()
}

// atDaysWithTimes reports whether days come next that can't be names, because a time follows them.
func (p *windowParser) atDaysWithTimes() bool {
	ahead := *p
	return ahead.took(dayList) && ahead.at(startsClock) && !p.atPeople()
}

// atZone reports whether the rest of the line begins with a time zone's name.
func (p *windowParser) atZone() bool {
	ahead := *p
	ahead.named = ""
	return ahead.oneZone() && ahead.message == ""
}

// atZoneAndNoName reports whether a word comes next that is meant as a time zone, and can't be somebody's name.
func (p *windowParser) atZoneAndNoName() bool {
	ahead := *p
	name, _, _ := strings.Cut(p.rest, ",")
	return !arePeople(name) && ahead.oneZone()
}

// lastPeople reads people after whom nothing may follow.
func (p *windowParser) lastPeople() []string {
	all := p.people()
	if p.rest != "" {
		p.fail(quoted(p.rest)+" is too much after the people", "write the time and its zone before the people, and a comment after #")
	}
	return all
}

// person returns the recipient for one name.
func (p *windowParser) person(name string) string {
	recipient := recipientOf(name)
	switch err := events.ValidateRecipient(recipient); {
	case name == "":
		p.fail("has a comma without a name", peopleRemedy)
	case err != nil && strings.ContainsAny(name, ";|"):
		p.fail(quoted(name)+" is not one name", peopleRemedy)
	case err != nil:
		p.fail(err.Error(), "")
	case events.RotaOf(recipient) != "":
		p.fail(quoted(name)+" is a rota", "name the people in it")
	}
	return recipient
}

// asRecipients returns the remedy for names that are written as in a rota, where recipients are wanted; empty for any other text.
func asRecipients(text string) string {
	if !arePeople(text) {
		return ""
	}
	var all []string
	for name := range strings.SplitSeq(text, ",") {
		all = append(all, recipientOf(strings.TrimSpace(name)))
	}
	switch name := events.PersonName(all[0]); {
	case len(all) > 1:
		return "write [" + strings.Join(all, ", ") + "]"
	case name != "" && !strings.Contains(text, "/"):
		return "for the person in " + PersonFile(name) + " write " + all[0] + ", and for a rota " + events.RotaChannel + "/" + name
	default:
		return ""
	}
}

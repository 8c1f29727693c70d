package confdir

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// missingPerson is missing for person/NAME. A file in alert.d that has settings is for a program named person.
func missingPerson(c events.Catalog, recipient string) (message, remedy string) {
	name := events.PersonName(recipient)
	if _, ok := c.PersonOf(recipient); ok {
		return "", ""
	}
	if file := c.Recipient(recipient); file.Sealed != "" || file.Holder != "" {
		return "", ""
	}
	const meanwhile = "; until then, the fallback is notified instead"
	if _, ok := c.Logins.Person(name); ok {
		return PersonFile(name) + " has no steps", "write for example notify: [" + name + "@example.com] into it" + meanwhile
	}
	if Weekday(name) >= 0 {
		return "there is no " + PersonFile(name), "create it; if you mean the day, write only before it, and no comma between the days and the people"
	}
	var others []string
	for _, p := range c.Logins.People {
		others = append(others, p.Name)
	}
	if meant := Nearest(name, others); meant != "" {
		return "there is no " + PersonFile(name), "did you mean " + meant + "?"
	}
	return "there is no " + PersonFile(name), "create it, with for example notify: [" + name + "@example.com]" + meanwhile
}

// missingSteps lists the steps of people whose channels have no file.
func missingSteps(c events.Catalog) (problems Problems) {
	for _, p := range c.Logins.People {
		for _, s := range p.Steps {
			if message, remedy := missing(c, s.To); message != "" {
				problems = append(problems, Problem{File: PersonFile(p.Name), Line: s.Line, Message: "notify: " + message, Remedy: remedy, Needs: neededFile(s.To)})
			}
		}
	}
	return problems
}

// loudSteps lists the people who have no step for a message that is about no outage.
func loudSteps(c events.Catalog) (problems Problems) {
	for _, p := range c.Logins.People {
		if len(p.Steps) > 0 && oncall.Rings(oncall.Plain(c, events.PersonRecipient(p.Name))) {
			problems = append(problems, Problem{
				File: PersonFile(p.Name), Line: p.Steps[0].Line,
				Message: "notify: no step is quiet, so swaps, warnings and reminders of turns open an incident or, with calls alone, reach nobody",
				Remedy:  "add a step such as a mail address",
			})
		}
	}
	return problems
}

// eagerSteps lists the files in alert.d of somebody's steps that ask for every outage, so that neither her turns nor her delays count.
func eagerSteps(c events.Catalog) (problems Problems) {
	for _, r := range c.Recipients {
		if owners := oncall.Owners(c, r.Address); len(owners) > 0 && len(r.Hosts)+len(r.Tests) == 0 {
			problems = append(problems, Problem{
				File:    recipientFile(r.Address),
				Message: fmt.Sprintf("%s is a step of %s, and this file also has it notified of every outage", r.Address, oncall.Names(owners)),
				Remedy:  `write "hosts: off" into it; if it shall get every outage, write hosts: "*"`,
			})
		}
	}
	return problems
}

// lineNaming returns the first line of a rota that names somebody.
func lineNaming(r *events.Rota, person string) int {
	for _, t := range r.Turns {
		if slices.ContainsFunc(t.People, func(p string) bool { return strings.EqualFold(p, person) }) {
			return t.Line
		}
	}
	return 0
}

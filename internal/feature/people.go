package feature

import (
	"slices"

	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// peopleOnCall returns the files of people who have steps or absences, which an older node would ignore. It also returns the files that
// name these people: in force without them, such a file would notify nobody.
func peopleOnCall(c *events.Contribution) (files []string) {
	var names []string
	for _, p := range c.Logins.People {
		if len(p.Steps)+len(p.Away) > 0 {
			files, names = append(files, confdir.PersonFile(p.Name)), append(names, p.Name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	files = append(files, naming(c, func(name string) bool { return slices.Contains(names, name) })...)
	slices.Sort(files)
	return files
}

// namingOthers returns the other files that name a person. Her file may be in another source, and wait there.
func namingOthers(c *events.Contribution) []string {
	waiting := peopleOnCall(c)
	return slices.DeleteFunc(naming(c, func(name string) bool { return name != "" }), func(file string) bool { return slices.Contains(waiting, file) })
}

// naming returns the files that name some people, sorted.
func naming(c *events.Contribution, counts func(name string) bool) (files []string) {
	add := func(file string, recipients []string) {
		if slices.ContainsFunc(recipients, func(r string) bool { return counts(events.PersonName(r)) }) {
			files = append(files, file)
		}
	}
	for _, r := range c.Rotas {
		add(confdir.OnCallDir+"/"+r.Name, r.Everybody())
	}
	for _, r := range c.AllRecipients() {
		add(confdir.AlertDir+"/"+r.Address, append([]string{r.Address}, r.Else...))
	}
	for _, in := range c.Inbound {
		add(confdir.InboundDir+"/"+in.Name, in.Everybody())
	}
	for i := range c.Checks {
		if d := &c.Checks[i]; len(d.Recipients)+len(d.Channels) > 0 {
			add(confdir.FileOf(*d), slices.Concat(d.Recipients, d.Channels))
		}
	}
	slices.Sort(files)
	return slices.Compact(files)
}

package alert

import (
	"cmp"
	"slices"
)

// Answer returns what the book knows. Nobody may change the texts.
func (b *Book) Answer(q Question) Known {
	known := Known{Refused: map[string][]string{}}
	texts := 0
	for _, group := range q.Groups {
		if e := b.entries[group]; e != nil {
			known.Alerts = append(known.Alerts, e.now(group))
		}
		for _, s := range b.asked(q, group) {
			if s.Alert != nil && q.wantsText(s) && texts < mostTexts {
				texts++
			} else {
				s.Alert = nil
			}
			known.Alerts = append(known.Alerts, s)
		}
		if q.Members {
			known.Refused[group] = b.refusedOf(group)
		}
	}
	return known
}

// asked returns the members of a group that a question is about, sorted.
func (b *Book) asked(q Question, group string) (all []State) {
	var examples []State
	for _, e := range b.members[group] {
		if q.Members || slices.Contains(q.Named, e.member) {
			all = append(all, e.now(group))
		} else if q.Examples && e.open() {
			examples = append(examples, e.now(group))
		}
	}
	byMember := func(x, y State) int { return cmp.Compare(x.Member, y.Member) }
	slices.SortFunc(examples, byMember)
	all = append(all, examples[:min(len(examples), MostExamples)]...)
	slices.SortFunc(all, byMember)
	return all
}

// refusedOf returns the members of a group for which an overflow stands, sorted.
func (b *Book) refusedOf(group string) (members []string) {
	for _, s := range b.sources {
		if s.beyond == nil {
			continue
		}
		for member := range s.beyond.members[group] {
			members = append(members, member)
		}
	}
	slices.Sort(members)
	return members[:min(len(members), mostRefused)]
}

// now returns the state of an entry. If its record is lost, the log says it.
func (e *entry) now(group string) State {
	s := State{Group: group, Member: e.member, Latest: e.view.Latest, Open: e.open()}
	s.Fired = s.Open || slices.ContainsFunc(e.view.Marks, func(m Mark) bool { return m.Action == Fire }) || !e.lastEvent().IsZero()
	last := e.state.last
	if e.state.on() {
		s.Host, s.Warning, s.Expire, s.Alert = e.view.check(last).Host, last.Warning, last.Expire, e.view.text(last)
		return s
	}
	for _, logged := range e.slots {
		if s.Open && logged.outage != nil {
			s.Host, s.Alert, s.Latest = logged.check.Host, logged.outage.Alert, logged.at
		}
	}
	return s
}

// enrol notes the group of an entry, once its record names one.
func (b *Book) enrol(e *entry) {
	if e.group != "" || e.view.Group == "" {
		return
	}
	e.group, e.member = e.view.Group, e.view.Member
	if b.members[e.group] == nil {
		b.members[e.group] = map[string]*entry{}
	}
	b.members[e.group][e.view.ID] = e
}

// dismiss undoes enrol.
func (b *Book) dismiss(e *entry) {
	delete(b.members[e.group], e.view.ID)
	if len(b.members[e.group]) == 0 {
		delete(b.members, e.group)
	}
}

package inbound

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Several alerts may share the key of a request: those of a script on several hosts, or the members of a group. Which of them a request
// means depends on which are open.
//
// An older node takes them all for one, the key's own alert. While there is such a node, every node does. An own alert that is still
// open after the upgrade goes on standing for the host or the members that it had, so nobody is notified of them again.

// scope finds the alerts that a request means.
type scope interface {
	// question says what it has to know, without the groups.
	question(m Message) alert.Question
	address(m Message, from events.Inbound, k alert.Known) ([]alert.Report, error)
}

// ErrAmbiguous means that a request could be about several alerts, and so changes none.
var ErrAmbiguous = errors.New(`add "host" to the request`)

// Question returns what Addressed has to know. It has no groups if nothing.
func (m Message) Question(sender string) (q alert.Question) {
	if m.scope == nil {
		return q
	}
	q = m.scope.question(m)
	for _, r := range slices.Concat(m.reports, m.whole) {
		r.Sender, r.Key = sender, storedKey(r.Key)
		if !slices.Contains(q.Groups, r.Group()) {
			q.Groups = append(q.Groups, r.Group())
		}
	}
	return q
}

// Addressed returns a report for each alert that the message means. If there may be more that can't be known now, it returns
// alert.ErrUnsafe beside them: an end would be lost for good, so its sender has to try again. A firing is at worst a double.
func (m Message) Addressed(from events.Inbound, k alert.Known) ([]alert.Report, error) {
	switch {
	case m.scope == nil:
		return m.Reports(from), nil
	case k.Older && m.reports[0].Action == alert.Fire && m.whole != nil:
		return m.with(m.whole).Reports(from), nil
	}
	return m.scope.address(m, from, k)
}

func (m Message) with(reports []alert.Report) Message {
	m.reports = reports
	return m
}

// groupOf returns the group of a report as a parser has made it.
func groupOf(r alert.Report, from events.Inbound) string {
	r.Sender, r.Key = from.Name, storedKey(r.Key)
	return r.Group()
}

// about returns the same report about another alert of its key.
func about(r alert.Report, member string) alert.Report {
	r.Member = member
	return r
}

// groupScope is that of a resolve or an acknowledgement in a vendor's format: all alerts of the key.
type groupScope struct{}

func (groupScope) question(Message) alert.Question { return alert.Question{Members: true} }

func (groupScope) address(m Message, from events.Inbound, k alert.Known) (all []alert.Report, _ error) {
	for _, r := range m.Reports(from) {
		all = append(all, r)
		for _, s := range k.Of(r.Group(), alert.State.NeedsEnd) {
			if s.Member != "" {
				all = append(all, about(r, s.Member))
			}
		}
	}
	return all, doubt(k)
}

// doubt returns an error if alerts may be missing from what is known.
func doubt(k alert.Known) error {
	if k.Unsure {
		return alert.ErrUnsafe
	}
	return nil
}

// raiseScope is that of a new priority which wakes people: the key's open warnings become outages.
type raiseScope struct{}

func (raiseScope) question(Message) alert.Question {
	return alert.Question{Members: true, Warnings: true}
}

func (raiseScope) address(m Message, from events.Inbound, k alert.Known) (all []alert.Report, _ error) {
	for _, r := range m.reports {
		priority := r.Alert.Severity
		for _, s := range k.Open(groupOf(r, from)) {
			if !s.Warning || s.Alert == nil {
				continue
			}
			r.Member, r.Host, r.Name, r.Alert = s.Member, s.Host, s.Alert.Title, withPriority(*s.Alert, priority)
			for _, raised := range m.with([]alert.Report{r}).Reports(from) {
				raised.Expire = s.Expire
				all = append(all, raised)
			}
		}
	}
	return all, doubt(k)
}

func withPriority(a events.Alert, priority string) events.Alert {
	a.Severity, a.Fields = priority, slices.Clone(a.Fields)
	for i := range a.Fields {
		if a.Fields[i].Name == "priority" {
			a.Fields[i].Value = priority
		}
	}
	return a
}

// listScope is that of a firing group with a list of its members.
type listScope struct {
	list
	complete bool // all other members have ended
}

func (l *listScope) question(Message) alert.Question { return alert.Question{Members: l.complete} }

func (l *listScope) address(m Message, from events.Inbound, k alert.Known) ([]alert.Report, error) {
	end := alert.Report{Sender: from.Name, Key: storedKey(m.whole[0].Key), Action: alert.Resolve}
	all := m.Reports(from)
	if own := k.Own(end.Group()); own.Open && own.Alert != nil {
		all = l.withOwn(all, own, k.Open(end.Group()))
	}
	if !l.complete {
		return all, nil
	}
	fires := map[string]bool{}
	for _, r := range slices.Concat(m.reports, all) {
		fires[r.Member] = true
	}
	for _, s := range k.Of(end.Group(), alert.State.NeedsEnd) {
		if !fires[s.Member] {
			all = append(all, about(end, s.Member))
		}
	}
	return all, nil
}

// withOwn replaces the members for which the group's own alert stands by one repetition of that. Its text stays, because it says who they are.
func (l *listScope) withOwn(members []alert.Report, own alert.State, open []alert.State) (all []alert.Report) {
	isPart := map[string]bool{missingMember: true}
	for _, a := range l.members {
		isPart[a.identity()] = a.isPartOf(own.Alert, l.list)
	}
	for _, s := range open {
		delete(isPart, s.Member)
	}
	var worst *alert.Report
	for _, r := range members {
		switch {
		case !isPart[r.Member]:
			all = append(all, r)
		case worst == nil || worst.Warning && !r.Warning:
			worst = &r
		}
	}
	if worst == nil {
		return all
	}
	text := *own.Alert
	text.Severity = worst.Alert.Severity
	worst.Member, worst.Host, worst.Alert = "", own.Host, text
	return append(all, *worst)
}

// scriptScope is that of a plain alert, which is known by its id and its host.
type scriptScope struct{}

func (scriptScope) question(m Message) alert.Question {
	return alert.Question{Members: m.reports[0].Action != alert.Fire && m.reports[0].Member == ""}
}

func (scriptScope) address(m Message, from events.Inbound, k alert.Known) ([]alert.Report, error) {
	r := m.Reports(from)[0]
	if host := hostByLabels(&r.Alert, from.HostLabels); host != "" && !m.namesHost {
		r.Member = strings.ToLower(host)
	}
	whole := about(r, "")
	whole.Key = storedKey(m.whole[0].Key)
	own := k.Own(whole.Group())
	if r.Action == alert.Fire && own.Open && isOnHost(own, r, from) {
		return []alert.Report{whole}, nil
	}
	if r.Action == alert.Fire {
		return []alert.Report{r}, nil
	}
	if m.namesHost && r.Member == "" { // Its key has the host.
		return []alert.Report{r}, nil
	}
	members, err := meantMembers(r, from, k)
	if err != nil {
		return nil, err
	}
	var all []alert.Report
	for _, member := range members {
		all = append(all, about(r, member))
	}
	hadAnotherKey := whole.Key != r.Key && own.NeedsEnd() && (r.Member == "" || isOnHost(own, r, from) || hasNoHost(own, from))
	if hadAnotherKey {
		all = append(all, whole)
	}
	return all, nil
}

// meantMembers returns the alerts of its id that a script's resolve or acknowledgement is about.
func meantMembers(r alert.Report, from events.Inbound, k alert.Known) (members []string, _ error) {
	own := k.Own(r.Group())
	if r.Member != "" {
		if k.Older || own.NeedsEnd() && (isOnHost(own, r, from) || hasNoHost(own, from)) {
			return []string{r.Member, ""}, nil
		}
		return []string{r.Member}, nil
	}
	open := k.Open(r.Group())
	switch {
	case own.Open && hasNoHost(own, from):
		return []string{""}, nil
	case k.Unsure:
		return nil, alert.ErrUnsafe
	case len(open) == 1:
		return []string{open[0].Member}, nil
	case len(open) > 1:
		return nil, fmt.Errorf("the id %q is open on %d hosts, such as %s and %s; %w", events.Excerpt(r.Key), len(open), open[0].Host, open[1].Host, ErrAmbiguous)
	}
	members = []string{""}
	for _, s := range k.Of(r.Group(), alert.State.NeedsEnd) {
		members = append(members, s.Member)
	}
	return slices.Compact(members), nil
}

// isOnHost reports whether a key's own alert began on the host that a script's report names.
func isOnHost(own alert.State, r alert.Report, from events.Inbound) bool {
	return strings.EqualFold(own.Host, cmp.Or(r.Member, from.Name))
}

// hasNoHost reports whether the firing of a key's own alert named no host.
func hasNoHost(own alert.State, from events.Inbound) bool {
	return strings.EqualFold(own.Host, from.Name)
}

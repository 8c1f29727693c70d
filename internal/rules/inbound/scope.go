package inbound

import (
	"errors"
	"fmt"
	"regexp"
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Several alerts may share the key of a request: those of a script on several hosts, or the members of a group. Which of them a request
// means depends on which are open.
//
// Releases up to 0.4 took them all for one, the key's own alert. A group's list of members replaces that alert. A script's stays
// open beside the new one, and ends with it.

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
	reports := slices.Clone(m.reports)
	if m.oldKey != "" {
		reports = append(reports, alert.Report{Key: m.oldKey})
	}
	for _, r := range reports {
		if group := groupOf(r, events.Inbound{Name: sender}); !slices.Contains(q.Groups, group) {
			q.Groups = append(q.Groups, group)
		}
	}
	return q
}

// Addressed returns a report for each alert that the message means. If there may be more that can't be known now, it returns
// alert.ErrUnsafe beside them: an end would be lost for good, so its sender has to try again. A firing is at worst a double.
func (m Message) Addressed(from events.Inbound, k alert.Known) ([]alert.Report, error) {
	if m.scope == nil {
		return m.Reports(from), nil
	}
	return m.scope.address(m, from, k)
}

// Fires reports whether the request says that something fires.
func (m Message) Fires() bool {
	return slices.ContainsFunc(m.reports, func(r alert.Report) bool { return r.Action == alert.Fire })
}

func (m Message) with(reports []alert.Report) Message {
	m.reports = reports
	return m
}

// groupOf returns the group of a report as a parser has made it.
func groupOf(r alert.Report, from events.Inbound) string {
	r.Sender = from.Name
	r.Key = storedKey(r.Key)
	return r.Group()
}

// about returns the same report about another alert of its key.
func about(r alert.Report, member string) alert.Report {
	r.Member = member
	return r
}

// groupScope is that of a resolve or an acknowledgement in a vendor's format: all alerts of the key.
type groupScope struct {
	resolved resolvedSet // nil: the sender lists none, so it means all
}

// resolvedSet has the members that a sender lists as resolved.
type resolvedSet map[string]member

func (l list) resolvedSet() resolvedSet {
	set := resolvedSet{missingMember: {}, "": {}} // These two are ours, so no sender lists them.
	for _, a := range l.resolved {
		set[a.identity()] = a
	}
	return set
}

// about returns the same report about a member. An end says so if the member has only left the list.
func (s resolvedSet) about(r alert.Report, member string) alert.Report {
	listed, isListed := s[member]
	if s != nil && !isListed {
		r.Reason = "no longer lists it: resolved, silenced or inhibited there"
	}
	return about(listed.explain(r), member)
}

func (groupScope) question(Message) alert.Question { return alert.Question{Members: true} }

func (g groupScope) address(m Message, from events.Inbound, k alert.Known) (all []alert.Report, _ error) {
	for _, r := range m.withMeantKeys(from, k).Reports(from) {
		all = append(all, r)
		for _, member := range k.Unended(r.Group()) {
			if member != "" {
				all = append(all, g.resolved.about(r, member))
			}
		}
	}
	return all, doubt(k)
}

// isGenerated matches the ids that tools make: numbers, hashes and UUIDs, and those of dmonitor's replies. No path looks like them.
var isGenerated = regexp.MustCompile(`^(\d+|[0-9a-fA-F-]{32,}|[A-Z2-7]{26})$`).MatchString

// withMeantKeys returns a message without the second reading of its key (see OpsgenieAction), unless that is a generated id and the first
// has certainly never fired. "/var" and "var" are two alerts, and a script may close one whenever all is well.
func (m Message) withMeantKeys(from events.Inbound, k alert.Known) Message {
	second := m.reports[len(m.reports)-1]
	if !isGenerated(second.Key) || k.Unsure || k.HasFired(groupOf(m.reports[0], from)) {
		return m.with(m.reports[:1])
	}
	return m
}

// missedBySlash says so if an alias has never fired, but is open without its first slash. reports are from Addressed.
func (m Message) missedBySlash(reports []alert.Report, k alert.Known) string {
	if len(m.reports) != 2 || len(reports) != 1 || k.HasFired(reports[0].Group()) {
		return ""
	}
	second := m.reports[1]
	if len(k.Open(groupOf(second, events.Inbound{Name: reports[0].Sender}))) == 0 {
		return ""
	}
	return fmt.Sprintf("the alias %q is not open, but %q is; if that is meant, remove the slash at the end of the sender's URL",
		events.Excerpt(m.reports[0].Key), events.Excerpt(second.Key))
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
	for _, r := range m.withMeantKeys(from, k).reports {
		priority := r.Alert.Severity
		for _, s := range k.Open(groupOf(r, from)) {
			if !s.Warning || s.Alert == nil {
				continue
			}
			r.Member = s.Member
			r.Host = s.Host
			r.Name = s.Alert.Title
			r.Alert = withPriority(*s.Alert, priority)
			for _, raised := range m.with([]alert.Report{r}).Reports(from) {
				raised.Expire = s.Expire
				all = append(all, raised)
			}
		}
	}
	return all, doubt(k)
}

func withPriority(a events.Alert, priority string) events.Alert {
	others := slices.DeleteFunc(slices.Clone(a.Fields), func(l events.AlertLabel) bool { return l.Name == "priority" })
	a.Severity = priority
	a.Fields = slices.Insert(others, 0, labelOf("priority", priority))
	return a
}

// listScope is that of a firing group with a list of its members.
type listScope struct {
	list
	complete bool // all other members have ended
}

func (l *listScope) question(Message) alert.Question { return alert.Question{Members: true} }

func (l *listScope) address(m Message, from events.Inbound, k alert.Known) ([]alert.Report, error) {
	end := alert.Report{Sender: from.Name, Key: storedKey(m.reports[0].Key), Action: alert.Resolve}
	all := m.Reports(from)
	if !l.complete {
		return all, nil
	}
	fires := map[string]bool{}
	for _, r := range slices.Concat(m.reports, all) {
		fires[r.Member] = true
	}
	resolved := l.resolvedSet()
	for _, member := range k.Unended(end.Group()) {
		if fires[member] {
			continue
		}
		r := resolved.about(end, member)
		if member == "" { // With a reason, it counts as no recovery.
			r.Reason = "now lists its members, which are alerts of their own"
		}
		all = append(all, r)
	}
	return all, nil
}

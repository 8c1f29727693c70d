package inbound

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// mostHostsNamed is how many hosts Missed names. An answer has one more: see alert.Question.Examples.
const mostHostsNamed = alert.MostExamples - 1

// scriptScope is that of a plain alert, which is known by its id and its host.
type scriptScope struct{}

func (scriptScope) question(m Message) alert.Question {
	r := m.reports[0]
	q := alert.Question{Named: []string{r.Member}}
	if !m.namesHost {
		q.Named = possibleMembers(r)
	}
	if r.Action != alert.Fire {
		q.Members = r.Member == ""
		q.Examples = true
	}
	return q
}

// address returns the one alert that a firing opens or repeats, or the alerts that a resolve or an acknowledgement is about.
func (scriptScope) address(m Message, from events.Inbound, k alert.Known) ([]alert.Report, error) {
	r := m.Reports(from)[0]
	if host := hostByLabels(&r.Alert, from.HostLabels); host != "" && !m.namesHost {
		r.Member = strings.ToLower(host)
	}
	if r.Action == alert.Fire {
		return []alert.Report{m.meantFiring(r, from, k)}, nil
	}
	// Without an id, the key is made of host and title. No other alert shares it.
	keyHasHost := m.namesHost && r.Member == ""
	if keyHasHost {
		return []alert.Report{r}, nil
	}
	members, err := meantMembers(r, m.sameAlerts(from, k), from, k)
	if err != nil {
		return nil, err
	}
	var all []alert.Report
	for _, member := range members {
		all = append(all, about(r, member))
	}
	older := about(r, "") // A release up to 0.4 may have opened the alert under another key.
	older.Key = storedKey(m.oldKey)
	own := k.Own(older.Group())
	hostsAgree := r.Member == "" || isOnHost(own, r, from) || hasNoHost(own, from)
	if older.Key != r.Key && own.NeedsEnd() && hostsAgree {
		all = append(all, older)
	}
	return all, nil
}

// meantFiring returns a script's firing as a repetition, if its alert is open under another identity, because host_labels were
// edited since. Otherwise it returns the firing as it is.
func (m Message) meantFiring(r alert.Report, from events.Inbound, k alert.Known) alert.Report {
	same := m.sameAlerts(from, k)
	if len(same) > 0 && !slices.Contains(same, r.Member) {
		return about(r, same[0])
	}
	return r
}

// possibleMembers returns the member that a parser has given a report, and those that any host_labels could give it.
func possibleMembers(r alert.Report) []string {
	all := []string{r.Member}
	for _, l := range slices.Concat(r.Alert.Labels, r.Alert.Fields) {
		if host := strings.ToLower(hostIn(l.Value)); host != "" && !slices.Contains(all, host) {
			all = append(all, host)
		}
	}
	return all
}

// sameAlerts returns the members of the open alerts that a message is about, whatever host_labels said when they began: a label of both has
// given them their host, and by today's host_labels both are on the same one.
func (m Message) sameAlerts(from events.Inbound, k alert.Known) (members []string) {
	if m.namesHost {
		return nil
	}
	r := m.reports[0]
	names := slices.Concat(from.HostLabels, []string{"host", "instance"})
	possible := possibleMembers(r)
	hosts := map[string]string{}       // by member
	couldBeOn := map[string][]string{} // likewise
	for _, s := range k.Of(groupOf(r, from), alert.State.NeedsEnd) {
		hasEnded := r.Action == alert.Fire && !s.Open
		if s.Alert == nil || hasEnded {
			continue
		}
		host := placeOf(s, from)
		could := possibleMembers(alert.Report{Member: r.Member, Alert: *s.Alert})
		isByLabel := slices.Contains(possible, host) && slices.Contains(could, host)
		if isByLabel && strings.EqualFold(hostByLabels(s.Alert, names), hostByLabels(&r.Alert, names)) {
			members = append(members, s.Member)
			hosts[s.Member] = host
			couldBeOn[s.Member] = could
		}
	}
	// Without host_labels, the alerts of two machines may look alike. The one that lacks a label of the message is the other machine's.
	return slices.DeleteFunc(slices.Clone(members), func(member string) bool {
		return slices.ContainsFunc(members, func(other string) bool { return !slices.Contains(couldBeOn[member], hosts[other]) })
	})
}

// placeOf returns the member of an alert. One from before the upgrade has none, but may have a host.
func placeOf(s alert.State, from events.Inbound) string {
	if s.Member == "" && !hasNoHost(s, from) {
		return strings.ToLower(s.Host)
	}
	return s.Member
}

// meantMembers returns the alerts of its id that a script's resolve or acknowledgement is about. same is from sameAlerts.
func meantMembers(r alert.Report, same []string, from events.Inbound, k alert.Known) (members []string, _ error) {
	own := k.Own(r.Group())
	if r.Member == "" && len(same) > 0 {
		return same, nil
	}
	if r.Member != "" {
		members = same
		if len(members) == 0 {
			members = []string{r.Member}
		}
		isOwn := own.NeedsEnd() && (isOnHost(own, r, from) || hasNoHost(own, from))
		if isOwn {
			members = append(members, "")
		}
		slices.Sort(members)
		return slices.Compact(members), nil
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
	if refused := k.Refused[r.Group()]; len(refused) == 1 {
		members = append(members, refused...)
	}
	return slices.Compact(members), nil
}

// Missed says where a script's id is open, if the reports that Addressed has made of its resolve or acknowledgement are about no open alert.
// That may be a host in another spelling. But it is no problem: a script may send a resolve whenever all is well.
func (m Message) Missed(reports []alert.Report, k alert.Known) string {
	if _, isScript := m.scope.(scriptScope); !isScript || m.Fires() {
		return ""
	}
	var elsewhere []string
	for _, r := range reports {
		for _, s := range k.Of(r.Group(), alert.State.NeedsEnd) {
			if s.Member == r.Member {
				return ""
			}
			elsewhere = append(elsewhere, s.Host)
		}
	}
	if len(elsewhere) == 0 {
		return ""
	}
	slices.Sort(elsewhere)
	elsewhere = slices.Compact(elsewhere)
	where := strings.Join(elsewhere[:min(len(elsewhere), mostHostsNamed)], ", ")
	if len(elsewhere) > mostHostsNamed {
		where += " and others"
	}
	return fmt.Sprintf("the id %q is not open on this host, but on %s", events.Excerpt(reports[0].Key), where)
}

// isOnHost reports whether a key's own alert began on the host that a script's report names.
func isOnHost(own alert.State, r alert.Report, from events.Inbound) bool {
	return strings.EqualFold(own.Host, cmp.Or(r.Member, from.Name))
}

// hasNoHost reports whether the firing of a key's own alert named no host.
func hasNoHost(own alert.State, from events.Inbound) bool {
	return strings.EqualFold(own.Host, from.Name)
}

package inbound

import (
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The door applies "as", because it decides what an alert is. Whom a rule names is decided whenever somebody asks
// (events.Catalog.Definition), so an edit applies to open alerts, too.

// Tally says what the rules of a sender have made of one request.
type Tally struct {
	Matched    map[string]int // by RuleKey: the firings for which the rule counted
	Responders []string       // that no rule names
}

// RuleKey identifies a rule among those of its file. It stays the same if the rule moves, or gets other recipients.
func RuleKey(r *events.AlertRule) string {
	key := r.Condition()
	if r.As != "" {
		key += " as " + string(r.As)
	}
	return hash(key)
}

// Treat applies the key "as" of a sender's rules to its firings, and leaves out those that are ignored. Other reports stay as they are:
// an alert that is open must get its end, whatever the rules say by now.
func Treat(reports []alert.Report, from *events.Inbound) (kept []alert.Report, _ Tally) {
	counts := map[*events.AlertRule]int{}
	var responders []string
	for _, r := range reports {
		if r.Action != alert.Fire {
			kept = append(kept, r)
			continue
		}
		routing, treating := from.RulesFor(&r.Alert)
		counts[routing]++
		if treating != routing {
			counts[treating]++
		}
		switch treatmentOf(treating) {
		case events.AsIgnored:
			continue
		case events.AsWarning:
			r.Warning = true
		case events.AsOutage:
			r.Warning = false
		}
		kept = append(kept, r)
		responders = append(responders, r.Alert.Values(Responder)...)
	}
	slices.Sort(responders)
	t := Tally{Matched: map[string]int{}}
	t.Responders = slices.DeleteFunc(slices.Compact(responders), func(name string) bool { return NamesResponder(from, name) })
	delete(counts, nil)
	for rule, n := range counts {
		t.Matched[RuleKey(rule)] += n
	}
	return kept, t
}

func treatmentOf(r *events.AlertRule) events.Treatment {
	if r == nil {
		return ""
	}
	return r.As
}

// NamesResponder reports whether a rule of a sender has a pattern for a responder.
func NamesResponder(from *events.Inbound, name string) bool {
	for i := range from.Rules {
		for _, m := range from.Rules[i].Labels {
			if strings.EqualFold(m.Name, Responder) && m.Accepts(name) {
				return true
			}
		}
	}
	return false
}

// Try returns the firing that a sender would report with some labels, before Treat. A name may be there several times.
func Try(labels []events.AlertLabel, from events.Inbound) alert.Report {
	given := events.Alert{Labels: labels}
	f := firing{key: "try", title: "an alert from " + from.Name, labels: fields{}}
	if severities := slices.Concat(given.Values("severity"), given.Values("priority")); len(severities) > 0 {
		f.severity = severities[0]
	}
	for _, l := range labels {
		if len(given.Values(l.Name)) > 1 {
			f.vendor = append(f.vendor, labelOf(l.Name, l.Value))
		} else {
			f.labels[l.Name] = l.Value
		}
	}
	return Message{reports: []alert.Report{f.report()}}.Reports(from)[0]
}

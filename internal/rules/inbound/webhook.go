package inbound

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// MaxGroup is how many alerts of one request are read.
const MaxGroup = 5000

const lookAtSender = "Look at the sender for the other alerts."

// webhook is a message of Alertmanager or Grafana.
type webhook struct {
	Status    text            `json:"status"`
	Alerts    json.RawMessage `json:"alerts"`
	GroupKey  text            `json:"groupKey"`
	Truncated text            `json:"truncatedAlerts"`
	Group     fields          `json:"groupLabels"`
	Common    fields          `json:"commonLabels"`
	External  text            `json:"externalURL"`
}

// member is one alert of a group.
type member struct {
	Status      text   `json:"status"`
	Labels      fields `json:"labels"`
	Annotations fields `json:"annotations"`
	Starts      text   `json:"startsAt"`
	Ends        text   `json:"endsAt"`
	Fingerprint text   `json:"fingerprint"`
	Generator   text   `json:"generatorURL"`
	Dashboard   text   `json:"dashboardURL"`
	Panel       text   `json:"panelURL"`
	Image       text   `json:"imageURL"`
	Values      fields `json:"values"` // of Grafana's queries and expressions
	ValueText   text   `json:"valueString"`
}

// Webhook reads a message of Alertmanager or Grafana, or one plain alert.
func Webhook(body []byte) (Message, error) {
	w, err := decode[webhook](body)
	switch {
	case err != nil:
		return Message{}, err
	case w.Alerts == nil:
		return readPlain(body)
	}
	m, bad, unread := Message{Repeats: true}, 0, 0
	each(w.Alerts, func(entry json.RawMessage) bool {
		if len(m.reports)+bad == MaxGroup {
			unread++
		} else if a, err := decode[member](entry); err != nil || len(a.Labels)+len(a.Fingerprint) == 0 {
			bad++
		} else {
			m.reports = append(m.reports, a.report(w.Status))
		}
		return true
	})
	if len(m.reports) == 0 {
		return Message{}, errors.New("alerts: want a list of alerts, each with labels")
	}
	truncated, _ := strconv.ParseUint(string(w.Truncated), 10, 31) // 0 without it
	var why []string
	for reason, n := range map[string]int{
		"the sender has cut the list (max_alerts)": int(truncated), "an alert has no labels": bad, fmt.Sprintf("a request may have %d", MaxGroup): unread,
	} {
		if n > 0 {
			why = append(why, reason)
		}
	}
	slices.Sort(why)
	if len(why) > 0 {
		m.Lost = events.Count(int(truncated)+bad+unread, "alert") + " of a group didn't arrive: " + strings.Join(why, "; ")
	}
	m.reports = append(m.reports, w.rest(m, truncated > 0)...)
	return m, nil
}

// rest returns the alert that stands for those of a group that are missing. It ends when none is missing, or with the group.
func (w *webhook) rest(m Message, isCut bool) []alert.Report {
	key := "missing " + hash(string(w.GroupKey))
	switch {
	case m.Lost != "" && w.Status != "resolved":
	case w.GroupKey != "" && isCut: // Alertmanager takes the group's status from the alerts that it lists.
		return []alert.Report{{Key: key, Action: alert.Resolve, Reason: "has resolved the alerts that it lists; the others may still fire"}}
	case w.GroupKey != "":
		return []alert.Report{{Key: key, Action: alert.Resolve}}
	default:
		return nil
	}
	labels := w.Common
	if isCut {
		labels = w.labelsOfAll()
	}
	f := firing{key: key, name: "missing", title: m.Lost, description: lookAtSender, severity: labels["severity"], labels: labels}
	f.link("Sender", string(w.External))
	return []alert.Report{f.report()}
}

// labelsOfAll returns the labels that also the alerts have which the sender has cut off. Its common labels are only those of the listed
// alerts. But the group's key has the labels by which it groups, and the conditions of its route.
func (w *webhook) labelsOfAll() fields {
	all := fields{}
	key := strings.NewReplacer("{", ",", ", ", ",").Replace
	conditions := key(string(w.GroupKey))
	for name, value := range w.Common {
		if strings.Contains(conditions, key(","+name+"="+strconv.Quote(value))) {
			all[name] = value
		}
	}
	maps.Copy(all, w.Group)
	return all
}

func (a member) report(ofGroup text) alert.Report {
	key := string(a.Fingerprint)
	if key == "" {
		key = a.identity()
	}
	if cmp.Or(a.Status, ofGroup) == "resolved" {
		return a.explain(alert.Report{Key: key, Action: alert.Resolve, Starts: a.Starts.time(), Ends: a.Ends.time()})
	}
	r := a.firing(key).report()
	r.Starts = a.Starts.time()
	return r
}

func (a member) firing(key string) firing {
	f := firing{key: key, severity: a.Labels["severity"], labels: a.Labels, isTest: a.isTest()}
	a.Annotations = maps.Clone(a.Annotations)
	take := func(names ...string) string {
		for _, name := range names {
			if value := a.Annotations[name]; value != "" {
				delete(a.Annotations, name)
				return value
			}
		}
		return ""
	}
	f.title = take("summary", "title")
	lines := []string{take("description", "message")}
	f.link("Graph", string(a.Generator))
	f.link("Panel", string(a.Panel))
	f.link("Dashboard", string(a.Dashboard))
	f.link("Image", string(a.Image))
	var values []string
	for _, name := range slices.Sorted(maps.Keys(a.Values)) {
		values = append(values, name+"="+a.Values[name])
	}
	if len(values) > 0 {
		lines = append(lines, "values: "+strings.Join(values, ", "))
	}
	for _, name := range slices.Sorted(maps.Keys(a.Annotations)) {
		switch value := a.Annotations[name]; {
		case value == "" || strings.HasPrefix(name, "__"):
		case isAddress(value) && strings.HasPrefix(name, "runbook"):
			f.links = slices.Insert(f.links, 0, events.AlertLink{Text: "Runbook", URL: value})
		case isAddress(value):
			f.link(name, value)
		default:
			lines = append(lines, name+": "+value)
		}
	}
	f.description = strings.Join(lines, "\n")
	return f
}

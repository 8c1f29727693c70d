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

	"github.com/dmonitor/dmonitor/internal/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// MaxGroup is how many alerts of one request are read.
const MaxGroup = 5000

// webhook is a message of Alertmanager or Grafana, or one plain alert.
type webhook struct {
	Status    text            `json:"status"`
	Alerts    json.RawMessage `json:"alerts"`
	GroupKey  text            `json:"groupKey"`
	Truncated text            `json:"truncatedAlerts"`
	Common    fields          `json:"commonLabels"`
	External  text            `json:"externalURL"`

	ID          text   `json:"id"`
	Host        text   `json:"host"`
	Title       text   `json:"title"`
	Description text   `json:"description"`
	Severity    text   `json:"severity"`
	Labels      fields `json:"labels"`
	URL         text   `json:"url"`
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
}

// Webhook reads a message of Alertmanager or Grafana, or one plain alert.
func Webhook(body []byte) (Message, error) {
	w, err := decode[webhook](body)
	switch {
	case err != nil:
		return Message{}, err
	case w.Alerts == nil:
		m, err := w.plain()
		m.Ignored = unknownFields(body)
		return m, err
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
	if slices.Sort(why); len(why) > 0 {
		m.Lost = events.Count(int(truncated)+bad+unread, "alert") + " of a group didn't arrive: " + strings.Join(why, "; ")
	}
	m.reports = append(m.reports, w.rest(m)...)
	return m, nil
}

// rest returns the alert that stands for those of a group that are missing. It ends when none is missing, or with the group.
func (w *webhook) rest(m Message) []alert.Report {
	key := "missing " + hash(string(w.GroupKey))
	switch {
	case m.Lost != "" && w.Status != "resolved":
	case w.GroupKey != "":
		return []alert.Report{{Key: key, Action: alert.Resolve}}
	default:
		return nil
	}
	f := firing{key: key, name: "missing", title: m.Lost, description: "Look at the sender for the other alerts.", severity: w.Common["severity"], labels: w.Common}
	f.link("Sender", string(w.External))
	return []alert.Report{f.report()}
}

func (a member) report(ofGroup text) (r alert.Report) {
	key := string(a.Fingerprint)
	if key == "" {
		key = hash(fmt.Sprintf("%q", map[string]string(a.Labels))) // sorted by name
	}
	if cmp.Or(a.Status, ofGroup) == "resolved" {
		return alert.Report{Key: key, Action: alert.Resolve, Starts: a.Starts.time(), Ends: a.Ends.time()}
	}
	f := firing{key: key, severity: a.Labels["severity"], labels: a.Labels}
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
	r = f.report()
	r.Starts = a.Starts.time()
	return r
}

// unknownFields names the fields that a plain alert doesn't have. A mistyped host or severity would otherwise go unnoticed.
func unknownFields(body []byte) string {
	known := []string{"id", "status", "host", "title", "description", "severity", "labels", "url"}
	all, _ := decode[fields](body) // It was read before.
	maps.DeleteFunc(all, func(name, _ string) bool { return slices.Contains(known, strings.ToLower(name)) })
	if len(all) == 0 {
		return ""
	}
	return "ignored " + events.Excerpt(strings.Join(slices.Sorted(maps.Keys(all)), ", ")) + "; the fields are " + strings.Join(known, ", ")
}

// plain reads one alert as a script sends it. Without an id, host and title are its identity.
func (w *webhook) plain() (Message, error) {
	if w.ID == "" && w.Title == "" {
		return Message{}, errors.New(`want "title" or "id", or the "alerts" of Alertmanager or Grafana`)
	}
	key := cmp.Or(string(w.ID), hash(strings.ToLower(string(w.Host))+"\n"+string(w.Title)))
	r := alert.Report{Key: key}
	switch strings.ToLower(string(w.Status)) {
	case "", "firing":
		f := firing{
			key: key, name: string(w.ID), title: string(w.Title), description: string(w.Description), severity: cmp.Or(string(w.Severity), w.Labels["severity"]),
			labels: w.Labels,
		}
		f.link("", string(w.URL))
		r = f.report()
		r.Host = cmp.Or(hostIn(string(w.Host)), r.Host)
	case "resolved":
		r.Action = alert.Resolve
	case "acknowledged":
		r.Action = alert.Acknowledge
	default:
		return Message{}, errors.New("status: want firing, acknowledged or resolved")
	}
	return Message{ID: key, reports: []alert.Report{r}, namesHost: hostIn(string(w.Host)) != ""}, nil
}

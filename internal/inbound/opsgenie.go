package inbound

import (
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"regexp"
	"strings"

	"github.com/dmonitor/dmonitor/internal/alert"
)

// opsgenieAlert is the body of a request to Opsgenie's Alert API.
type opsgenieAlert struct {
	Message     text            `json:"message"`
	Alias       text            `json:"alias"`
	Description text            `json:"description"`
	Priority    text            `json:"priority"`
	Entity      text            `json:"entity"`
	Source      text            `json:"source"`
	User        text            `json:"user"`
	Tags        json.RawMessage `json:"tags"`
	Details     fields          `json:"details"`
	Responders  json.RawMessage `json:"responders"`
	Teams       json.RawMessage `json:"teams"` // the older name of the responders
}

// hostInText matches the line in which Zabbix names the host. It has it nowhere else.
var hostInText = regexp.MustCompile(`(?m)^Host: (.+)$`)

// Opsgenie reads a new alert of Opsgenie's Alert API. Without an alias it gets newID.
func Opsgenie(body []byte, newID string) (Message, error) {
	o, err := decode[opsgenieAlert](body)
	if err != nil {
		return Message{}, err
	}
	if o.Message == "" {
		return Message{}, errors.New("message is missing")
	}
	f := firing{
		key: cmp.Or(string(o.Alias), newID), title: string(o.Message), description: string(o.Description), severity: cmp.Or(string(o.Priority), "P3"),
		labels: fields{"entity": string(o.Entity)}, hosts: []string{string(o.Entity)}, vendor: o.vendorFields(),
	}
	if line := hostInText.FindStringSubmatch(f.description); line != nil {
		f.hosts = append(f.hosts, line[1])
	}
	var words []string
	each(o.Tags, func(entry json.RawMessage) bool {
		tag, _ := decode[text](entry) // It takes every value.
		if name, value, ok := strings.Cut(string(tag), ":"); ok && f.labels[name] == "" {
			f.labels[name] = value
		} else if tag != "" {
			words = append(words, string(tag))
		}
		return len(f.labels)+len(words) < mostFields
	})
	f.labels["tags"] = strings.Join(words, ", ")
	maps.Copy(f.labels, o.Details)
	if strings.Contains(f.description, "\nLabels:\n") {
		f.readGroup(f.description)
	}
	f.linksAmongLabels()
	f.link("Source", string(o.Source))
	return Message{ID: f.key, reports: []alert.Report{f.report()}}, nil
}

// ErrNoAction means that dmonitor doesn't have this part of Opsgenie's API.
var ErrNoAction = errors.New("dmonitor can create, acknowledge and close alerts, and has no other part of Opsgenie's API")

// OpsgenieAction reads a request about the alert with an alias or an id, which are the same here. Some requests have no effect, and are
// accepted so that senders log no error: Alertmanager puts the message and the description that it has just posted, and Zabbix
// passes on comments. The body may be anything, because the end of an alert must not depend on it.
func OpsgenieAction(id, action string, body []byte) (Message, error) {
	m := Message{ID: id}
	switch action {
	case "close":
		m.reports = []alert.Report{{Key: id, Action: alert.Resolve}}
	case "acknowledge":
		o, _ := decode[opsgenieAlert](body)
		m.reports = []alert.Report{{Key: id, Action: alert.Acknowledge, By: string(o.User)}}
	case "message", "description", "notes", "unacknowledge":
	default:
		return m, ErrNoAction
	}
	return m, nil
}

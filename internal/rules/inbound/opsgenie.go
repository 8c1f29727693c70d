package inbound

import (
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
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
	var members list
	if strings.Contains("\n"+f.description, "\nLabels:\n") {
		members = readList(f.description, countOf(f.title, ""))
	}
	if len(members.members) == 0 {
		members = list{} // The description is the sender's own text.
	}
	f.linksAmongLabels()
	f.link("Source", string(o.Source))
	return f.message(members), nil
}

// ErrNoAction means that dmonitor doesn't have this part of Opsgenie's API.
var ErrNoAction = errors.New("dmonitor can create, acknowledge and close alerts and raise their priority, and has no other part of Opsgenie's API")

// OpsgenieAction reads a request about the alert with an alias or an id, which are the same here. Some requests have no effect, and are
// accepted so that senders log no error: Alertmanager puts the message and the description that it has just posted, and Zabbix
// passes on comments. The body may be anything, because the end of an alert must not depend on it.
func OpsgenieAction(id, action string, body []byte) (Message, error) {
	o, _ := decode[opsgenieAlert](body)
	m := Message{ID: id, scope: groupScope{}}
	var r alert.Report
	switch action {
	case "close":
		r.Action = alert.Resolve
	case "acknowledge":
		r.Action, r.By = alert.Acknowledge, string(o.User)
	case "priority":
		if !isPriority(string(o.Priority)) {
			return Message{}, errors.New("priority: want P1 to P5")
		}
		if isWarning(string(o.Priority)) { // An open outage is never lowered.
			return Message{ID: id}, nil
		}
		r.Action, r.Alert.Severity, m.scope = alert.Fire, string(o.Priority), raiseScope{}
	case "message", "description", "notes", "unacknowledge":
		return Message{ID: id}, nil
	default:
		return Message{ID: id}, ErrNoAction
	}
	// An alias may begin with a slash, but a sender may also have doubled the one before it. withMeantKeys decides.
	for _, key := range slices.Compact([]string{id, cmp.Or(strings.TrimLeft(id, "/"), id)}) {
		r.Key = key
		m.reports = append(m.reports, r)
	}
	return m, nil
}

var isPriority = regexp.MustCompile(`^[Pp][1-5]$`).MatchString

package inbound

import (
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
)

// pagerDutyEvent is a message of PagerDuty's Events API v2.
type pagerDutyEvent struct {
	Action    text            `json:"event_action"`
	DedupKey  text            `json:"dedup_key"`
	Client    text            `json:"client"`
	ClientURL text            `json:"client_url"`
	Links     json.RawMessage `json:"links"`
	Payload   struct {
		Summary   text   `json:"summary"`
		Source    text   `json:"source"`
		Severity  text   `json:"severity"`
		Component text   `json:"component"`
		Group     text   `json:"group"`
		Class     text   `json:"class"`
		Details   fields `json:"custom_details"`
	} `json:"payload"`
}

// RoutingKey returns the key in an event of PagerDuty.
func RoutingKey(body []byte) (string, error) {
	e, err := decode[struct {
		Key text `json:"routing_key"`
		Old text `json:"service_key"`
	}](body)
	if e.Key == "" && e.Old != "" {
		return "", errors.New("service_key belongs to the Events API v1, which dmonitor doesn't have; use v2, with routing_key")
	}
	return string(e.Key), err
}

// PagerDuty reads an event of PagerDuty's Events API v2. A trigger without a dedup_key gets newID. Its timestamp is left out: for many
// senders it is when they first saw the alert, so a trigger after a resolve would look like a late one.
func PagerDuty(body []byte, newID string) (Message, error) {
	e, err := decode[pagerDutyEvent](body)
	r := alert.Report{Key: string(e.DedupKey), Action: map[text]alert.Action{"acknowledge": alert.Acknowledge, "resolve": alert.Resolve}[e.Action]}
	switch {
	case err != nil:
		return Message{}, err
	case e.Action == "trigger" && e.Payload.Summary == "":
		return Message{}, errors.New("payload.summary is missing")
	case e.Action == "trigger":
		return e.firing(cmp.Or(r.Key, newID)).message(e.members()), nil
	case r.Action == "":
		return Message{}, errors.New("event_action: want trigger, acknowledge or resolve")
	case r.Key == "":
		return Message{}, errors.New("dedup_key is missing")
	}
	var all groupScope
	if l := e.members(); r.Action == alert.Resolve && len(l.resolved) > 0 {
		all.resolved = l.resolvedSet()
	}
	return Message{ID: r.Key, reports: []alert.Report{r}, scope: all}, nil
}

// members returns the alerts of the group, which Alertmanager and Grafana list in the details.
func (e *pagerDutyEvent) members() list {
	details := e.Payload.Details
	l := readList(details["firing"], countOf(string(e.Payload.Summary), details["num_firing"]))
	l.resolved = readList(details["resolved"], details["num_resolved"]).members
	return l
}

func (e *pagerDutyEvent) firing(key string) firing {
	p := e.Payload
	f := firing{key: key, title: string(p.Summary), severity: string(p.Severity), labels: fields{}}
	maps.Copy(f.labels, p.Details)
	if _, isGroup := f.labels["firing"]; isGroup {
		for _, name := range []string{"firing", "resolved", "num_firing", "num_resolved"} {
			delete(f.labels, name)
		}
	}
	if p.Source != e.Client { // Alertmanager names itself.
		host, _, _ := strings.Cut(string(p.Source), " : ") // Zabbix adds the address.
		f.hosts = []string{host}
		if hostIn(host) != string(p.Source) {
			f.labels["source"] = cmp.Or(f.labels["source"], string(p.Source))
		}
	}
	for name, value := range map[string]text{"component": p.Component, "group": p.Group, "class": p.Class} {
		f.labels[name] = cmp.Or(f.labels[name], string(value))
	}
	each(e.Links, func(entry json.RawMessage) bool {
		l, _ := decode[struct{ Href, Text text }](entry) // A bad link has no address.
		f.link(string(l.Text), string(l.Href))
		return true
	})
	f.link(string(e.Client), string(e.ClientURL))
	return f
}

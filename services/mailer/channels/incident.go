package channels

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Services with an incident for each problem. Requests name it by its key, so a repeated one changes nothing.

// atOnce is how many requests about a storm are under way at the same time.
const atOnce = 8

// What can happen to an incident.
const (
	trigger     = "trigger"
	acknowledge = "acknowledge"
	resolve     = "resolve"
)

// incident is what a notification says about the incident with one key.
type incident struct {
	key string
	events.Subject
}

// incidents returns each incident of the notification once. The outages of a flapping check have the same key, and the latest one decides
// whether it is open. What is only to be read has none: it would never end.
func (c *call) incidents() (all []incident) {
	at := map[string]int{}
	for _, s := range c.Subjects {
		if toRead(s.Kind) {
			continue
		}
		keys := []string{cmp.Or(s.Incident, s.Outage)}
		if s.Ends {
			keys = append(keys, s.Closes...)
		}
		for _, key := range keys {
			if i, known := at[key]; !known {
				at[key], all = len(all), append(all, incident{key, s})
			} else {
				all[i].add(s)
			}
		}
	}
	return all
}

// add adds another subject with the same key.
func (i *incident) add(s events.Subject) {
	earlier, later := i.Subject, s
	if later.Since.Before(earlier.Since) {
		earlier, later = later, earlier
	}
	i.Subject = later
	if later.Kind == string(events.Acknowledged) && earlier.Kind != later.Kind && !earlier.Ends { // The incident may not be open yet.
		i.Subject, i.Acknowledged = earlier, true
	}
}

// changes returns what has to happen to the incident, in order.
func (i *incident) changes() []string {
	switch {
	case i.Ends:
		return []string{resolve}
	case i.Kind == string(events.Acknowledged): // A trigger would open an incident again that somebody has resolved there.
		return []string{acknowledge}
	case i.Acknowledged:
		return []string{trigger, acknowledge}
	default:
		return []string{trigger}
	}
}

// manage makes a request for each change of each incident, unless the service lacks that call. The function about gets a call with the
// text and the links of this incident alone.
func (c *call) manage(ctx context.Context, lacks string, about func(c *call, i incident, change string) request) (string, *Failure) {
	var chains [][]step
	for _, i := range c.incidents() {
		one := *c
		if len(c.Subjects) > 1 {
			one.Title, one.Text, one.Links, one.Acknowledge, one.Answer, one.Subjects = i.Title, i.Text, i.Links, "", "", []events.Subject{i.Subject}
		}
		if c.titleOnly {
			one.Text = ""
		}
		var chain []step
		for _, change := range slices.DeleteFunc(i.changes(), func(change string) bool { return change == lacks }) {
			chain = append(chain, c.step(i.Notices, change+" "+i.key, about(&one, i, change)))
		}
		chains = append(chains, chain)
	}
	return "", c.run(ctx, atOnce, chains)
}

var pagerduty = service{
	url:     "https://events.pagerduty.com",
	example: "https://events.eu.pagerduty.com, for accounts in Europe",
	keys: []key{
		{"key", true, "the integration key of a service, for the Events API v2"},
		{"severity", false, "critical, error, warning or info"},
	},
	check:   func(s Settings) error { return oneOf(s, "severity", "critical", "error", "warning", "info") },
	success: []string{"status=success"},
	replies: []saying{
		{"outing key", badLogin, ""},
		{"outing_key", badLogin, ""},
		{"invalid event", unreadable, ""},
	},
	send: func(ctx context.Context, c *call) (string, *Failure) {
		return c.manage(ctx, "", func(c *call, i incident, change string) request {
			event := object{"routing_key": c.values["key"], "event_action": change, "dedup_key": i.key}
			if change == trigger {
				event["payload"], event["client"] = c.pagerdutyPayload(i.Subject), "dmonitor"
				links := []object{}
				for _, name := range linkNames {
					if to := c.Links[name]; to != "" {
						links = append(links, object{"href": to, "text": name})
					}
				}
				event["links"] = links
			}
			return request{url: c.at("v2/enqueue"), body: event}
		})
	},
}

func (c *call) pagerdutyPayload(s events.Subject) object {
	severity, source := c.values["severity"], s.Host
	if s.Kind == string(events.BulletinWarning) {
		severity = "warning"
	} else if severity == "" {
		severity = "critical"
	}
	if source == "" {
		source = "dmonitor"
	}
	p := object{"summary": fit(s.Title, 1024, inCharacters, asIs), "source": source, "severity": severity}
	if s.Test != "" {
		p["component"] = s.Test
	}
	if !s.Since.IsZero() {
		p["timestamp"] = s.Since.UTC().Format(time.RFC3339)
	}
	if c.Text != "" {
		p["custom_details"] = object{"text": c.plain(50000, inBytes)}
	}
	return p
}

var goalert = service{
	example: "https://goalert.example.com/api/v2/generic/incoming?token=...",
	success: []string{"AlertID", "="}, // Older ones reply nothing.
	send: func(ctx context.Context, c *call) (string, *Failure) {
		return c.manage(ctx, acknowledge, func(c *call, i incident, change string) request { // An integration key can't acknowledge.
			alert := object{"summary": fit(i.Title, 1000, inBytes, asIs), "dedup": i.key, "details": c.plain(6000, inBytes)}
			if change == resolve {
				alert["action"] = "close"
			}
			return request{url: c.url, header: map[string]string{"Accept": "application/json"}, body: alert}
		})
	},
}

package channels

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Services with an incident for each outage. Its key is the outage's id, so a repeated request changes nothing, and a storm can be
// sent again from the start.

// atOnce is how many requests about a storm are under way at the same time.
const atOnce = 8

// eachSubject makes a request for every subject, even if some fail, and returns the first failure. What is only to be read makes none: it would
// be an incident that never ends.
func (c *call) eachSubject(ctx context.Context, about func(s events.Subject) request) (string, *Failure) {
	var group errgroup.Group
	group.SetLimit(atOnce)
	for _, s := range c.Subjects {
		if toRead(s.Kind) {
			continue
		}
		group.Go(func() error {
			if _, f := c.do(ctx, about(s)); f != nil {
				return f
			}
			return nil
		})
	}
	var f *Failure
	errors.As(group.Wait(), &f)
	return "", f
}

var pagerduty = service{
	apart:   true,
	manages: true,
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
		return c.eachSubject(ctx, func(s events.Subject) request {
			event := object{"routing_key": c.values["key"], "event_action": "resolve", "dedup_key": s.Outage}
			if !s.Ends {
				event["event_action"], event["payload"], event["client"] = "trigger", c.pagerdutyPayload(s), "dmonitor"
				links := []object{}
				for name, to := range c.Links {
					links = append(links, object{"href": to, "text": name})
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
	if c.Text != "" && len(c.Subjects) == 1 {
		p["custom_details"] = object{"text": c.plain(50000, inBytes)}
	}
	return p
}

var goalert = service{
	apart:   true,
	manages: true,
	example: "https://goalert.example.com/api/v2/generic/incoming?token=...",
	success: []string{"AlertID", "="}, // Older ones reply nothing.
	send: func(ctx context.Context, c *call) (string, *Failure) {
		return c.eachSubject(ctx, func(s events.Subject) request {
			alert := object{"summary": fit(s.Title, 1000, inBytes, asIs), "dedup": s.Outage}
			if len(c.Subjects) == 1 {
				alert["details"] = c.plain(6000, inBytes)
			}
			if s.Ends {
				alert["action"] = "close"
			}
			return request{url: c.url, header: map[string]string{"Accept": "application/json"}, body: alert}
		})
	},
}

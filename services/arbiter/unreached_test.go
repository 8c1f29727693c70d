package arbiter

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Only somebody who has been out of reach for a while counts, and only once.
func TestUnreached(t *testing.T) {
	t.Parallel()
	now := time.Now()
	health := func(node, recipient string, age time.Duration) events.Health {
		return events.Health{Node: node, Problems: []events.Problem{{Kind: "mail", Code: "refused", Recipient: recipient, Text: "refused", Since: now.Add(-age)}}}
	}
	got := unreached([]events.Health{
		health("fra", "ann@example.com", time.Hour), health("nyc", "ann@example.com", time.Hour), health("fra", "slack/ops", time.Minute), health("fra", "", time.Hour),
	}, now)
	if len(got) != 1 || got["ann@example.com"].Of == "" || got["ann@example.com"].Reason != "node fra reports: refused" {
		t.Errorf("got %v", got)
	}
}

// The mail about an expired client secret may be the last one that a team gets. It has the remedy, however long the server's reply is.
func TestUnreachedByMailHasTheRemedy(t *testing.T) {
	t.Parallel()
	now := time.Now()
	for _, text := range []string{"refused", "refused " + strings.Repeat("x", 1000)} {
		p := events.Problem{Recipient: events.EverybodyByMail, Text: text, Remedy: "Create a new secret", Since: now.Add(-time.Hour)}
		got := unreached([]events.Health{{Node: "fra", Problems: []events.Problem{p}}}, now)[events.EverybodyByMail].Reason
		if !strings.HasPrefix(got, "node fra reports: refused") || !strings.HasSuffix(got, ". Create a new secret") || len(got) > 600 {
			t.Errorf("got %q", got)
		}
	}
}

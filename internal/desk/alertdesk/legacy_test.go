package alertdesk

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The words are those that releases have stored.
func TestWordsOfOldEntries(t *testing.T) {
	check := events.Check{Host: "db", Test: "load" + events.AlertMark + strings.Repeat("a", events.AlertDigits)}
	for _, c := range []struct {
		action, target string
		want           alert.Action
	}{
		{"raised the alert", check.String(), alert.Fire},
		{"closed the alert", check.String(), alert.Close},
		{"closed 3 alerts of", "grafana", alert.Close},
		{action: "raised the alert", target: "db/other"},
		{action: "closed the alert", target: "db/other"},
	} {
		for _, action := range []alert.Action{alert.Fire, alert.Close} {
			got := isOldEntryOf(alert.Act{Action: action, Check: check}, store.AuditEntry{Action: c.action, Target: c.target})
			if got != (action == c.want) {
				t.Errorf("%+v stands for %v: %v", c, action, got)
			}
		}
	}
}

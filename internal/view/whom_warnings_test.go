package view

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestWhomSaysIfWarningsGoToTheOperators(t *testing.T) {
	check := events.Check{Host: "shop", Test: "https"}
	for mode, want := range map[events.WarningMode]bool{"": true, events.WarningsDaily: false, events.WarningsOff: false} {
		c := events.Merge([]events.Contribution{{
			Node: "a", Checks: []events.Definition{{Check: check, Recipients: []string{"web@example.com"}}},
			Recipients: []events.Recipient{{Address: "ops@example.com", Operator: true}, {Address: "web@example.com", Warnings: mode}},
		}})
		rules := strings.Join(Whom(c, nil, check, time.Now()).Rules, "; ")
		if strings.Contains(rules, "warnings for web@example.com, so they go to the operators") != want {
			t.Errorf("warnings %q: %s", mode, rules)
		}
	}
}

package validate

import (
	"fmt"
	"testing"

	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Checks from the web page change their verdicts with an upgrade, too.
func TestValidateRunsStoredChecksWithTheirLimits(t *testing.T) {
	t.Parallel()
	run := func(plugin string, args ...string) events.Run {
		return events.Run{Host: "shop.test", Test: plugin, Plugin: plugin, Args: args}
	}
	checks := []events.Definition{{Run: run("https").Restricted()}, {Run: run("https", "-P", "a=b").Restricted()}, {Run: run("ping")}}
	var got []string
	for _, r := range HarmlessRuns(checks, &proc.Env{Config: t.TempDir()}) {
		got = append(got, fmt.Sprint(r.Plugin, r.Args))
	}
	if fmt.Sprint(got) != "[dmonitor-restricted[https] ping[]]" {
		t.Errorf("%q", got)
	}
}

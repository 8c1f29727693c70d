package round_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// TestScriptsShowAll: every kind of decision, every condition and every input appears in a script.
func TestScriptsShowAll(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil {
		t.Fatal(err)
	}
	var all strings.Builder
	for _, f := range files {
		text, err := os.ReadFile(f)
		if err != nil {
			t.Fatal(err)
		}
		all.Write(text)
	}
	for _, k := range round.Kinds {
		if !strings.Contains(all.String(), "    -> "+string(k)) {
			t.Errorf("no script shows the decision %q", k)
		}
	}
	for _, c := range conditions {
		if !strings.Contains(all.String(), "    "+c+", able") {
			t.Errorf("no script shows the condition %q", c)
		}
	}
	readme, err := os.ReadFile("testdata/README.md")
	if err != nil {
		t.Fatal(err)
	}
	for name := range commands {
		if !strings.Contains(all.String(), "s "+name) && !strings.Contains(all.String(), "  "+name) {
			t.Errorf("no script uses the input %q", name)
		}
		if !strings.Contains(string(readme), "| `"+name) {
			t.Errorf("testdata/README.md doesn't explain the input %q", name)
		}
	}
}

// Two nodes run one check. When the first one reports FAIL, the other one is asked. With its answer the outage is proposed.
func Example() {
	now := time.Date(2026, 3, 1, 3, 0, 0, 0, time.UTC)
	check := events.Check{Host: "www.example.com", Test: "ssh"}
	s := round.New("arbiter")
	round.Apply(s, round.CatalogChanged{Checks: []events.Definition{{
		Check: check, Plugin: "ssh", Timeout: events.Millis(events.DefaultTimeout),
		Interval: events.Millis(events.DefaultInterval), Agree: 2,
	}}}, now)
	for _, node := range []string{"fra", "nyc"} {
		round.Apply(s, round.NodePresent{Presence: &events.Presence{Node: node, Site: node, Plugins: []string{"ssh"}}}, now)
	}
	for _, node := range []string{"fra", "nyc"} {
		now = now.Add(time.Second)
		r := &events.Result{ID: node + "-1", Node: node, Site: node, Check: check, Status: events.Fail}
		for _, d := range round.Apply(s, round.Arrived{Result: r}, now) {
			fmt.Printf("%s: %s\n", d.Kind, d.Reason)
		}
	}
	// Output:
	// ask: fra reports FAIL; nyc runs the check now
	// propose opened: fra and nyc report DOWN at the same moment; 2 nodes needed
}

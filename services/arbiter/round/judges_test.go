package round

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// After a restart, a check without a verdict must not end the problem of blind checks.
func TestNobodyJudgesBeforeTheFirstVerdict(t *testing.T) {
	name := events.Check{Host: "www.example.com", Test: "ssh"}
	c := &check{def: &events.Definition{Check: name, Plugin: "ssh", Agree: 1}}
	s := &State{checks: map[events.Check]*check{name: c}, nodes: map[string]*node{"fra": {name: "fra", site: "fra", plugins: []string{"ssh"}}}}
	if able, _, _ := Judges(s, name); able != 0 {
		t.Errorf("%d can judge it without a result", able)
	}
	c.results = append(c.results, &lastResult{node: "fra", status: events.OK})
	if able, _, _ := Judges(s, name); able != 1 {
		t.Errorf("%d can judge it after an OK", able)
	}
}

package inbound

import "testing"

// Prometheus' Watchdog always fires, and has the severity none. A severity that is missing or unknown wakes people.
func TestWhichSeveritiesWakeNobody(t *testing.T) {
	for severity, want := range map[string]bool{"none": true, "None": true, "info": true, "warning": true, "": false, "critical": false, "page": false} {
		if got := (firing{name: "Watchdog", severity: severity}).report().Warning; got != want {
			t.Errorf("the severity %q is a warning: %v", severity, got)
		}
	}
}

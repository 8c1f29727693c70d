package events

import "testing"

// The headline of status and page.
func TestTallyString(t *testing.T) {
	for _, tc := range []struct {
		name  string
		tally Tally
		want  string
	}{
		{"all OK", Tally{map[CheckState]int{StateOK: 27, StateWarning: 2}, 3, 3}, "27 OK, 2 warnings; 3 of 3 nodes up"},
		{"one of each", Tally{map[CheckState]int{
			StateDown: 1, StateBlind: 1, StateSuspected: 1, StatePending: 1, StateWarning: 1, StateOK: 1,
		}, 1, 2}, "1 DOWN, 1 suspected, 1 OK, 1 warning, 1 blind, 1 pending; 1 of 2 nodes up"},
		{"nothing is OK, which is said", Tally{map[CheckState]int{StateDown: 2}, 1, 1}, "2 DOWN, 0 OK; 1 of 1 node up"},
		{"nothing is checked", Tally{nil, 1, 1}, "no checks configured; 1 of 1 node up"},
		{"no node is up: old news", Tally{map[CheckState]int{StateOK: 2}, 0, 3}, "0 of 3 nodes up; last known: 2 OK"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			if got := tc.tally.String(); got != tc.want {
				t.Errorf("%q, want %q", got, tc.want)
			}
		})
	}
	var counted Tally
	for _, s := range CheckStates {
		counted.Add(s)
	}
	if counted.Checks[StateOK] != 1 || len(counted.Checks) != len(CheckStates) {
		t.Errorf("counted %v", counted.Checks)
	}
}

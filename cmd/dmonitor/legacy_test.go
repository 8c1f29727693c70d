package main

import "testing"

func TestOlderNodeLacksSince(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]bool{
		`unknown parameter "since": want dry_run, yes`: true,
		`unknown parameter "other": want since, yes`:   false,
	} {
		if lacksSince(text) != want {
			t.Errorf("%s: want %v", text, want)
		}
	}
}

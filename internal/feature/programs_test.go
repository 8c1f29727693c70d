package feature

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The included channel call waits for the last node. A team's own program of that name is neither refused nor reported.
func TestOwnProgramCall(t *testing.T) {
	dir, source := t.TempDir(), events.Contribution{Channels: []events.Recipient{{Address: "call/ann"}}}
	for _, want := range []int{1, 0} {
		nodes := WithPrograms([]Node{{Name: "fra", Format: 4}}, []string{dir})
		if refused, behind := Refused(&source, nil, nodes), Behind([]events.Contribution{source}, nodes); len(refused) != want || len(behind) != want {
			t.Errorf("got %v and %v, want %d of each", refused, behind, want)
		}
		if err := os.WriteFile(filepath.Join(dir, callProgram), []byte("#!/bin/sh\n"), 0o755); err != nil {
			t.Fatal(err)
		}
	}
}

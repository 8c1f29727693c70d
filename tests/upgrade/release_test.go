//go:build upgrade

package upgrade

import (
	"fmt"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// root is the top of the repository.
const root = "../.."

// The commits that released the formats of stored data and messages.
const (
	format1  = "244e19c"
	format2  = "74aaddf"
	format3  = "11b348a7"
	format5  = "7f51d746" // No release had format 4.
	format6  = "13e2ff08"
	format7  = "8dd1abea"
	format8  = "9b88b22a"
	format9  = "d9764724"
	format10 = "771d2f1b"
)

// lastRelease is the only one whose nodes run beside today's. Of the others, today's program keeps the data.
const lastRelease = format10

// formats has the number of each of them.
var formats = map[string]int{format1: 1, format2: 2, format3: 3, format5: 5, format6: 6, format7: 7, format8: 8, format9: 9, format10: 10}

// hasAllOf reports whether a release has what came with another one.
func hasAllOf(commit, other string) bool { return formats[commit] >= formats[other] }

// eachFormat runs a parallel subtest for each released format.
func eachFormat(t *testing.T, test func(t *testing.T, commit string)) {
	t.Helper()
	eachFormatSince(t, format1, test)
}

// eachFormatSince is eachFormat without the formats before first.
func eachFormatSince(t *testing.T, first string, test func(t *testing.T, commit string)) {
	t.Helper()
	for commit, number := range formats {
		if !hasAllOf(commit, first) {
			continue
		}
		t.Run(fmt.Sprintf("format%d", number), func(t *testing.T) {
			t.Parallel()
			test(t, commit)
		})
	}
}

// programOf returns the path of a released program. Only the last release runs beside today's nodes, so only its speed matters.
func programOf(t *testing.T, commit string) string {
	t.Helper()
	if commit == lastRelease {
		return rig.ReleasedBinary(t, commit)
	}
	return rig.UnoptimisedBinary(t, commit)
}

// TestBuildFormats builds today's program and the released ones, so that later tests need no compiler beside their nodes.
func TestBuildFormats(t *testing.T) {
	rig.Binary(t)
	for commit := range formats {
		programOf(t, commit)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

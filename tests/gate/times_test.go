package gate

import (
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// The most minutes for the stages after one kind of change.
const mostAfterAChange = 30

// manualRows returns the cells of each row of the table in the manual of the tests whose heading begins so.
func manualRows(t *testing.T, heading string) (rows [][]string) {
	t.Helper()
	_, table, found := strings.Cut(read(t, filepath.Join(tree, "docs/development/testing.md")), "\n| "+heading+" |")
	if !found {
		t.Fatalf("testing.md has no table that begins with %q", heading)
	}
	table, _, _ = strings.Cut(table, "\n\n")
	for _, line := range strings.Split(table, "\n")[2:] {
		rows = append(rows, strings.Split(strings.Trim(line, "| "), " | "))
	}
	return rows
}

// stageMinutes returns the time of each stage, from the last column of its table.
func stageMinutes(t *testing.T) map[string]float64 {
	t.Helper()
	all := map[string]float64{}
	for _, row := range manualRows(t, "stage") {
		minutes, err := strconv.ParseFloat(row[len(row)-1], 64)
		if err != nil {
			t.Fatalf("read the minutes of %s: %v", row[0], err)
		}
		all[strings.Trim(row[0], "`")] = minutes
	}
	return all
}

// TestEachStageHasItsTime: the table has the stages of the long run, and no others.
func TestEachStageHasItsTime(t *testing.T) {
	t.Parallel()
	minutes := stageMinutes(t)
	ran := map[string]bool{}
	for _, name := range begun(newClone(t, "true").must(".ci/long && .ci/long --install", 0)) {
		ran[name] = true
		if _, ok := minutes[name]; !ok {
			t.Errorf("testing.md lacks the time of %s", name)
		}
	}
	for name := range minutes {
		if !ran[name] {
			t.Errorf("testing.md has a time for %s, which is no stage", name)
		}
	}
}

// TestAChangeGetsHalfAnHour: the stages of each kind of change add up to 30 minutes at most. Everything else runs once for a release.
func TestAChangeGetsHalfAnHour(t *testing.T) {
	t.Parallel()
	minutes, rows := stageMinutes(t), manualRows(t, "after a change to")
	if len(rows) < 10 {
		t.Fatalf("the table has only %q", rows)
	}
	for _, row := range rows {
		sum := 0.0
		for name := range strings.FieldsSeq(strings.Join(matches("`([^`]+)`", row[1]), " ")) {
			if _, ok := minutes[name]; !ok {
				t.Errorf("%s: %s is no stage with a time", row[0], name)
			}
			sum += minutes[name]
		}
		if sum > mostAfterAChange {
			t.Errorf("%s: the stages take %g minutes, want %d at most", row[0], sum, mostAfterAChange)
		}
	}
}

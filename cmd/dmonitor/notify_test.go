package main

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestFailedTestEndsWithOneMark(t *testing.T) {
	t.Parallel()
	for failure, want := range map[string]string{"a proxy?": "a proxy? Check", "refused": "refused. Check", "refused.": "refused. Check"} {
		var row events.TrialRow
		row.Failure = failure
		row.Remedy = "Check"
		var out strings.Builder
		printNotified(&out, []events.TrialRow{row})
		if !strings.Contains(out.String(), want) {
			t.Errorf("want %q in %s", want, &out)
		}
	}
}

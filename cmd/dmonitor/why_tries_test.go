package main

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestWhyPrintsFailedTries(t *testing.T) {
	t.Parallel()
	a := why.Answer{
		Gates:       []why.Gate{{Name: why.Sent}},
		FailedTries: &why.FailedTries{Failed: 2, Tries: 61, Node: "fra", Output: "status 502", RetryWorked: true},
	}
	var check, host strings.Builder
	printWhy(&check, a)
	printAnswers(&host, []why.Answer{a})
	for _, got := range []string{check.String(), host.String()} {
		if !strings.Contains(got, "2 of 61 tries failed") || !strings.Contains(got, "status 502 (the retry worked)") {
			t.Errorf("got %s", got)
		}
	}
}

func TestTryPrintsAFailedTry(t *testing.T) {
	t.Parallel()
	got := outputLine(events.Result{Status: events.OK, Output: "OK", FailedTries: 1, FailedOutput: "FAIL status 502"})
	if got != "OK (on a retry, after: FAIL status 502)" {
		t.Errorf("got %q", got)
	}
}

package main

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/view/why"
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
		if !strings.Contains(got, "2 of 61 tries failed") || !strings.Contains(got, "its retry worked: status 502") {
			t.Errorf("got %s", got)
		}
	}
}

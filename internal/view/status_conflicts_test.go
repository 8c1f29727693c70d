package view

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/change"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The conflicts get from an arbiter's answer to status, which names the first ones, and no secret twice.
func TestStatusNamesConflicts(t *testing.T) {
	c := events.Catalog{FileConflicts: []events.FileConflict{{File: "secrets.d/db", Used: "fra", Other: "git"}}}
	for i := range 12 {
		c.FileConflicts = append(c.FileConflicts, events.FileConflict{File: fmt.Sprint("people.d/p", i), Used: "fra", Other: "tokyo.old"})
	}
	var part, answer events.States
	part.Configure(&c, nil, time.Time{}, false)
	answer.Add(&part)
	s := Status{
		FileConflicts: change.FileConflicts(answer.Catalog()),
		Problems:      []NodeProblem{{Problem: problem.New(problem.SecretDiffers, events.Problem{Subject: "secrets.d/db"})}},
	}
	found := s.findDifferences(time.Time{})
	if len(found) != 11 || found[0].Text != "people.d/p0: fra and tokyo.old have different copies; only that of fra counts" ||
		!strings.Contains(found[0].Remedy, "remove") || !found[0].Later || found[10].Text != "and 2 more" {
		t.Errorf("%+v", found)
	}
}

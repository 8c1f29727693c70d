package scheduler

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Readers find the flaws about secrets by their facts, whatever the reader of the files says about them.
func TestNonsenseInFlawsKeepsTheirFacts(t *testing.T) {
	t.Parallel()
	c := events.Catalog{
		Recipients: []events.Recipient{{Address: "slack/a", Secrets: []string{"hook"}}},
		Secrets:    map[string]events.Secret{"shop": {From: "fra", Differ: []string{"nyc"}}},
	}
	var all []events.Problem
	for _, flaw := range confdir.Flaws(c, nil, 0) {
		flaw.Message = "nonsense"
		all = append(all, flawOf(flaw, &c))
	}
	if len(all) != 2 {
		t.Fatalf("%+v", all)
	}
	if !problem.IsSecretConflict(all[0], "secrets.d/shop") {
		t.Errorf("the copies differ: %+v", all[0])
	}
	ofMailer := problem.New(problem.ChannelLacksSecret, events.Problem{Subject: "slack/a", Cause: "hook"})
	if problem.GroupOf(all[1]) != problem.GroupOf(ofMailer) || all[1].Subject != ofMailer.Subject {
		t.Errorf("the secret is missing: %+v", all[1])
	}
}

// The effect of a mistake names the check. The mistake still has one line for all files.
func TestOneMistakeInTwoFilesHasOneCause(t *testing.T) {
	t.Parallel()
	inForce := events.Catalog{Checks: map[events.Check]events.Definition{{Host: "c", Test: "ssh"}: {}}}
	group := func(file, message string) problem.Group {
		return problem.GroupOf(problemOf("/etc/dmonitor", confdir.Problem{File: file, Line: 1, Message: message}, inForce))
	}
	if group("hosts.d/a/ssh", "odd") != group("hosts.d/b/ssh", "odd") {
		t.Error("one mistake has two lines")
	}
	if group("hosts.d/a/ssh", "odd") == group("hosts.d/b/ssh", "wrong") {
		t.Error("two mistakes have one line")
	}
}

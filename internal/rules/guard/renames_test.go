package guard_test

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/guard"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func damageOf(kind guard.Kind, c guard.Change) (text string) {
	for _, d := range guard.Judge(c) {
		if d.Kind == kind {
			text += d.Text
		}
	}
	return text
}

func TestSwapsAndAbsencesKeepWhatTheyName(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 11, 3, 12, 0, 0, 0, time.UTC)
	named := func(rota, second, third string) events.Catalog {
		c := files{
			"oncall.d/" + rota: weekly + "ann", "alert.d/rota/" + rota: "", "people.d/ann": "notify: ann@example.com",
			"people.d/" + second: "notify: bob@example.com", "people.d/" + third: "notify: carol@example.com",
		}.catalog(t)
		c.Swaps = []events.Swap{{ID: "s", Rota: "ops", Person: "bob", From: now.Add(time.Hour), Until: now.Add(2 * time.Hour)}}
		c.Absences = []events.Absence{{ID: "a", Person: "carol", From: now, Until: now.Add(2 * time.Hour)}}
		return c
	}
	usual := named("ops", "bob", "carol")
	for name, c := range map[string]struct {
		before, after events.Catalog
		later         time.Duration
		want, file    string
	}{
		"the rota":           {usual, named("platform", "bob", "carol"), 0, "bob's swap in ops", "oncall.d/ops"},
		"who has the swap":   {usual, named("ops", "robert", "carol"), 0, "bob's swap in ops", "people.d/bob"},
		"who is away":        {usual, named("ops", "bob", "caro"), 0, "carol's absence", "people.d/carol"},
		"nothing":            {usual, usual, 0, "", ""},
		"they are over":      {usual, named("platform", "robert", "caro"), 2 * time.Hour, "", ""},
		"it was void before": {named("platform", "bob", "carol"), named("sre", "bob", "carol"), 0, "", "oncall.d/ops"},
	} {
		got := damageOf(guard.Duty, guard.Change{Before: c.before, After: c.after, Now: now.Add(c.later)})
		if (got == "") != (c.want == "") || !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: the damage is %q", name, got)
		}
		file := ""
		for _, p := range source.VoidDuties(c.after, now.Add(c.later)) {
			file += p.File
		}
		if file != c.file {
			t.Errorf("%s: the problem names %q", name, file)
		}
	}
}

func TestAJobThatHasReportedKeepsItsAddress(t *testing.T) {
	t.Parallel()
	const job, withID = "expect: every 1h\n", "expect: every 1h\nid: 0123456789abcdef\n"
	for name, c := range map[string]struct {
		before string
		after  files
		lost   bool
	}{
		"its host is renamed":  {job, files{"hosts.d/pg1/backup": job}, true},
		"it is removed":        {job, files{}, true},
		"it loses its id":      {withID, files{"hosts.d/db1/backup": job}, true},
		"its id moves with it": {withID, files{"hosts.d/pg1/backup": withID}, false},
		"it gets an id":        {job, files{"hosts.d/db1/backup": withID}, false},
		"other capitals":       {job, files{"hosts.d/DB1/backup": job}, false},
	} {
		change := guard.Change{Before: files{"hosts.d/db1/backup": c.before}.catalog(t), After: c.after.catalog(t)}
		change.Reported.Jobs = map[events.Check]bool{{Host: "other", Test: "backup"}: true}
		if got := damageOf(guard.Job, change); got != "" {
			t.Errorf("%s, and it never reported: %s", name, got)
		}
		change.Reported.Jobs[events.Check{Host: "db1", Test: "backup"}] = true
		if got := damageOf(guard.Job, change); strings.Contains(got, "db1/backup") != c.lost {
			t.Errorf("%s: the damage is %q", name, got)
		}
	}
}

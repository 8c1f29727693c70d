package digest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func differing(used, other string, files ...string) (c events.Catalog) {
	for _, file := range files {
		c.FileConflicts = append(c.FileConflicts, events.FileConflict{File: file, Used: used, Other: other})
	}
	return c
}

func TestAConflictThatLastsIsInTheDigestOnce(t *testing.T) {
	began := time.Date(2026, 1, 5, 15, 0, 0, 0, time.UTC) // a Monday
	c := ConflictsIn(differing("tokyo", "git", "oncall.d/ops"), nil, began)
	if all, next := c.Lasting(began.Add(time.Minute)); len(all) > 0 || !next.Equal(began.Add(conflictLasts)) {
		t.Errorf("after a minute: %v, next at %v", all, next)
	}
	var last events.Digest
	for day, want := range []bool{true, false} {
		now := began.Add(17*time.Hour).AddDate(0, 0, day)
		c = ConflictsIn(differing("git", "tokyo", "oncall.d/ops"), c.Since, now) // An edit has made the other copy count.
		v := View{Mode: events.WarningsDaily, Zone: time.UTC, Now: now, Latest: func() map[events.Check]string { return nil }}
		v.Findings, _ = c.Lasting(now)
		d, due, _ := v.Next(last)
		if due != want {
			t.Fatalf("day %d: due is %v", day, due)
		}
		b, _ := v.Bulletin(d)
		if due && !strings.Contains(b.Text, "conflict in oncall.d/ops: git and tokyo have different copies; only that of git counts\n      since Mon Jan 5\n      write what") {
			t.Errorf("the digest says:\n%s", b.Text)
		}
		last = d
	}
	if c = ConflictsIn(events.Catalog{}, c.Since, began); len(c.Since) > 0 {
		t.Errorf("after its end, the record has %v", c.Since)
	}
}

func TestManyConflictsAndAFastClock(t *testing.T) {
	var files []string
	for i := range 1000 {
		files = append(files, fmt.Sprintf("people.d/p%d", i))
	}
	now, catalog := time.Date(2026, 1, 5, 15, 0, 0, 0, time.UTC), differing("tokyo", "git", files...)
	ahead := ConflictsIn(catalog, nil, now.AddDate(1, 0, 0))
	all, _ := ConflictsIn(catalog, ahead.Since, now).Lasting(now.Add(conflictLasts))
	if len(all) != mostConflicts || !strings.Contains(all[0].Remedy, "all 1000 conflicts") {
		t.Errorf("%d warnings: %+v", len(all), all)
	}
}

package confdir

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func plannedFolder(t *testing.T, files map[string]string) Snapshot {
	t.Helper()
	s, problems := Read(tree(files), Defaults{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return s
}

// received returns a folder's contribution as another node receives it.
func received(t *testing.T, node string, s Snapshot) events.Contribution {
	t.Helper()
	data, err := events.Encode(&events.Contribution{Node: node, Time: time.Now(), Hosts: slices.Clone(s.Hosts), Lists: s.Lists()})
	if err != nil {
		t.Fatal(err)
	}
	c, err := events.Decode[events.Contribution](events.ConfigKey(node), data)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// plannedDays returns the days of a host's windows, sorted by name.
func plannedDays(c events.Catalog, host string) string {
	var days []string
	for _, w := range c.Hosts[host].Windows {
		days = append(days, w.Days...)
	}
	slices.Sort(days)
	return strings.Join(days, " ")
}

// The windows of a host and of all its groups add up, wherever the files are.
func TestWindowsAddUp(t *testing.T) {
	t.Parallel()
	all := plannedFolder(t, map[string]string{
		"hosts.d/a/_maintenance": "fri 02:00 for 1h", "groups.d/web/_host": "note: web",
		"groups.d/prod/hosts": "a\nb\n", "groups.d/prod/_maintenance": "sat 02:00 for 1h",
		"groups.d/web/hosts": "a\nb\n", "groups.d/web/_maintenance": "sun 02:00 for 1h",
	})
	own := plannedFolder(t, map[string]string{"hosts.d/b/_maintenance": "mon 02:00 for 1h"})
	db := plannedFolder(t, map[string]string{"groups.d/db/hosts": "b\n", "groups.d/db/_maintenance": "mon 02:00 for 1h"})
	edited := plannedFolder(t, map[string]string{"groups.d/web/_maintenance": "tue 02:00 for 1h"})
	left := plannedFolder(t, map[string]string{"groups.d/prod/hosts": "c\n"})
	for name, c := range map[string]struct {
		sources []Snapshot
		a, b    string
	}{
		"one folder":                    {[]Snapshot{all}, "fri sat sun", "sat sun"},
		"the same folder on two nodes":  {[]Snapshot{all, all}, "fri sat sun", "sat sun"},
		"an own file in another source": {[]Snapshot{all, own}, "fri sat sun", "mon sat sun"},
		"a group in another source":     {[]Snapshot{db, all}, "fri sat sun", "mon sat sun"},
		"a stored folder gets an edit":  {[]Snapshot{Stored(received(t, "fra", all)).With(edited)}, "fri sat tue", "sat tue"},
		"the hosts leave a group":       {[]Snapshot{Stored(received(t, "fra", all)).With(left)}, "fri sun", "sun"},
	} {
		var sources []events.Contribution
		for i, s := range c.sources {
			sources = append(sources, received(t, []string{"fra", "nyc"}[i], s))
		}
		cat := events.Merge(sources)
		if a, b := plannedDays(cat, "a"), plannedDays(cat, "b"); a != c.a || b != c.b || len(cat.FileConflicts) > 0 {
			t.Errorf("%s: a has %q, b has %q; conflicts: %v", name, a, b, cat.FileConflicts)
		}
	}
}

// A reader refuses a contribution in which the field maintenance of a host has over 64 windows. They count all the same.
func TestFullFilesOfWindowsAddUp(t *testing.T) {
	t.Parallel()
	c := received(t, "fra", plannedFolder(t, map[string]string{
		"hosts.d/a/_maintenance": strings.Repeat("fri 02:00 for 1h\n", 64),
		"groups.d/web/hosts":     "a\n", "groups.d/web/_maintenance": strings.Repeat("sun 02:00 for 1h\n", 64),
	}))
	var old struct{ Maintenance []any }
	data, _ := json.Marshal(c.Hosts[0])
	if err := json.Unmarshal(data, &old); err != nil || len(old.Maintenance) != 64 {
		t.Errorf("the field has %d windows: %v", len(old.Maintenance), err)
	}
	if got := len(events.Merge([]events.Contribution{c}).Hosts["a"].Windows); got != 128 {
		t.Errorf("%d windows are in force", got)
	}
}

package source

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func appliedAsGit(t *testing.T, texts map[string]string) events.Contribution {
	t.Helper()
	c := compiled(t, "git", folderOf(texts, monday))
	c.Source.Kind = events.SourceApplied
	return c
}

func TestEachKindOfFileLosesAfterItsFolderWasEmptied(t *testing.T) {
	texts := maps.Clone(everyKind)
	delete(texts, "revoked.d/prober.x") // A later revocation locks out more, so it stays.
	git, fix := appliedAsGit(t, texts), compiled(t, "tokyo", folderOf(texts, monday.Add(time.Hour)))
	dates := indexOf(fix)
	rest, needed := Emptied(fix, events.Contribution{Node: "tokyo"}, []events.Contribution{git, fix})
	for file, edited := range Paths(&rest) {
		if !edited.Before(monday) {
			t.Errorf("%s would still count", file)
		}
	}
	if err := rest.Normalize(); needed || err != nil {
		t.Errorf("needed is %v: %v", needed, err)
	}
	if !maps.Equal(indexOf(fix), dates) {
		t.Error("the contribution that others share was changed")
	}
}

func TestOnlyWhatNobodyElseHasStaysOfAnEmptiedFolder(t *testing.T) {
	git := appliedAsGit(t, map[string]string{
		"hosts.d/a/ssh": "", "hosts.d/a/_host": "note: git", "hosts.d/a/ping": "", "secrets.d/shop": "git",
		"groups.d/web/hosts": "b", "groups.d/web/ssh": "", "groups.d/web/ping": "",
	})
	fix := compiled(t, "tokyo", folderOf(map[string]string{
		"hosts.d/a/ssh": "note: fix", "hosts.d/a/_host": "note: fix", "hosts.d/a/ping": "off: true", "secrets.d/shop": "fix",
		"hosts.d/b/ssh": "note: fix", "hosts.d/b/ping": "off: true", "hosts.d/own/ssh": "",
	}, monday.Add(time.Hour)))
	rest, needed := Emptied(fix, events.Contribution{Node: "tokyo"}, []events.Contribution{git, fix})
	old := SetAside(rest, nil, monday)
	old, _, _ = handOver(old, []events.Contribution{git, old}, nil)
	if files := slices.Sorted(maps.Keys(indexOf(old))); !needed || !slices.Equal(files, []string{"hosts.d/own/ssh"}) {
		t.Errorf("needed is %v, and the old source has %q", needed, files)
	}
}

// A faulty deployment empties the same folder on all nodes. Each of them still sees the files of the others.
func TestNodesThatAreEmptiedTogetherKeepTheirFiles(t *testing.T) {
	var before, after []events.Contribution
	up := []string{"paris", "tokyo"}
	for _, node := range up {
		before = append(before, compiled(t, node, folderOf(everyKind, monday)))
	}
	for _, last := range before {
		next := events.Contribution{Node: last.Node}
		after = append(after, next)
		if rest, needed := Emptied(last, next, before); needed {
			after = append(after, SetAside(rest, nil, monday))
		}
	}
	for i := range after {
		if rest, _, due := handOver(after[i], after, up); due {
			t.Errorf("%s gives up files", rest.Name())
		}
	}
	if got, want := len(indexOf(after...)), len(indexOf(before...)); got != want {
		t.Errorf("%d of %d files are in force", got, want)
	}
}

func TestExceptionsToTheGroupOfAnotherNodeStay(t *testing.T) {
	fra := compiled(t, "fra", folderOf(map[string]string{"groups.d/web/hosts": "a\nb", "groups.d/web/ssh": ""}, monday))
	tokyo := compiled(t, "tokyo", folderOf(map[string]string{"hosts.d/a/ssh": "note: own", "hosts.d/b/ssh": "off: true"}, monday))
	rest, needed := Emptied(tokyo, events.Contribution{Node: "tokyo"}, []events.Contribution{fra, tokyo})
	old := SetAside(rest, nil, monday)
	old, _, _ = handOver(old, []events.Contribution{fra, old}, []string{"fra"})
	if !needed || !maps.Equal(indexOf(old), indexOf(tokyo)) {
		t.Errorf("needed is %v, and the old source has %v", needed, indexOf(old))
	}
}

func TestADeletedQuickFixGivesWayToAnotherNode(t *testing.T) {
	fra := compiled(t, "fra", folderOf(map[string]string{"hosts.d/a/ssh": "note: usual"}, monday))
	tokyo := compiled(t, "tokyo", folderOf(map[string]string{"hosts.d/a/ssh": "note: fix"}, monday.Add(time.Hour)))
	rest, _ := Emptied(tokyo, events.Contribution{Node: "tokyo"}, []events.Contribution{fra, tokyo})
	all := []events.Contribution{fra, SetAside(rest, nil, monday)}
	if note := events.Merge(all).Checks[events.Check{Host: "a", Test: "ssh"}].Note; note != "usual" {
		t.Errorf("the %s is in force", note)
	}
	if _, needed, _ := handOver(all[1], all, []string{"fra"}); needed {
		t.Error("the old source stays")
	}
}

func TestWithinHasTheFilesOfOneFolderWithTheirDates(t *testing.T) {
	c := compiled(t, "tokyo", folderOf(everyKind, monday))
	for file := range Paths(&c) {
		top, _, _ := strings.Cut(file, "/")
		want := indexOf(c)
		maps.DeleteFunc(want, func(file string, _ time.Time) bool { return !strings.HasPrefix(file+"/", top+"/") })
		part, err := Within(c, confdir.Problems{{File: top}}, Secrets{})
		if err != nil || !maps.EqualFunc(indexOf(part), want, time.Time.Equal) || !part.Time.Equal(c.Time) {
			t.Errorf("%s: got %v, want %v: %v", top, indexOf(part), want, err)
		}
	}
}

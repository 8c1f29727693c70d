package source

import (
	"maps"
	"slices"
	"testing"
	"time"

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

package apply

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/store/files"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var team = texts{
	"hosts.d/db1/ssh": "", "hosts.d/web1/ssh": "", "alert.d/ops@example.com": "", "people.d/ann": "role: admin",
	"secrets.d/token": "a long secret", "alert.d/ntfy/ops": "url: https://ntfy.example.com/ops",
}

func TestLifeOfASource(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.want(Request{DryRun: true}, team, Applied, "6 files: 6 added")
		if c, stored := s.inForce(); c.Node != "" || len(stored) > 0 {
			t.Fatal("a dry run has stored something")
		}
		s.want(Request{}, team.with(texts{"README.md": "x", ".git/config": "x"}), Applied)
		s.has(team)
		first, stored := s.inForce()
		for name, want := range map[string]fs.FileMode{"hosts.d/db1/ssh": 0o644, "secrets.d/token": 0o640, "alert.d/ntfy/ops": 0o640, "secrets.d": 0o750} {
			if got := stored[slices.IndexFunc(stored, func(f files.File) bool { return f.Path == name })].Mode.Perm(); got != want {
				t.Errorf("%s has the mode %o", name, got)
			}
		}
		s.want(Request{By: "bob"}, team, Unchanged)
		if c, _ := s.inForce(); c.Source != first.Source || !c.Time.Equal(first.Time) {
			t.Errorf("the same files were published again: %+v", c.Source)
		}

		s.Now = func() time.Time { return time.Now().Add(-time.Hour) } // another node, whose clock is behind
		edited := team.with(texts{"hosts.d/web1/ssh": "interval: 5m"})
		s.want(Request{By: "bob"}, edited, Applied, "6 files: 1 changed")
		s.has(edited)
		if c, _ := s.inForce(); !c.Checks[0].Edited.Equal(first.Time) || !c.Checks[1].Edited.After(first.Time) || c.Source.By != "bob" || c.Source.Version != 2 {
			t.Errorf("after %v: edited at %v and %v, %+v", first.Time, c.Checks[0].Edited, c.Checks[1].Edited, c.Source)
		}

		s.Now, s.Node.Interval = time.Now, 30*time.Second
		if got := s.want(Request{}, edited, Applied); got.Version != 2 || len(got.Changes.Changed) != 1 {
			t.Errorf("with other defaults: version %d, %v", got.Version, got.Changes)
		}
		_, err := s.Bus.DropContribution(t.Context(), "git")
		must(t, err)
		s.want(Request{}, edited, Applied, "6 added")
		s.has(edited)

		entries, err := store.NewAudit(s.Bus).List(t.Context(), store.AuditFilter{By: "bob"})
		if must(t, err); len(entries) != 2 || entries[0].What() != "applied git: the same as version 1" || entries[1].What() != "applied git: version 2, 6 files: 1 changed" {
			t.Errorf("audit: %+v", entries)
		}
	})
}

// The checks of one host must fit into one message. To repeat such an apply is useless.
func TestAHostThatIsTooLargeIsAProblem(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, large := newStage(t), texts{}
		for i := range 700 {
			large[fmt.Sprint("hosts.d/db1/t", i)] = "note: " + strings.Repeat("x", 7000)
		}
		s.want(Request{}, team, Applied)
		s.want(Request{}, team.with(large), Invalid, "the checks of db1")
		s.has(team)
	})
}

// The files of an earlier key must not block the source for ever.
func TestApplyAfterTheKeyWasLost(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, other := newStage(t), bustest.NewRing(t)
		s.want(Request{}, team, Applied)
		s.Key = func() *key.Ring { return other }
		s.want(Request{}, team, Applied)
		s.has(team)
	})
}

func TestAWriterThatDiesLeavesTheOldOrTheNew(t *testing.T) {
	old, next, last := hosts("h", 3, ""), hosts("h", 4, "interval: 5m"), hosts("h", 5, "interval: 7m")
	for _, c := range []struct {
		dies   step
		before texts
		want   texts
	}{
		{storing, old, old}, {publishing, old, old}, {settling, old, next}, {publishing, nil, texts{}}, {settling, nil, next},
	} {
		for _, then := range []texts{old, next, last} {
			t.Run(fmt.Sprint(c.dies, len(c.before), len(then)), func(t *testing.T) {
				faketime.Test(t, func(t *testing.T) {
					s := newStage(t)
					if c.before != nil {
						s.want(Request{}, c.before, Applied)
					}
					dying := s.Applier
					dying.before = func(at step) error { return map[step]error{c.dies: errors.New("killed")}[at] }
					if _, err := dying.Apply(t.Context(), Request{Name: "git", By: "bob", Folder: next.folder(t)}); (err == nil) != (c.dies == settling) {
						t.Fatal(err)
					}
					s.has(c.want)
					s.want(Request{Yes: true}, then, map[bool]Outcome{false: Applied, true: Unchanged}[len(then) == len(c.want)])
					s.has(then)
					if h, err := store.NewVersions(s.Bus).Get(t.Context(), "git"); err != nil || slices.ContainsFunc(h.Versions, func(v store.Version) bool { return v.Pending }) {
						t.Errorf("a version is still pending: %v", err)
					}
				})
			})
		}
	}
}

// Each writer has a configuration that is published in pieces, and stops between its steps so that the others could get in.
func TestAppliesAtOnceDontMix(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.before = func(step) error { <-time.After(100 * time.Millisecond); return nil }
		folders, versions := make([]texts, 3), make([]int, 3)
		var writers sync.WaitGroup
		for i := range folders {
			folders[i] = hosts("h", 700, "note: "+strings.Repeat(fmt.Sprint(i), 7000))
			r := Request{Name: "git", By: "ann", Folder: folders[i].folder(t)}
			writers.Go(func() {
				got, err := s.Apply(t.Context(), r)
				if versions[i] = got.Version; err != nil || got.Outcome != Applied {
					t.Errorf("%s %v, %v", got.Outcome, got.Problems, err)
				}
			})
		}
		writers.Wait()
		if got := slices.Sorted(slices.Values(versions)); !slices.Equal(got, []int{1, 2, 3}) {
			t.Fatalf("versions %v", got)
		}
		s.has(folders[slices.Index(versions, 3)])
		if c, _ := s.inForce(); c.Size() <= events.MaxMessage {
			t.Errorf("%d bytes fit into one message", c.Size())
		}
	})
}

func TestTheCommandGetsTheDefaultsOfItsNode(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		must(t, Node{Name: "zz"}.Answer(b))
		must(t, Node{Name: "0"}.Answer(b))
		if got, err := AskNode(t.Context(), b); err != nil || got.Name != "0" {
			t.Errorf("on a node that only runs the bus: %+v, %v", got, err)
		}
		must(t, Node{Name: b.Conn().ConnectedServerName(), Agree: 3}.Answer(b))
		if got, err := AskNode(t.Context(), b); err != nil || got.Agree != 3 {
			t.Errorf("%+v, %v", got, err)
		}
	})
}

// A folder that was applied before format 10 doesn't say why its channels are operators. Its stored files do.
func TestOlderFolderLearnsWhyItsChannelsAreOperators(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.want(Request{}, team.with(texts{"alert.d/ntfy/team": "url: https://ntfy.example.com/team\noperator: true"}), Applied)
		older, _ := s.inForce()
		for i := range older.Channels {
			older.Channels[i].OperatorBy = ""
		}
		must(t, s.Bus.PutContribution(t.Context(), older))
		if unsure := source.Unsure([]events.Contribution{older}, confdir.Defaults{}); len(unsure) != 1 {
			t.Fatalf("the scheduler would look at %v", unsure)
		}
		must(t, source.NewShelf(s.Bus).Complete(t.Context(), "git", confdir.Defaults{}, s.Key()))
		now, _ := s.inForce()
		got := map[string]events.OperatorBy{}
		for _, r := range now.Channels {
			got[r.Address] = r.OperatorBy
		}
		if got["ntfy/ops"] != events.OperatorByDefault || got["ntfy/team"] != events.OperatorByFile {
			t.Errorf("got %v", got)
		}
	})
}

// Suppose a node with auto has given it to an applied folder, and CI applies the same files through a node with the usual default.
func TestApplyKeepsAuto(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.Node.Agree = events.DefaultAgree
		s.want(Request{}, team, Applied)
		must(t, source.NewShelf(s.Bus).Complete(t.Context(), "git", confdir.Defaults{AutoAgree: true}, s.Key()))
		if c, _ := s.inForce(); !slices.ContainsFunc(c.Checks, hasAuto) {
			t.Fatalf("no check has got auto: %+v", c.Checks)
		}
		s.want(Request{}, team, Unchanged)
	})
}

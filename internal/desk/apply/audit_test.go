package apply

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/desk/desktest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/store"
)

// dieAt applies files for somebody whose process ends before a step, and so before it writes to the audit.
func (s *stage) dieAt(last step, by string, f texts) {
	s.t.Helper()
	dying := s.Applier
	dying.before = func(at step) error { return map[step]error{last: errors.New("killed")}[at] }
	r := Request{Name: "git", By: by, Folder: f.folder(s.t), Yes: true}
	state, err := dying.read(s.t.Context(), r)
	must(s.t, err)
	state.nodes = s.nodes
	_, _ = dying.write(s.t.Context(), dying.plan(r, state, time.Now()), state)
}

func TestAppliesReachTheAudit(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		var want []string
		expect := func(more ...string) {
			t.Helper()
			want = append(want, more...)
			desktest.Complete(t, s.Bus, Trail)
			desktest.Want(t, s.Bus, store.AuditSource, want...)
			time.Sleep(time.Second) // The audit is sorted by time.
		}
		s.want(Request{}, hosts("h", 2, ""), Applied)
		expect("ann applied git: version 1, 2 files: 2 added")

		s.dieAt(publishing, "bob", hosts("h", 9, ""))
		expect()

		// An older node has written a like entry about another source.
		desktest.Record(t, s.Bus, store.AuditEntry{Kind: store.AuditSource, By: "carol", Action: "applied", Target: "gi", Detail: "version 2, 1 file"})
		expect("carol applied gi: version 2, 1 file")
		s.dieAt(settling, "carol", hosts("h", 3, "").with(texts{"hosts.d/h0/ssh": "interval: 2m\n"}))
		expect("carol applied git: version 2, 3 files: 1 added, 1 changed")

		s.dieAt(settling, "dave", hosts("h", 4, "")) // An older node writes the entry.
		desktest.Record(t, s.Bus, store.AuditEntry{Kind: store.AuditSource, By: "dave", Action: "applied", Target: "git", Detail: "version 3, 4 files"})
		expect("dave applied git: version 3, 4 files")

		desktest.WithoutAudit(t, s.Bus, func() {
			if notes := s.want(Request{Yes: true}, hosts("h", 3, ""), Applied).Notes; strings.Contains(strings.Join(notes, " "), "the audit") {
				t.Errorf("notes: %q", notes)
			}
		})
		expect("ann applied git: version 4, 3 files: 1 removed")

		c, _ := s.inForce()
		must(t, Drop(t.Context(), s.Bus, c, "eve", time.Now))
		must(t, store.NewVersions(s.Bus).Copy(t.Context(), "git", "git.old"))
		expect("eve dropped git")
	})
}

func TestAnApplyThatChangesNothingSaysThatTheAuditLacksIt(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.want(Request{}, hosts("h", 2, ""), Applied)
		desktest.WithoutAudit(t, s.Bus, func() { s.want(Request{}, hosts("h", 2, ""), Unchanged, "the audit may lack this apply") })
	})
}

func TestADropWritesItsEntryFirst(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.want(Request{}, hosts("h", 2, ""), Applied)
		old, _ := s.inForce()
		s.want(Request{}, hosts("h", 3, ""), Applied)
		c, _ := s.inForce()
		want := []string{"ann applied git: version 1, 2 files: 2 added", "ann applied git: version 2, 3 files: 1 added"}

		if err := Drop(t.Context(), s.Bus, old, "eve", time.Now); !errors.Is(err, source.ErrChanged) {
			t.Fatalf("dropping a source that has changed: %v", err)
		}
		desktest.WithoutAudit(t, s.Bus, func() {
			ctx, stop := context.WithTimeout(t.Context(), 2*auditWait)
			defer stop()
			err := Drop(ctx, s.Bus, c, "eve", time.Now)
			if err == nil || !strings.Contains(err.Error(), "nothing was dropped") || len(s.sources()) != 1 {
				t.Fatalf("%d sources are left: %v", len(s.sources()), err)
			}
		})
		desktest.Want(t, s.Bus, store.AuditSource, want...)

		// The commands of bob and eve die after their entries. Only eve repeats hers.
		desktest.Record(t, s.Bus, dropOf(c, "bob", time.Now()))
		desktest.Record(t, s.Bus, dropOf(c, "eve", time.Now()))
		must(t, Drop(t.Context(), s.Bus, c, "eve", time.Now))
		desktest.Want(t, s.Bus, store.AuditSource, append(want, "bob dropped git", "eve dropped git")...)
	})
}

func TestAnApplyOfStoredFilesWritesItsEntryFirst(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, same := newStage(t), hosts("h", 2, "")
		const applied = "ann applied git: version 1, 2 files: 2 added"
		var want []string
		expect := func(more ...string) {
			t.Helper()
			want = append(want, more...)
			desktest.Complete(t, s.Bus, Trail)
			desktest.Want(t, s.Bus, store.AuditSource, want...)
			time.Sleep(time.Second) // The audit is sorted by time.
		}
		drop := func() {
			t.Helper()
			c, _ := s.inForce()
			must(t, Drop(t.Context(), s.Bus, c, "eve", time.Now))
			expect("eve dropped git")
		}
		s.want(Request{}, same, Applied)
		expect(applied)
		drop()

		desktest.WithoutAudit(t, s.Bus, func() {
			_, err := s.Apply(t.Context(), Request{Name: "git", By: "ann", Folder: same.folder(t)})
			if err == nil || !strings.Contains(err.Error(), "nothing was applied") || len(s.sources()) != 0 {
				t.Fatalf("%d sources are in force: %v", len(s.sources()), err)
			}
		})
		s.dieAt(publishing, "ann", same)
		expect(applied)
		s.want(Request{}, same, Applied) // The repetition is listed once.
		expect()

		drop()
		s.dieAt(settling, "ann", same) // After a further drop, the same files have a further entry.
		expect(applied)

		s.Node.Interval = 30 * time.Second
		s.want(Request{}, same, Applied)
		expect("ann applied git: version 1, 2 files")
	})
}

package apply

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAPersonWhoIsLeftInAnotherSourceIsReported(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		wantLeavers := func(when string, want int) {
			t.Helper()
			if got := source.Leavers(events.Merge(s.sources())); len(got) != want {
				t.Errorf("%s: got %v", when, got)
			}
		}
		ann := texts{"people.d/ann": ""}
		bob := texts{"people.d/bob": ""}
		old := s.Now().Add(-time.Hour)
		s.onNode("fra", ann.with(bob).with(texts{"people.d/only-here": ""}), old)
		s.want(Request{}, bob.with(ann), Applied)
		wantLeavers("with equal copies", 0)
		s.want(Request{}, bob, Applied)
		wantLeavers("after her removal", 1)
		s.want(Request{}, bob, Unchanged)
		s.want(Request{}, bob.with(texts{"people.d/cy": ""}), Applied)
		wantLeavers("after another commit", 1)
		s.want(Request{}, bob.with(ann), Applied)
		wantLeavers("when she is back", 0)
		s.want(Request{}, bob, Applied)

		edited := events.Merge(s.sources())
		edited.Logins.People[0].Edited = edited.Logins.Removed["ann"].Add(time.Second)
		if got := source.Leavers(edited); len(got) > 0 {
			t.Errorf("after an edit of the copy: got %v", got)
		}
		s.onNode("fra", bob, old)
		wantLeavers("without the copy", 0)
		s.want(Request{}, bob, Unchanged)
	})
}

func TestRemovingASenderThatHasReportedNeedsYes(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		heard := store.Heard{Accepted: store.Request{Time: s.Now()}}
		sub, err := store.ServeReception(s.Bus, func() store.Reception {
			return store.Reception{Senders: map[string]store.Heard{"prom": heard, "unused": {}}}
		})
		must(t, err)
		defer sub.Stop()
		rest := texts{"people.d/bob": ""}
		s.want(Request{}, rest.with(texts{"inbound.d/prom": "", "inbound.d/unused": ""}), Applied)
		s.want(Request{}, rest.with(texts{"inbound.d/prom": ""}), Applied)
		s.want(Request{}, rest, Unconfirmed)
	})
}

func TestRenamingAJobThatHasReportedNeedsYes(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		jobOn := func(host string) texts {
			return texts{"hosts.d/" + host + "/backup": "expect: every 1h\n", "hosts.d/a/ssh": "", "hosts.d/b/ssh": "", "hosts.d/c/ssh": ""}
		}
		s.want(Request{}, jobOn("db0"), Applied)
		s.want(Request{}, jobOn("db1"), Applied)
		note := beat.Note{
			Host: "db1", Test: "backup",
			Beats: []beat.Beat{{Kind: beat.Succeeded, Node: "fra", Time: s.Now()}},
		}
		must(t, store.NewBeats(s.Bus).Put(t.Context(), note))
		s.want(Request{}, jobOn("pg1"), Unconfirmed)
		s.want(Request{Yes: true}, jobOn("pg1"), Applied)
	})
}

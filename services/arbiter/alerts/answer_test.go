package alerts

import (
	"errors"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The first answer after a start has the members that only the records know.
func TestAnArbiterReadsBeforeItAnswers(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, member := faketime.Member(t).Bus(0), fire("group")
		member.Member = "db1"
		q := alert.Question{Groups: []string{member.Group()}, Members: true}
		if _, err := store.NewIntake(b, "page", time.Now).Ask(t.Context(), q); !errors.Is(err, alert.ErrUnsafe) {
			t.Errorf("without an arbiter: %v", err)
		}
		n := start(t, Options{Bus: b, Node: "a"})
		n.accept(member)
		awaitHistory(t, b, member, events.Opened)
		n.stop()

		n = &node{Keeper: New(Options{Bus: b, Node: "a"})}
		var answers []*store.AlertAnswer
		n.answer(q, func(r store.AlertReceipt) { answers = append(answers, r.Answer) })
		go n.follow(t.Context())
		testkit.Eventually(t, "it answers", func() (some bool) {
			n.locked(func(time.Time) { some = len(answers) > 0 })
			return some
		})
		if open := answers[0].Open(member.Group()); len(open) != 1 || open[0].Host != "db1" || answers[0].Unsure {
			t.Errorf("answer: %+v", answers[0])
		}
	})
}

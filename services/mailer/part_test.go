package mailer

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A mailer that has not started yet says what is in its journal: once by itself, and whenever another mailer asks.
func TestAnswerBeforeStart(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		wantAnswersDuring(t, (*Mailer).answerBeforeStart)
	})
}

// So does one that waits to learn what time it is.
func TestAnswerWhileTheClockIsUnsettled(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		wantAnswersDuring(t, func(m *Mailer, ctx context.Context) {
			m.clock = unsettledClock{}
			m.awaitClock(ctx)
		})
	})
}

type unsettledClock struct{ knownClock }

func (unsettledClock) Unsettled() bool { return true }

func wantAnswersDuring(t *testing.T, wait func(*Mailer, context.Context)) {
	t.Helper()
	b, data, before := faketime.Member(t).Bus(0), t.TempDir(), toldBefore(0, "ops@example.com")
	j, err := openJournal(data)
	if err == nil {
		err = j.add(true, before)
	}
	if err != nil {
		t.Fatal(err)
	}
	var answers atomic.Int32
	if _, err := bus.Subscribe(b, events.AllTold, func(got events.Told) {
		if got.Event == before.Event && slices.Equal(got.Recipients, before.Recipients) {
			answers.Add(1)
		}
	}); err != nil {
		t.Fatal(err)
	}
	m := newMailer(b, Options{Node: "fra", Data: data}, transportTo(t, "smtp://localhost", "127.0.0.1:1"), defaultTiming)
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() { wait(m, t.Context()) })
	testkit.Eventually(t, "an answer without a question", func() bool { return answers.Load() == 1 })
	if err := b.Publish(&events.ToldAsk{By: "nyc", About: before.About}); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "an answer to the question", func() bool { return answers.Load() == 2 })
}

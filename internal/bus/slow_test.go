package bus

import (
	"context"
	"errors"
	"strconv"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The last write takes longer than its patience, but those before it are answered meanwhile.
func TestWritesWaitBehindEachOther(t *testing.T) {
	t.Parallel()
	const writes, each, patience = 30, 200 * time.Millisecond, 5 * time.Second
	b := openReady(t, t.TempDir())
	arrived := make(chan *nats.Msg)
	if _, err := b.nc.Subscribe("slow.disk", func(msg *nats.Msg) { arrived <- msg }); err != nil {
		t.Fatal(err)
	}
	var writing errgroup.Group
	var waiting []*nats.Msg
	for range writes {
		writing.Go(func() error {
			_, err := b.storeWithin(t.Context(), patience, &nats.Msg{Subject: "slow.disk"})
			return err
		})
		waiting = append(waiting, <-arrived)
	}
	for i, msg := range waiting {
		time.Sleep(each)
		_ = msg.Respond([]byte(`{"stream": "RECORDS", "seq": ` + strconv.Itoa(i+1) + `}`))
	}
	if err := writing.Wait(); err != nil {
		t.Error(err)
	}
}

func TestRoundsOfRemovalsFollowTheDisk(t *testing.T) {
	t.Parallel()
	for each, want := range map[time.Duration]int{time.Millisecond: mostRound, 250 * time.Millisecond: 16, time.Second: 4, 2 * time.Second: 2, time.Minute: leastRound} {
		size := leastRound
		for range 20 {
			size = roundAfter(size, time.Duration(size)*each)
		}
		if size != want {
			t.Errorf("if a removal takes %v, a round has %d, want %d", each, size, want)
		}
	}
}

func TestLateAnswerIsNoLostMajorityWhileWritesAreStored(t *testing.T) {
	t.Parallel()
	b := openReady(t, t.TempDir())
	late, stop := context.WithTimeout(t.Context(), 0)
	defer stop()
	if _, err := b.AnswerHealth(func() events.Health { return events.Health{Node: "fra"} }); err != nil {
		t.Fatal(err)
	}
	expect := func(stores bool) {
		t.Helper()
		if err := b.Majority(late); err == nil || errors.Is(err, problem.ErrSlow) != stores {
			t.Errorf("stores: %t, and Majority returns %v", stores, err)
		}
		if all, err := b.AskHealth(t.Context()); err != nil || len(all) != 1 || all[0].Stores != stores {
			t.Errorf("stores: %t, and the health is %+v, %v", stores, all, err)
		}
	}
	b.lines.byKey.Clear()
	expect(false)
	if _, err := b.store(t.Context(), &nats.Msg{Subject: events.RecordSubject(events.RecordWaiting, "a")}); err != nil {
		t.Fatal(err)
	}
	expect(true)
}

func TestQueueThatHasCountedLatelyIsOnlySlow(t *testing.T) {
	t.Parallel()
	b := openReady(t, t.TempDir())
	late, stop := context.WithTimeout(t.Context(), 0)
	defer stop()
	if _, err := b.UntakenNotices(late); err == nil || errors.Is(err, problem.ErrSlow) {
		t.Errorf("before any answer: %v, want a failure", err)
	}
	if _, err := b.UntakenNotices(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := b.UntakenNotices(late); !errors.Is(err, problem.ErrSlow) {
		t.Errorf("after an answer: %v, want that the queue is slow", err)
	}
}

package store

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func listsWith(t *testing.T, b *bus.Bus, keys ...string) *Subscribers {
	t.Helper()
	ring := bustest.NewRing(t, keys...)
	return NewSubscribers(b, func() *key.Ring { return ring })
}

func addCustomers(t *testing.T, s *Subscribers, page string, from, n int) {
	t.Helper()
	var all []subscriber.Address
	for i := range n {
		all = append(all, subscriber.Address(fmt.Sprintf("customer%d@example.com", from+i)))
	}
	if added, err := s.Add(t.Context(), page, all, sampleTime); added != n || err != nil {
		t.Errorf("%d of %d were added: %v", added, n, err)
	}
}

func wantSubscribers(t *testing.T, s *Subscribers, page string, want int) {
	t.Helper()
	if l, err := s.List(t.Context(), page); len(l) != want || err != nil {
		t.Errorf("%s has %d subscribers, want %d: %v", page, len(l), want, err)
	}
}

func TestNodesChangeAListAtOnce(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, k := faketime.Member(t).Bus(0), key.New()
		var nodes sync.WaitGroup
		for i := range 3 {
			nodes.Go(func() { addCustomers(t, listsWith(t, b, k), "shop", 100*i, 100) })
		}
		nodes.Wait()
		reader := listsWith(t, b, k)
		addCustomers(t, reader, "blog", 0, 2)
		wantSubscribers(t, reader, "shop", 300)
		err := b.Entries(t.Context(), events.StreamRecords, events.AllRecords, 0, time.Time{}, func(e bus.Entry) {
			if _, err := partEncoding.decode(e.Data); err == nil || bytes.Contains(e.Data, []byte("customer")) {
				t.Errorf("%s is not encrypted", e.Subject)
			}
		})
		if err := errors.Join(err, listsWith(t, b, k).Clear(t.Context(), "shop")); err != nil {
			t.Fatal(err)
		}
		wantSubscribers(t, reader, "shop", 0)
		wantSubscribers(t, reader, "blog", 2)
	})
}

func TestAListNeedsItsKey(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ctx, b, old, next := t.Context(), faketime.Member(t).Bus(0), key.New(), key.New()
		addCustomers(t, listsWith(t, b, old), "shop", 0, 3)
		s := listsWith(t, b, next)
		if err := s.Ask(ctx, "shop", "ann@example.com", sampleTime); !errors.Is(err, ErrListKey) {
			t.Errorf("with another key: %v", err)
		}
		if err := ResealListKeys(ctx, b, bustest.NewRing(t, next, old)); err != nil {
			t.Fatal(err)
		}
		wantSubscribers(t, s, "shop", 3)

		afterLoss := listsWith(t, b, key.New())
		if err := afterLoss.Clear(ctx, "shop"); err != nil {
			t.Fatal(err)
		}
		addCustomers(t, afterLoss, "shop", 0, 1)
		wantSubscribers(t, afterLoss, "shop", 1)
	})
}

func TestListsKeepToTheirShare(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := listsWith(t, faketime.Member(t).Bus(0), key.New())
		addCustomers(t, s, "shop", 0, subscriber.Most)
		wantSubscribers(t, s, "shop", subscriber.Most)
		s.room = s.copy.size()
		if s.room > 1<<20 {
			t.Errorf("a full list takes %d bytes", s.room)
		}
		if err := s.Ask(t.Context(), "blog", "ann@example.com", sampleTime); !refusal.Is(err, refusal.TooMany) {
			t.Errorf("beyond the share: %v", err)
		}
		if had, err := s.Remove(t.Context(), "shop", "Customer7@example.com"); !had || err != nil {
			t.Errorf("leaving then: %v, %v", had, err)
		}
	})
}

// Backups and other releases have these bytes. They are random, so the test of all records can't have them.
func TestStoredListsStayReadable(t *testing.T) {
	t.Parallel()
	want := subscriber.Entry{
		ID: "00", Address: "ann@example.com", Since: sampleTime, Aside: subscriber.Aside{Time: sampleTime, Reply: "550"},
		Request: subscriber.Request{Time: sampleTime, Settled: true, Retry: subscriber.Retry{Tries: 1, Last: sampleTime}},
	}
	data, _ := hex.DecodeString("8276f50e1255222e005b73128917de05117fa0de61802acd331db579a9ea43dcb3881cd8ed32322b45441d1a5c0a9cb7278e2f2e306f6c" +
		"6a3d93d442dcbaf117d89908c364bb411eb97f85ec524f355e4c8197fc76e1c79728bcf3e6e5e4b6d11c3d438092f5a7ae353c5df98c4c" +
		"d452682901b1fe3a0338d07617196ade2a8cf08782feb1d02e2f852a6950f5840251a085a1ec67e3f52a80a8eb8a89817846256f29f987" +
		"ec160d047f1533f607fef4ebd1fc1bdc")
	if l, err := openPart(subscriber.Secret{1}, Stored[[]byte]{Name: partName("shop", 0), Value: data}); err != nil || l.Find("00") != want {
		t.Errorf("%+v, %v", l, err)
	}
	const mailing = `{"positions":[{"topic":"t","key":"k","number":1,"time":"2026-03-04T05:06:07Z","start":"0a","last":"0b","done":true,` +
		`"retries":{"0c":{"tries":1,"last":"2026-03-04T05:06:07Z","refused":true}},"retried":true,"sent":2,"failed":3}],` +
		`"failure":{"since":"2026-03-04T05:06:07Z","text":"t","remedy":"r","certain":true},"loss":{"mails":4,"time":"2026-03-04T05:06:07Z"},"gone":1}`
	packed, _ := packedJSON(verbatim[string]().encode).encode(mailing)
	m, err := mailingKind.encoding.decode(packed)
	if again, _ := marshal(m); string(again) != mailing || err != nil {
		t.Errorf("%s, %v", again, err)
	}
}

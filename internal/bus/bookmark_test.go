package bus_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// followed is a log with the messages a, b and c, and a reader whose bookmark is at its end.
type followed struct {
	t    *testing.T
	b    *bus.Bus
	mark bus.Bookmark
}

func newFollowed(t *testing.T, patience time.Duration) *followed {
	t.Helper()
	f := &followed{t, bustest.New(t, 1).Bus(0), bus.Bookmark{Stream: events.StreamRemarks, Pattern: events.AllSilences, Patience: patience}}
	f.add("a", "b", "c")
	f.read()
	f.read()
	return f
}

func (f *followed) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *followed) add(texts ...string) {
	for _, text := range texts {
		f.must(f.b.Store(f.t.Context(), events.SubjectSilences+text, []byte(text)))
	}
}

func (f *followed) remove(seq uint64) {
	f.must(f.b.Delete(f.t.Context(), f.mark.Stream, seq))
}

// replace makes the log anew, and empty.
func (f *followed) replace() {
	s, err := f.b.JetStream().Stream(f.t.Context(), f.mark.Stream)
	f.must(err)
	f.must(f.b.JetStream().DeleteStream(f.t.Context(), f.mark.Stream))
	_, err = f.b.JetStream().CreateStream(f.t.Context(), s.CachedInfo().Config)
	f.must(err)
}

// read returns the new messages, or "whole" and all of them.
func (f *followed) read() (got []string) {
	news, err := f.b.Follow(f.t.Context(), &f.mark, func() (newest bus.Entry, err error) {
		got = []string{"whole"}
		err = f.b.Entries(f.t.Context(), f.mark.Stream, f.mark.Pattern, 0, time.Time{}, func(e bus.Entry) {
			newest, got = e, append(got, string(e.Data))
		})
		return newest, err
	})
	f.must(err)
	for _, e := range news {
		got = append(got, string(e.Data))
	}
	return got
}

func TestFollow(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name     string
		patience time.Duration
		change   func(f *followed)
		want     string
	}{
		{"nothing has happened", 0, func(*followed) {}, "[]"},
		{"only new messages are read", 0, func(f *followed) { f.add("d", "e") }, "[d e]"},
		{"a gap among the new ones is no loss", 0, func(f *followed) { f.add("d", "e"); f.remove(4) }, "[e]"},
		{"an old one is removed", 0, func(f *followed) { f.remove(2) }, "[whole a c]"},
		{"a new one doesn't hide that", 0, func(f *followed) { f.remove(2); f.add("d") }, "[whole a c d]"},
		{"a patient reader ignores that", time.Hour, func(f *followed) { f.remove(2); f.add("d") }, "[d]"},
		{"but not for ever", time.Nanosecond, func(f *followed) { f.remove(2) }, "[whole a c]"},
		{"the newest is lost", time.Hour, func(f *followed) { f.remove(3) }, "[whole a b]"},
		{"the log is empty", time.Hour, (*followed).replace, "[whole]"},
		{"another log has the same sequences", time.Hour, func(f *followed) { f.replace(); f.add("x", "y", "z") }, "[whole x y z]"},
		{"the reader wants to begin again", time.Hour, func(f *followed) { f.mark.Rewind() }, "[whole a b c]"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			f := newFollowed(t, c.patience)
			c.change(f)
			if got := fmt.Sprint(f.read()); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
			f.add("next")
			if got := fmt.Sprint(f.read(), f.read()); got != "[next] []" {
				t.Errorf("afterwards: %s", got)
			}
		})
	}
}

// Silences returns what the log has, but fetches only what is new.
func TestSilencesAreFollowed(t *testing.T) {
	t.Parallel()
	f, now := &followed{t, bustest.New(t, 1).Bus(0), bus.Bookmark{Stream: events.StreamRemarks}}, time.Now()
	put := func(id, because string) {
		f.must(f.b.PutSilence(t.Context(), events.Silence{ID: id, Pattern: "www", From: now, Until: now.Add(time.Hour), By: "ann", Because: because}))
	}
	read := func() (all []string) {
		silences, err := f.b.Silences(t.Context())
		f.must(err)
		for _, s := range silences {
			all = append(all, s.ID+s.Because)
		}
		return all
	}
	const many = 100
	for i := range many {
		put(fmt.Sprint("s", i), "")
	}
	read()
	want := read()
	put("s1", " again")
	put("new", "")
	want = append(want, "new")
	want[1] = "s1 again"

	var got []string
	fetched := f.fetchedBy(func() { got = read() })
	if !slices.Equal(got, want) || fetched != 4 { // the first, the one at the bookmark, and the new ones
		t.Errorf("fetched %d, and got %v", fetched, got)
	}
	f.remove(1)
	if got := read(); !slices.Equal(got, want[1:]) {
		t.Errorf("after the oldest was removed: %v", got)
	}
}

// A process that has just read a flood gets the same from a second reading as one that hasn't, but doesn't fetch it again.
func TestRecentMessagesAreNotFetchedAgain(t *testing.T) {
	t.Parallel()
	const flood = 40
	put := func(f *followed, from, until int) {
		for i := from; i < until; i++ {
			f.must(f.b.PutDelivery(t.Context(), events.Delivery{
				Notice: fmt.Sprint("n", i), Outcome: events.Sent, Outage: "o", Event: events.Opened, Host: "www", Test: "ssh",
				Recipient: "ann@example.com", Time: time.Now(), Attempts: 1, By: "a",
			}))
		}
	}
	remove := func(seq uint64) func(*followed) {
		return func(f *followed) { f.remove(seq) }
	}
	for name, c := range map[string]struct {
		change func(f *followed)
		most   int // messages that are fetched
	}{
		"nothing has changed":  {func(*followed) {}, 3},
		"two are new":          {func(f *followed) { put(f, flood, flood+2) }, 5},
		"the first is removed": {remove(1), 2 * flood},
		"one in the middle is": {remove(flood / 2), 2 * flood},
		"the last one is":      {remove(flood), 2 * flood},
		"the log is another":   {func(f *followed) { f.replace(); put(f, flood, 2*flood) }, 2 * flood},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := &followed{t, bustest.New(t, 1).Bus(0), bus.Bookmark{Stream: events.StreamDeliveries}}
			var got, want []string
			read := func() {
				got = nil
				f.must(f.b.Deliveries(t.Context(), time.Time{}, func(d events.Delivery) error { got = append(got, d.Subject()); return nil }))
			}
			put(f, 0, flood)
			read()
			c.change(f)
			fetched := f.fetchedBy(read)
			f.must(f.b.Entries(t.Context(), f.mark.Stream, ">", 0, time.Time{}, func(e bus.Entry) { want = append(want, e.Subject) }))
			if !slices.Equal(got, want) || fetched > c.most {
				t.Errorf("fetched %d, and got %v\nwant %v", fetched, got, want)
			}
		})
	}
}

// fetchedBy returns how many messages of the log a function fetches.
func (f *followed) fetchedBy(read func()) (n int) {
	nc := f.b.JetStream().Conn()
	replies, err := nc.SubscribeSync("_INBOX.>")
	f.must(err)
	read()
	f.must(nc.Flush())
	for msg, err := replies.NextMsg(0); err == nil; msg, err = replies.NextMsg(0) {
		if msg.Header.Get(jetstream.StreamHeader) == f.mark.Stream {
			n++
		}
	}
	return n
}

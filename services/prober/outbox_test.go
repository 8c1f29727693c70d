package prober

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// TestOutbox: results that repeat what is known wait for each other, but only if there are many. Nothing else waits, and no result
// of a check overtakes an earlier one.
func TestOutbox(t *testing.T) {
	t.Parallel()
	type step struct {
		pause   time.Duration
		id      string // with the check's name as its first letter
		urgency urgency
		flush   bool   // a presence is published
		confirm string // a confirmation of this check is requested
		answers bool   // the result is that of a confirmation
	}
	const soon = gather / 4
	again := func(pause time.Duration, id string) step { return step{pause: pause, id: id, urgency: repeated} }
	calm := func(pause time.Duration, id string) step { return step{pause: pause, id: id, urgency: unhurried} }
	for name, c := range map[string]struct {
		steps []step
		want  []string // the ids that were sent, with the moments in parts of gather/4
		at    []int
	}{
		"few":        {[]step{again(gather, "a1"), again(gather, "b1"), again(gather, "c1")}, []string{"a1", "b1", "c1"}, []int{4, 8, 12}},
		"many":       {[]step{again(gather, "a1"), again(soon, "b1"), again(soon, "c1")}, []string{"a1", "b1", "c1"}, []int{4, 8, 8}},
		"a change":   {[]step{again(gather, "a1"), again(soon, "b1"), {pause: soon, id: "c1"}}, []string{"a1", "c1", "b1"}, []int{4, 6, 8}},
		"same check": {[]step{again(gather, "a1"), again(soon, "b1"), {pause: soon, id: "b2"}}, []string{"a1", "b1", "b2"}, []int{4, 6, 6}},
		"a result from before the round is no vote": {
			[]step{again(gather, "a1"), again(soon, "b1"), again(soon, "c1"), {confirm: "b"}}, []string{"a1", "c1"}, []int{4, 8},
		},
		"with the presence": {
			[]step{calm(gather, "a1"), calm(gather, "b1"), {pause: soon, id: "c1"}, {pause: soon, flush: true}}, []string{"c1", "a1", "b1"}, []int{9, 10, 10},
		},
		"a frequent check doesn't wait for the presence":  {[]step{calm(gather, "a1"), again(soon, "b1")}, []string{"a1", "b1"}, []int{8, 8}},
		"a result that waits for the presence is no vote": {[]step{calm(gather, "a1"), {confirm: "a"}, {flush: true}}, nil, nil},
		"a result from before that comes later": {
			[]step{again(gather, "a1"), {confirm: "b"}, again(soon, "b1"), {id: "b2", answers: true}}, []string{"a1", "b2"}, []int{4, 5},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				start := time.Now()
				var sent []string
				var at []int
				b := outbox{send: func(r events.Result) {
					sent, at = append(sent, r.ID), append(at, int(time.Since(start)/soon))
				}}
				check := func(name string) events.Check { return events.Check{Host: name, Test: "ssh"} }
				for _, s := range c.steps {
					time.Sleep(s.pause)
					if s.confirm != "" {
						b.confirm(check(s.confirm))
						continue
					}
					if s.flush {
						b.flush()
						continue
					}
					r := events.Result{ID: s.id, Check: check(s.id[:1])}
					if s.answers {
						r.Confirms = "round"
					}
					b.put(r, s.urgency, time.Now())
				}
				time.Sleep(2 * gather)
				synctest.Wait()
				if !slices.Equal(sent, c.want) || !slices.Equal(at, c.at) {
					t.Errorf("sent %v at %v, want %v at %v", sent, at, c.want, c.at)
				}
			})
		})
	}
}

// TestOutboxCloses: what waits is sent when the prober stops, and nothing waits after that.
func TestOutboxCloses(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var sent []string
		b := outbox{send: func(r events.Result) { sent = append(sent, r.ID) }}
		now := time.Now()
		b.put(events.Result{ID: "1"}, repeated, now)
		b.put(events.Result{ID: "2"}, repeated, now)
		if want := []string{"1"}; !slices.Equal(sent, want) {
			t.Errorf("sent %v before the end, want %v", sent, want)
		}
		b.close()
		b.put(events.Result{ID: "3"}, repeated, now)
		if want := []string{"1", "2", "3"}; !slices.Equal(sent, want) {
			t.Errorf("sent %v, want %v", sent, want)
		}
	})
}

// TestOutboxIsSmall: results don't wait until there are hundreds, because sending so many at once would delay checks.
func TestOutboxIsSmall(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sent := 0
		b := outbox{send: func(events.Result) { sent++ }}
		for range 1 + 2*together { // the first one doesn't wait
			b.put(events.Result{}, repeated, time.Now())
		}
		if sent != 1+2*together {
			t.Errorf("%d of %d are sent at once", sent, 1+2*together)
		}
		b.put(events.Result{}, repeated, time.Now())
		time.Sleep(gather)
		synctest.Wait()
		if sent != 2+2*together {
			t.Errorf("%d are sent in the end, want %d", sent, 2+2*together)
		}
	})
}

// TestUrgency: only a repeated result of a check with a long interval waits for the presence.
func TestUrgency(t *testing.T) {
	t.Parallel()
	for interval, again := range map[time.Duration]urgency{seldom: unhurried, seldom - 1: repeated} {
		var l lastVotes
		c := events.Check{Host: "a", Test: "ssh"}
		got := []urgency{l.recordStatus(c, events.OK)}
		l.recordRequest(c, interval, time.Now())
		for _, s := range []events.Status{events.OK, events.OK, events.Unknown, events.OK} {
			got = append(got, l.recordStatus(c, s))
		}
		if want := []urgency{news, news, again, news, news}; !slices.Equal(got, want) {
			t.Errorf("every %v: %v, want %v", interval, got, want)
		}
	}
}

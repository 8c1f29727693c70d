package batch

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun"
)

var noon = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// arrival is a notice: "ops db1 3" is the third one, about db1, for ops.
type arrival struct {
	at             time.Duration
	to, host, what string
}

// begun is a mail that began.
type begun struct {
	at   time.Duration
	to   string
	what []string
}

const step = 50 * time.Millisecond

// play adds notices at their times. A mail to a recipient takes as long as given. It returns the mails, and the notices for
// which there was no room.
func play(t *testing.T, all []arrival, takes func(to string) time.Duration, end time.Duration) (mails []begun, full []arrival) {
	t.Helper()
	type ending struct {
		at time.Duration
		g  Group[string]
	}
	var ends []ending
	s := New[string]()
	all = slices.Clone(all)
	slices.SortStableFunc(all, func(a, b arrival) int { return int(a.at - b.at) })
	var next time.Time
	for now := time.Duration(0); now <= end; now += step {
		moment, happened := noon.Add(now), false
		ends = slices.DeleteFunc(ends, func(e ending) bool {
			if e.at <= now {
				s.Ended(e.g, moment)
				happened = true
			}
			return e.at <= now
		})
		for len(all) > 0 && all[0].at <= now {
			if !s.Add(all[0].to, all[0].host, all[0].what, moment) {
				full = append(full, all[0])
			}
			all, happened = all[1:], true
		}
		groups := s.Begin(moment)
		if len(groups) > 0 && !happened && (next.IsZero() || next.After(moment)) {
			t.Fatalf("%v: a mail begins, but Next said %v", now, next)
		}
		for _, g := range groups {
			mails = append(mails, begun{now, g.Recipient, g.Notices})
			ends = append(ends, ending{now + takes(g.Recipient), g})
		}
		next = s.Next(moment)
	}
	if s.held != 0 && len(ends) == 0 {
		t.Errorf("%d notices are held at the end", s.held)
	}
	return mails, full
}

func quick(string) time.Duration { return 100 * time.Millisecond }

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// TestBatch: which mail begins when. A line is time, recipient, notices.
func TestBatch(t *testing.T) {
	t.Parallel()
	news := func(to string, moments ...float64) (all []arrival) {
		for i, m := range moments {
			all = append(all, arrival{seconds(m), to, fmt.Sprint("host", i), fmt.Sprint(i + 1)})
		}
		return all
	}
	for _, c := range []struct {
		name string
		all  []arrival
		want []string
	}{
		{"one goes at once", news("a", 1), []string{"1s a 1"}},
		{"what comes within the next second goes together", news("a", 0, 0.2, 0.5, 0.9), []string{"0s a 1", "1s a 2,3,4"}},
		{"one outage every 10 s waits for nothing", news("a", 0, 10, 20, 30, 40), []string{"0s a 1", "10s a 2", "20s a 3", "30s a 4", "40s a 5"}},
		{"each recipient by himself", append(news("a", 0, 0.5), news("b", 0.5, 0.75)...), []string{"0s a 1", "500ms b 1", "1s a 2", "1.5s b 2"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			mails, _ := play(t, c.all, quick, 100*time.Second)
			var got []string
			for _, m := range mails {
				got = append(got, fmt.Sprintf("%v %s %s", m.at, m.to, strings.Join(m.what, ",")))
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("got  %q\nwant %q", got, c.want)
			}
		})
	}
}

// TestStorm: 2,000 outages within a minute, and their recoveries. The first news about each host is sent within two seconds;
// the others may share mails.
func TestStorm(t *testing.T) {
	t.Parallel()
	var all []arrival
	for i := range 2000 {
		host := fmt.Sprint("host", i)
		down := time.Duration(i) * 30 * time.Millisecond
		all = append(all, arrival{down, "ops", host, host + " down"}, arrival{down + 20*time.Second, "ops", host, host + " up"})
	}
	mails, full := play(t, all, quick, 3*time.Minute)
	waits := wait(t, all, mails)
	for _, a := range all {
		most := Longest + step
		if strings.HasSuffix(a.what, "down") {
			most = 2 * time.Second
		}
		if waits[a.what] > most {
			t.Fatalf("%s waited for %v", a.what, waits[a.what])
		}
	}
	if len(full) > 0 || len(mails) > 100 {
		t.Errorf("%d mails; no room for %d notices", len(mails), len(full))
	}
}

// wait returns how long each notice waited, and checks that each comes out once, in its order.
func wait(t *testing.T, all []arrival, mails []begun) map[string]time.Duration {
	t.Helper()
	came, out := map[string]time.Duration{}, map[string]time.Duration{}
	for _, a := range all {
		came[a.what] = a.at
	}
	last := map[string]time.Duration{}
	for _, m := range mails {
		if len(m.what) > Most {
			t.Fatalf("%d notices in one mail", len(m.what))
		}
		for _, what := range m.what {
			if _, twice := out[what]; twice || came[what] < last[m.to] {
				t.Fatalf("%s comes out twice, or before an earlier one", what)
			}
			out[what], last[m.to] = m.at-came[what], came[what]
		}
	}
	return out
}

// TestSlowRecipients: however many recipients hang for minutes, and however many notices they have, a notice for somebody else
// is sent at once.
func TestSlowRecipients(t *testing.T) {
	t.Parallel()
	for _, hanging := range []int{1, 3, 40, 300} {
		t.Run(fmt.Sprint(hanging), func(t *testing.T) {
			t.Parallel()
			takes := func(to string) time.Duration {
				if strings.HasPrefix(to, "slow") {
					return 5 * time.Minute
				}
				return quick(to)
			}
			all := []arrival{{0, "ops", "host", "ops was quick before"}}
			for i := range 3000 {
				to := fmt.Sprint("slow", i%hanging)
				all = append(all, arrival{time.Duration(i) * 10 * time.Millisecond, to, fmt.Sprint("host", i), fmt.Sprint(to, " ", i)})
			}
			for i := range 12 {
				all = append(all, arrival{seconds(5 + 10*float64(i)), "ops", fmt.Sprint("host", i), fmt.Sprint("ops ", i)})
			}
			mails, full := play(t, all, takes, 3*time.Minute)
			waits := wait(t, all, mails)
			for _, a := range all {
				if d, out := waits[a.what]; a.to == "ops" && (!out || d > 2*time.Second) {
					t.Errorf("%s: out: %v, after %v", a.what, out, d)
				}
			}
			if slices.ContainsFunc(full, func(a arrival) bool { return a.to == "ops" }) {
				t.Error("there was no room for somebody else's notice")
			}
		})
	}
}

// TestSlowServer: a server that needs 40 s for each mail doesn't delay the next news.
func TestSlowServer(t *testing.T) {
	t.Parallel()
	var all []arrival
	for i := range 30 {
		all = append(all, arrival{time.Duration(i) * 10 * time.Second, "ops", fmt.Sprint("host", i), fmt.Sprint(i)})
	}
	mails, _ := play(t, all, func(string) time.Duration { return 40 * time.Second }, 6*time.Minute)
	for what, d := range wait(t, all, mails) {
		if d > 0 {
			t.Errorf("%s waited for %v", what, d)
		}
	}
}

// TestEachOnce: whatever arrives when, each notice for which there is room is returned once, in order, and no recipient stays
// in the state for ever.
func TestEachOnce(t *testing.T) {
	testrun.Long(t, "computes for long")
	t.Parallel()
	for seed := range uint64(20) {
		r := rand.New(rand.NewPCG(seed, 1))
		var all []arrival
		for i := range r.IntN(2500) {
			to := fmt.Sprint("r", r.IntN(1+r.IntN(30)))
			all = append(all, arrival{time.Duration(r.IntN(60_000)) * time.Millisecond, to, fmt.Sprint(r.IntN(50)), fmt.Sprint(i)})
		}
		slices.SortStableFunc(all, func(a, b arrival) int { return int(a.at - b.at) })
		slow := r.IntN(4000)
		takes := func(string) time.Duration { return time.Duration(r.IntN(1+slow)) * time.Millisecond }
		mails, full := play(t, all, takes, 15*time.Minute)
		if got := len(wait(t, all, mails)) + len(full); got != len(all) {
			t.Fatalf("seed %d: %d of %d came out", seed, got, len(all))
		}
	}
	s := New[int]()
	for i := range 100 {
		s.Add(fmt.Sprint(i), "host", i, noon)
	}
	for s.held > 0 {
		for _, g := range s.Begin(noon.Add(time.Minute)) {
			s.Ended(g, noon.Add(time.Minute))
		}
	}
	if s.Begin(noon.Add(time.Hour)); len(s.who) != 0 || !s.Next(noon).IsZero() {
		t.Errorf("%d recipients are remembered", len(s.who))
	}
}

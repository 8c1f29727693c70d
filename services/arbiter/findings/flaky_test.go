package findings

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// oneIn fails at random for some nodes.
func oneIn(n int, seed uint64, affected ...string) service {
	random := rand.New(rand.NewPCG(seed, 1))
	return func(node string, _ time.Duration) bool { return slices.Contains(affected, node) && random.IntN(n) == 0 }
}

// blips fails one request in each period, so many times. The other nodes never confirm that.
func blips(count int, period time.Duration) service {
	var next time.Duration
	return func(_ string, at time.Duration) bool {
		if count == 0 || at < next {
			return false
		}
		count--
		next = at + period
		return true
	}
}

// deadBackend fails every third request, which is each regular run and no confirmation.
func deadBackend() service { return blips(1<<30, time.Nanosecond) }

// crashes is down for all nodes at the beginning of each period.
func crashes(down, period time.Duration) service {
	return func(_ string, at time.Duration) bool { return at%period < down }
}

func every(d time.Duration) func(*world) { return func(w *world) { w.def.Interval = events.Millis(d) } }

func waiting(d time.Duration) func(*world) { return func(w *world) { w.def.For = events.Millis(d) } }
func agreeing(n int) func(*world)          { return func(w *world) { w.def.Agree = n } }
func silenced(w *world)                    { w.planned = true }
func retrying(w *world)                    { w.retries = true }
func twoAtOneSite(w *world)                { w.sites["nyc"] = "fra" }

func TestOneInFiveIsFlaky(t *testing.T) {
	t.Parallel()
	const stories = 100
	for _, interval := range []time.Duration{3 * time.Second, time.Minute, time.Hour} {
		for _, wait := range []time.Duration{0, 2 * time.Minute} {
			warned := 0
			for seed := range uint64(stories) {
				if len(newWorld(every(interval), waiting(wait)).pass(40*interval, oneIn(5, seed, nodes...))) > 0 {
					warned++
				}
			}
			t.Logf("interval %v, for %v: %d of %d stories have the warning", interval, wait, warned, stories)
			if warned*20 < stories*19 {
				t.Error("want 19 of 20")
			}
		}
	}
}

func TestQuietForAMonth(t *testing.T) {
	t.Parallel()
	for seed := range uint64(2) {
		for name, fails := range map[string]service{"one in a thousand": oneIn(1000, seed, nodes...), "one node only": oneIn(5, seed, "fra")} {
			if got := newWorld(waiting(time.Minute)).pass(31*24*time.Hour, fails); len(got) > 0 {
				t.Errorf("%s, seed %d: %+v", name, seed, got[0])
			}
		}
	}
}

func TestWhatIsFlaky(t *testing.T) {
	t.Parallel()
	const s, m = time.Second, time.Minute
	linesBreakInTurn := func(node string, at time.Duration) bool { return at%(20*m) < 18*m && node == nodes[at/(20*m)%3] }
	stray, later := blips(1, 0), blips(6, 20*s)
	afterAStray := func(node string, at time.Duration) bool { return stray(node, at) || at > 50*m && later(node, at) }
	early, late := blips(3, 20*s), blips(3, 20*s)
	aroundAnOutage := func(node string, at time.Duration) bool {
		return early(node, at) || at > 2*m && at < 50*m || at > 52*m && late(node, at)
	}
	elsewhere := deadBackend()
	downForFra := func(node string, at time.Duration) bool { return node == "fra" || elsewhere(node, at) }
	for name, c := range map[string]struct {
		world *world
		fails service
		flaky bool
	}{
		"six rounds":                          {newWorld(), blips(6, 20*s), true},
		"five rounds":                         {newWorld(), blips(5, 20*s), false},
		"too small a share":                   {newWorld(), blips(99, 10*m+20*s), false},
		"a stray failure doesn't dilute them": {newWorld(), afterAStray, true},
		"nor does a long outage":              {newWorld(), aroundAnOutage, true},
		"a rolling deploy":                    {newWorld(every(3 * s)), blips(50, s), false},
		"one restart":                         {newWorld(every(3*s), waiting(5*m)), crashes(4*m, 9*time.Hour), false},
		"a lasting failure counts once":       {newWorld(), linesBreakInTurn, false},
		"two sites":                           {newWorld(), oneIn(5, 1, "fra", "nyc"), true},
		"two nodes of one site":               {newWorld(twoAtOneSite), oneIn(5, 1, "fra", "nyc"), false},
		"two sites, and three must agree":     {newWorld(agreeing(3)), oneIn(5, 1, "fra", "nyc"), false},
		"short outages":                       {newWorld(waiting(2 * m)), crashes(40*s, 3*m), true},
		"short outages, often checked":        {newWorld(waiting(2*m), every(6*s)), crashes(40*s, 3*m), true},
		"short outages, and one decides":      {newWorld(waiting(2*m), agreeing(1)), crashes(20*s, 4*m), true},
		"short outages that add up":           {newWorld(waiting(2 * m)), crashes(40*s, 2*m), false},
		"short outages, too far apart":        {newWorld(waiting(5 * m)), crashes(4*m, 13*m), false},
		"outages without for":                 {newWorld(), crashes(40*s, 3*m), false},
		"outages, because one decides":        {newWorld(agreeing(1)), oneIn(5, 1, nodes...), false},
		"six retries":                         {newWorld(retrying), blips(6, 20*s), true},
		"five retries":                        {newWorld(retrying), blips(5, 20*s), false},
		"too small a share of retries":        {newWorld(retrying), blips(99, 10*m+20*s), false},
		"retries on one node":                 {newWorld(retrying), oneIn(5, 1, "fra"), false},
		"retries in a rolling deploy":         {newWorld(retrying, every(3*s)), blips(50, s), false},
		"retries during an outage":            {newWorld(retrying, agreeing(1)), downForFra, false},
		"silenced retries":                    {newWorld(retrying, silenced), deadBackend(), false},
		"silenced rounds":                     {newWorld(silenced), deadBackend(), false},
		"silenced outages":                    {newWorld(silenced, waiting(2*m)), crashes(40*s, 3*m), false},
	} {
		if got := c.world.pass(2*time.Hour, c.fails); (len(got) > 0) != c.flaky {
			t.Errorf("%s: want a warning: %v, got %+v", name, c.flaky, got)
		}
	}
}

// The warning is news once, also beside a certificate's warning. Its numbers stay fresh, and it ends.
func TestLifeOfAFlakyCheck(t *testing.T) {
	t.Parallel()
	w := newWorld(func(w *world) { w.up = events.Warning })
	w.pass(time.Hour, healthy)
	if len(w.books[0].tallies) > 0 {
		t.Error("it counts the runs of a check that has never failed")
	}
	w.pass(90*time.Minute, deadBackend())
	w.pass(92*time.Minute, healthy)
	if len(w.books[0].tallies) > 0 || w.books[0].Flaky(https) != "" {
		t.Error("it doesn't forget the failures")
	}
	w.pass(10*time.Minute, deadBackend())
	w.apply(round.CatalogChanged{}, healthy)
	var got []string
	all := w.pass(time.Minute, healthy)
	for _, f := range all {
		if err := f.Validate(); err != nil || !f.Noted.Equal(all[0].Noted) || !f.Since.Equal(noon.Add(time.Hour)) {
			t.Errorf("%v: %+v", err, f)
		}
		if !f.Ended.IsZero() {
			f.Output = "ended"
		}
		got = append(got, f.Output)
	}
	const first = "failed 6 of its last 18 runs; last: status 500"
	if want := []string{first, "failed 181 of its last 543 runs; last: status 500", "ended", first, "ended"}; !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
	if partial := w.stored[events.FindingPartial]; len(partial) > 0 {
		t.Errorf("one node is blamed: %+v", partial)
	}
	if len(w.books[0].tallies) > 0 {
		t.Error("it remembers a removed check")
	}
}

// All runs are up, so the warning must say what has failed.
func TestWarningAboutRetries(t *testing.T) {
	t.Parallel()
	got := newWorld(retrying).pass(time.Hour, blips(6, 40*time.Second))
	const want = "failed 6 of its last 11 runs (a retry worked in 6); last: status 500"
	if len(got) != 1 || got[0].Output != want || got[0].Validate() != nil {
		t.Errorf("got %+v, want %q", got, want)
	}
}

func hasEnded(f events.Finding) bool { return !f.Ended.IsZero() }

// A restarted arbiter needs hours to count six failures. It leaves the warning alone meanwhile, and still ends it at last.
func TestFlakyAfterARestart(t *testing.T) {
	t.Parallel()
	w := newWorld(every(time.Hour))
	record := w.pass(2*time.Hour, deadBackend())[0]
	w.books[0] = New("restarted")
	w.books[0].Know(record, 1)
	if got := w.pass(39*time.Hour, healthy); slices.ContainsFunc(got, hasEnded) {
		t.Errorf("it has ended too soon: %+v", got)
	}
	if got := w.pass(3*time.Hour, healthy); !slices.ContainsFunc(got, hasEnded) {
		t.Error("it doesn't end")
	}
}

// One arbiter has missed the failures, and ends the warning. The other one brings it back only for a new failure, and then it stays.
func TestArbitersCountDifferently(t *testing.T) {
	t.Parallel()
	w := newWorld(func(w *world) { w.books = append(w.books, New("nyc")) })
	w.pass(2*time.Hour, healthy)
	w.pass(10*time.Minute, deadBackend())
	clear(w.books[1].tallies)
	if got := w.pass(35*time.Minute, healthy); len(got) != 2 || !hasEnded(got[1]) {
		t.Fatalf("%d writes, want the beginning and the end", len(got))
	}
	if got := w.pass(10*time.Minute, deadBackend()); len(got) != 3 || hasEnded(got[2]) {
		t.Errorf("%d writes, want one more", len(got))
	}
}

// An arbiter that hears only its own node ends nothing.
func TestFlakyWhileCutOff(t *testing.T) {
	t.Parallel()
	w := newWorld()
	w.pass(10*time.Minute, deadBackend())
	for range 180 {
		w.now = w.now.Add(time.Minute)
		w.run("fra", "", healthy)
		w.look(w.books[0])
	}
	if w.books[0].Flaky(https) == "" {
		t.Error("the warning has ended")
	}
}

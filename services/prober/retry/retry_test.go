package retry

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var start = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

func shop(timeout time.Duration, retries *int) events.Run {
	return events.Run{Host: "shop", Test: "http", Plugin: "http", Timeout: events.Millis(timeout), Retries: retries}
}

// play returns the tries with a blank after each run. A try works (o), fails (x), times out (T), gets no packet (S), fails in a storm (M)
// or can't be judged (?). A "<" follows if the try before it counts.
func play(h *History, check events.Run, advice Advice, tries string) string {
	var out strings.Builder
	now := start
	run := Job(check, now, time.Minute)
	for _, c := range strings.NewReplacer(" ", "", "<", "").Replace(tries) {
		t := Try{Vote: map[rune]events.Vote{'o': events.Up, 'x': events.Down, 'T': events.Down, 'S': events.Down, 'M': events.Down, '?': events.None}[c], Advice: advice}
		t.Silent = c == 'S'
		t.Storm = c == 'M'
		if c == 'T' {
			t.Elapsed = check.Timeout.Duration() * 9 / 10
		}
		now = now.Add(t.Elapsed)
		verdict := h.Tried(&run, t, now)
		out.WriteString(string(c) + map[Verdict]string{Counts: " ", PreviousCounts: "< "}[verdict])
		if verdict != Again {
			run = Job(check, now, time.Minute)
		}
	}
	return strings.TrimSpace(out.String())
}

func TestRuns(t *testing.T) {
	for name, c := range map[string]struct {
		advice  Advice
		retries *int
		runs    string
	}{
		"one lost request is up":                  {Harmless, nil, "o xo o"},
		"a service that stays down gets one try":  {Harmless, nil, "xxx x x x x x x x x x"},
		"a recovery begins the count anew":        {Harmless, nil, "xxx o xxo"},
		"every second request fails":              {Harmless, nil, "xo xo x o x o x o"},
		"every third request fails":               {Harmless, nil, "xo o xo o x o o x o"},
		"every fourth request fails":              {Harmless, nil, "xo o o xo o o xo o o xo"},
		"the eighth try still counts":             {Harmless, nil, "xo xo o o o x o"},
		"the ninth doesn't":                       {Harmless, nil, "xo xo o o o o xo"},
		"a second restart is quiet, too":          {Harmless, nil, "xxo xxo"},
		"two of three requests fail":              {Harmless, nil, "xxo xxo x x o"},
		"a restart that lasts is down":            {Harmless, nil, "xxo xxx x o xxo"},
		"a short hang uses no retries up":         {Harmless, nil, "TT o xxo xxo"},
		"nor does one after a lost request":       {Harmless, nil, "xo TT o xxo"},
		"nor one whose retry is cut short":        {Harmless, nil, "T?< o T?< o xxo"},
		"a timeout is repeated once":              {Harmless, nil, "TT T T o To"},
		"and so is a ping without a reply":        {Harmless, nil, "SS S o So"},
		"a storm has none, and uses none up":      {Harmless, nil, "M x o xxo"},
		"an abstention hides no failure":          {Harmless, nil, "? x?< x ? x o"},
		"a plugin of one's own has none":          {IfAsked, nil, "x o x x"},
		"unless its check asks":                   {IfAsked, new(1), "xx x o xo o o x o"},
		"none can be asked for":                   {Harmless, new(0), "x o x x"},
		"the most":                                {Harmless, new(events.MaxRetries), "xxxxxx x o xxxxxo"},
		"a refused login has none, even if asked": {Never, new(2), "x o x x"},
	} {
		if got := play(&History{}, shop(2*time.Second, c.retries), c.advice, c.runs); got != c.runs {
			t.Errorf("%s: %q, want %q", name, got, c.runs)
		}
	}
}

func TestHeartbeatCheckHasNoRetries(t *testing.T) {
	check := shop(time.Second, new(2))
	check.Plugin = events.BeatPlugin
	if got := play(&History{}, check, IfAsked, "xo"); got != "x o" {
		t.Errorf("the runs are %q", got)
	}
}

func TestEditBeginsTheCountAnew(t *testing.T) {
	for name, edit := range map[string]func(*events.Run){
		"plugin":  func(r *events.Run) { r.Plugin = "https" },
		"args":    func(r *events.Run) { r.Args = []string{"-p", "81"} },
		"timeout": func(r *events.Run) { r.Timeout *= 2 },
		"retries": func(r *events.Run) { r.Retries = new(1) },
	} {
		var h History
		check := shop(time.Second, nil)
		play(&h, check, Harmless, "xxx")
		edit(&check)
		if got := play(&h, check, Harmless, "xo"); got != "xo" {
			t.Errorf("after an edit of %s, the runs are %q", name, got)
		}
	}
}

func TestTimeForRetries(t *testing.T) {
	const s = time.Second
	for name, c := range map[string]struct {
		run                     Run
		failed, pause, deadline time.Duration
		want                    Verdict
	}{
		"a job has ten seconds":              {Job(shop(48*s, nil), start, time.Minute), 47 * s, 0, 57 * s, Again},
		"until the next one is due":          {Job(shop(2*s, nil), start, 4*s), s, s / 3, 4 * s, Again},
		"it pauses a quarter of the timeout": {Job(shop(4*s, nil), start, time.Minute), 0, s, 10 * s, Again},
		"and 2.5 s at most":                  {Job(shop(48*s, nil), start, time.Minute), 0, 5 * s / 2, 10 * s, Again},
		"which may leave no time":            {Job(shop(10*s, nil), start, 5*s), 9 * s, 0, 5 * s, Counts},
		"a confirmation has one timeout":     {Confirmation(shop(4*s, nil), start), s, s / 5, 4 * s, Again},
		"and ten seconds at most":            {Confirmation(shop(48*s, nil), start), 7 * s, s / 2, 10 * s, Again},
		"which a hanging host uses up":       {Confirmation(shop(10*s, nil), start), 10 * s, 0, 10 * s, Counts},
		"unless the plugin leaves some":      {Confirmation(shop(10*s, nil), start), 10*s - s/2, 0, 10 * s, Again},
	} {
		got := new(History).Tried(&c.run, Try{Vote: events.Down, Elapsed: c.failed, Advice: Harmless}, start.Add(c.failed))
		if deadline := c.run.Deadline().Sub(start); got != c.want || c.run.Pause() != c.pause || deadline != c.deadline {
			t.Errorf("%s: verdict %d, with a pause of %v and a deadline after %v", name, got, c.run.Pause(), deadline)
		}
	}
}

// A job's pauses shrink, so that its last retry ends before the deadline.
func TestAllRetriesFit(t *testing.T) {
	for retries := 1; retries <= events.MaxRetries; retries++ {
		for _, interval := range []time.Duration{10 * time.Second, time.Minute} {
			for _, elapsed := range []time.Duration{0, 100 * time.Millisecond, 1500 * time.Millisecond} {
				var h History
				run := Job(shop(10*time.Second, &retries), start, interval)
				now := start.Add(elapsed)
				for h.Tried(&run, Try{Vote: events.Down, Elapsed: elapsed}, now) == Again {
					now = now.Add(run.Pause() + elapsed)
				}
				if run.Failed() != retries+1 || !now.Before(run.Deadline()) {
					t.Errorf("%d retries of %v, every %v: %d tries have ended after %v", retries, elapsed, interval, run.Failed(), now.Sub(start))
				}
			}
		}
	}
}

func TestHealthyAndRemovedChecksAreForgotten(t *testing.T) {
	var h History
	check := shop(time.Second, nil)
	play(&h, check, Harmless, "xoooooooo")
	if len(h.checks) > 0 {
		t.Error("a healthy check is remembered")
	}
	play(&h, check, Harmless, "xxx")
	check.Host = "other"
	for i, after := range []time.Duration{keep, keep + time.Hour} {
		h.failed(check, Default, start.Add(after))
		if len(h.checks) != 2-i {
			t.Errorf("after %v, %d checks are remembered", after, len(h.checks))
		}
	}
}

func TestThreeQuartersOfTheTimeoutAreAHang(t *testing.T) {
	for elapsed, want := range map[time.Duration]bool{3*time.Second - 1: false, 3 * time.Second: true} {
		run := Job(shop(4*time.Second, nil), start, time.Minute)
		new(History).Tried(&run, Try{Vote: events.Down, Elapsed: elapsed}, start.Add(elapsed))
		if run.Hung() != want {
			t.Errorf("after %v, hung is %v", elapsed, !want)
		}
	}
}

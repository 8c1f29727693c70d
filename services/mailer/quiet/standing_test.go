package quiet

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// flap makes www/ssh fail for a minute, so many times, and returns the outages.
func (w *world) flap(times int) (ids []string) {
	for range times {
		w.down("www/ssh")
		ids = append(ids, w.opened[check("www/ssh")].Outage)
		w.wait(minute)
		w.up("www/ssh")
		w.wait(minute)
	}
	return ids
}

// TestStanding: what covers an open outage, from when on delays count, and what the latest word is. A restart changes none of it.
func TestStanding(t *testing.T) {
	t.Parallel()
	type standing struct {
		wakes, first, suppressed, acknowledged bool
		from, until                            time.Duration // after noon
		word                                   events.RemarkKind
	}
	silenced := func(w *world) { w.silence("www", time.Hour); w.down("www/ssh") }
	behind := func(w *world) { w.down("gw/ping", "www/ssh"); w.wait(10 * minute); w.up("gw/ping") }
	for name, c := range map[string]struct {
		play func(*world)
		want standing
	}{
		"plain":           {func(w *world) { w.down("www/ssh") }, standing{wakes: true}},
		"acknowledged":    {func(w *world) { w.down("www/ssh"); w.acknowledge("www/ssh") }, standing{acknowledged: true}},
		"that is undone":  {func(w *world) { w.down("www/ssh"); w.acknowledge("www/ssh"); w.unacknowledge("www/ssh") }, standing{wakes: true}},
		"reminded":        {func(w *world) { w.down("www/ssh"); w.wait(5 * time.Hour) }, standing{wakes: true, word: events.Reminded}},
		"in a silence":    {silenced, standing{until: time.Hour}},
		"after a silence": {func(w *world) { silenced(w); w.wait(2 * time.Hour) }, standing{wakes: true, from: time.Hour, word: events.Reminded, first: true}},
		"a later silence doesn't restart the delays": {
			func(w *world) { silenced(w); w.wait(2 * time.Hour); w.silence("www", minute); w.wait(time.Hour) },
			standing{wakes: true, from: time.Hour, word: events.Reminded, first: true},
		},
		"a silence that was removed": {
			func(w *world) {
				s := w.silence("www", time.Hour)
				w.down("www/ssh")
				s.Until = noon.Add(minute)
				w.set(s)
				w.wait(2 * minute)
			},
			standing{wakes: true, from: minute, word: events.Reminded, first: true},
		},
		"silenced, but somebody got it": {
			func(w *world) {
				silenced(w)
				w.notified(check("www/ssh"), w.opened[check("www/ssh")].Outage)
				w.wait(2 * time.Hour)
			},
			standing{wakes: true, from: time.Hour, suppressed: true},
		},
		"the parent's next outage doesn't move the delays": {
			func(w *world) {
				behind(w)
				w.wait(2 * minute)
				w.down("gw/ping")
				w.wait(minute)
				w.up("gw/ping")
				w.wait(2 * minute)
			},
			standing{wakes: true, from: 10 * minute, word: events.Reminded, first: true},
		},
		"the parent has just recovered": {behind, standing{from: 10 * minute, until: 11*minute + 10*time.Second}},
		"and it was checked since":      {func(w *world) { behind(w); w.wait(2 * minute) }, standing{wakes: true, from: 10 * minute, word: events.Reminded, first: true}},
		"flapping":                      {func(w *world) { w.flap(4); w.down("www/ssh") }, standing{wakes: true, from: 8 * minute, until: 13 * minute, word: events.Flapping}},
		"flapping takes over from a silence": {
			func(w *world) { w.flap(4); w.silence("www", 3*minute); w.down("www/ssh"); w.wait(4 * minute) },
			standing{wakes: true, from: 11 * minute, until: 13 * minute, word: events.Flapping},
		},
		"or from one that was removed": {
			func(w *world) {
				w.flap(4)
				s := w.silence("www", 3*minute)
				w.down("www/ssh")
				s.Until = w.now.Add(minute)
				w.set(s)
				w.wait(4 * minute)
			},
			standing{wakes: true, from: 9 * minute, until: 13 * minute, word: events.Flapping},
		},
	} {
		w := newWorld(t, reachedBy(checks("gw/ping", "www/ssh"), "www", "gw"), 2)
		c.play(w)
		w.restart(1)
		for _, b := range w.books {
			st := b.Standing(check("www/ssh"), w.opened[check("www/ssh")].Outage, w.now)
			got := standing{st.Wakes, st.First, st.Suppressed, st.Acknowledged != nil, st.From.Sub(noon), moment.Later(st.Until, noon).Sub(noon), ""}
			if st.Word != nil {
				got.word = st.Word.Kind
			}
			if got != c.want || st.Flapping != (got.word == events.Flapping) {
				t.Errorf("%s, %s: %+v, flapping %t; want %+v", name, b.by, got, st.Flapping, c.want)
			}
		}
	}
}

// A mailer that hasn't read a silence yet must not take it for removed. An earlier silence that is over proves nothing.
func TestFlappingTakesOverNoUnknownSilence(t *testing.T) {
	t.Parallel()
	w := newWorld(t, checks("www/ssh"), 1)
	w.flap(4)
	w.silence("www", minute)
	w.wait(2 * minute)
	s := w.silence("www", time.Hour)
	w.down("www/ssh")
	b := w.books[0]
	delete(b.silences, s.ID)
	if d, _ := b.Due(check("www/ssh"), w.now.Add(time.Second)); d.Remark != nil {
		t.Errorf("it stores %+v", *d.Remark)
	}
}

// Behind a flapping parent, delays count from the end of its cover, whether the parent is up or down at the moment.
func TestDelaysBehindAFlappingParent(t *testing.T) {
	t.Parallel()
	w := newWorld(t, reachedBy(checks("gw/ping", "www/ssh"), "www", "gw"), 1)
	w.down("gw/ping", "www/ssh")
	o := w.opened[check("www/ssh")]
	for range 14 {
		w.wait(minute)
		w.up("gw/ping")
		w.wait(minute)
		w.down("gw/ping")
	}
	b := w.books[0]
	want := noon.Add(SteadyAfter)
	w.now = want.Add(minute) // Nobody is due yet, so no reminder is stored.
	if from := b.Standing(o.Check, o.Outage, w.now).From; !from.Equal(want) {
		t.Errorf("while the parent is down, they count from %v", from)
	}
	w.up("gw/ping")
	if from := b.Standing(o.Check, o.Outage, w.now).From; !from.Equal(want) {
		t.Errorf("after its next recovery, they count from %v", from)
	}
	w.down("gw/ping")
	w.wait(10 * minute)
	if from := b.Standing(o.Check, o.Outage, w.now).From; !from.Equal(want) {
		t.Errorf("after it has stayed down, they count from %v", from)
	}
}

// A host behind a flapping parent gets a second one, which has never been down. Delays count from the end of the cover.
func TestDelaysIfAParentIsAdded(t *testing.T) {
	t.Parallel()
	w := newWorld(t, reachedBy(checks("gw/ping", "www/ssh"), "www", "gw"), 1)
	w.down("gw/ping", "www/ssh")
	o := w.opened[check("www/ssh")]
	for range 16 {
		w.wait(minute)
		w.up("gw/ping")
		w.wait(minute)
		w.down("gw/ping")
	}
	w.conf = reachedBy(checks("gw/ping", "lte/ping", "www/ssh"), "www", "gw", "lte")
	w.configure(all)
	want := noon.Add(SteadyAfter)
	if from := w.books[0].Standing(o.Check, o.Outage, w.now).From; !from.Equal(want) {
		t.Errorf("they count from %v, want %v", from, want)
	}
}

// A parent that begins to flap after a long outage doesn't bring the escalations behind it forward.
func TestDelaysIfAParentFlapsLater(t *testing.T) {
	t.Parallel()
	w := newWorld(t, reachedBy(checks("gw/ping", "www/ssh"), "www", "gw"), 1)
	w.down("gw/ping", "www/ssh")
	o := w.opened[check("www/ssh")]
	w.wait(180 * minute)
	w.up("gw/ping")
	back := w.now
	w.wait(5 * minute)
	b := w.books[0]
	for range 7 {
		w.down("gw/ping")
		w.wait(minute)
		w.up("gw/ping")
		w.wait(minute)
	}
	if !b.HasFlapped(check("gw/ping")) {
		t.Fatal("the parent isn't flapping")
	}
	if from := b.Standing(o.Check, o.Outage, w.now).From; from.Before(back) {
		t.Errorf("they count from %v, but the parent was down until %v", from, back)
	}
}

// TestEpisode: all outages from the notification that a check flaps until it is steady are one episode, also beyond a reminder.
func TestEpisode(t *testing.T) {
	t.Parallel()
	w := newWorld(t, checks("www/ssh"), 1)
	b, c := w.books[0], check("www/ssh")
	first := w.flap(130)
	w.wait(2 * time.Hour)
	second := w.flap(5)
	w.down("www/ssh")
	w.wait(time.Hour)
	for _, id := range []string{first[2], second[0], "unknown"} {
		if e, ok := b.Episode(c, id); ok {
			t.Errorf("%s belongs to %+v", id, e)
		}
	}
	if e, _ := b.Episode(c, first[50]); !slices.Equal(e.Flapped, []string{first[3], first[123]}) || e.Steady == nil || e.Latest != first[129] || e.Last != "" {
		t.Errorf("the episode that ended up: %+v", e)
	}
	if e, _ := b.Episode(c, second[4]); !slices.Equal(e.Flapped, second[3:4]) || e.Steady != nil || e.Last != w.opened[c].Outage {
		t.Errorf("the episode that ends with an outage that lasts: %+v", e)
	}
}

// TestForget: the beginning of an episode is kept as long as it lasts, and nothing is a day after its end.
func TestForget(t *testing.T) {
	t.Parallel()
	w := newWorld(t, checks("www/ssh"), 1)
	b, c := w.books[0], check("www/ssh")
	w.silence("db", minute)
	began := w.flap(4)[3]
	w.down("www/ssh")
	last := w.opened[c].Outage
	w.wait(3 * KeepFor)
	b.Forget(c, w.now)
	if e, _ := b.Episode(c, last); !slices.Equal(e.Flapped, []string{began}) || len(b.checks[c]) != 2 {
		t.Errorf("%d outages, and the episode %+v", len(b.checks[c]), e)
	}
	w.up("www/ssh")
	w.wait(KeepFor + minute)
	b.Forget(c, w.now)
	if b.ForgetSilences(w.now); b.Knows(c) || len(b.hosts)+len(b.silences) > 0 {
		t.Errorf("left: %v, %v, %v", b.checks, b.hosts, b.silences)
	}
}

// An outage from before a check was added may be over, so it wakes nobody until the check has run. A later one is beyond doubt.
func TestNewOutageOfANewCheckWakesAtOnce(t *testing.T) {
	t.Parallel()
	w := newWorld(t, checks("db/ssh"), 1)
	w.conf = checks("db/ssh", "www/ssh")
	w.configure(all)
	w.down("www/ssh")
	o := w.opened[check("www/ssh")]
	if st := w.books[0].Standing(o.Check, o.Outage, w.now); !st.Wakes {
		t.Errorf("its standing is %+v", st)
	}
}

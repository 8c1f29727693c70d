package oncall

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// After an edit it isn't sure who was due. An edit that comes over a day after a step drops the step.
func TestEditsAfterAStep(t *testing.T) {
	t.Parallel()
	began := at(t, "2026-11-10 03:00")
	before, soon, muchLater := began.Add(-time.Hour), began.Add(old), began.Add(old+time.Second)
	for name, x := range map[string]struct {
		recipient, rota, list time.Time // when each was edited
		kept, sure            bool
	}{
		"nothing is edited":         {before, before, before, true, true},
		"the recipient, soon":       {soon, before, before, true, false},
		"the rota, soon":            {before, soon, before, true, false},
		"the recipient, much later": {muchLater, before, before, false, false},
		"the rota, much later":      {before, muchLater, before, false, false},
		"the check, much later":     {before, before, muchLater, false, false},
	} {
		c := events.Catalog{Rotas: map[string]events.Rota{"ops": {Turns: []events.Turn{weekly("a@x")}, Edited: x.rota}}}
		steps := Later(c, []events.Recipient{{Address: "rota/ops", Edited: x.recipient}, {Address: "untimed@x"}}, x.list, began)
		if x.kept != (len(steps) == 1) || len(steps) > 1 {
			t.Errorf("%s: the steps are %s", name, timetable(steps, began))
		} else if x.kept && steps[0].Sure(c) != x.sure {
			t.Errorf("%s: sure is %t", name, !x.sure)
		}
	}
}

// A step that is ten minutes late or more keeps to its recipient's hours, and to the turns of its rota.
func TestAStepThatIsLate(t *testing.T) {
	t.Parallel()
	began := at(t, "2026-11-10 17:55") // a is on call in ops
	c := catalog(map[string]events.Rota{
		"ops":  {Turns: []events.Turn{weekly("b@x", "a@x")}},
		"solo": {Turns: []events.Turn{{Window: once(t, "2026-11-01 08:00", "2026-11-02 08:00")[0], People: []string{"b@x"}}, weekly("a@x")}},
	})
	boss, desk := events.Recipient{Address: "boss@x", After: minutes(15)}, events.Recipient{Address: "desk@x", When: []events.Window{office()}}
	temp := func(until string) events.Recipient {
		return events.Recipient{Address: "temp@x", When: once(t, "2026-11-01 08:00", until)}
	}
	for name, x := range map[string]struct {
		recipient events.Recipient
		now       int    // minutes, as all times here
		notified  string // an address and when
		want      string
		next      int // 0: never
	}{
		"a delay isn't over":          {recipient: boss, now: 14, next: 15},
		"a delay has no grace":        {recipient: boss, now: 15, want: "boss@x"},
		"a delay doesn't count twice": {recipient: boss, now: 60, want: "boss@x"},
		"just after the hours":        {recipient: desk, now: 9, want: "desk@x"},
		"too long after them":         {recipient: desk, now: 10, next: 845},
		"the hours have ended since":  {recipient: temp("2026-11-10 18:00"), now: 60},
		"they were over already":      {recipient: temp("2026-11-02 18:00"), now: 60, want: "temp@x"},
		"her turn goes on":            {recipient: events.Recipient{Address: "rota/ops"}, now: 60, notified: "b@x 1", want: "a@x"},
		"her turn never ends":         {recipient: events.Recipient{Address: "rota/solo"}, now: 60, notified: "b@x 1", want: "a@x"},
	} {
		after := func(minute int) time.Time { return began.Add(minutes(minute).Duration()) }
		step := StepsFor(c, []events.Recipient{x.recipient}, began)[0]
		to, next := step.Missing(c, began, after(x.now), func(p string) time.Time {
			if address, minute := withMinute(x.notified); p == address {
				return after(minute)
			}
			return time.Time{}
		})
		var wantNext time.Time
		if x.next > 0 {
			wantNext = after(x.next)
		}
		if strings.Join(to, " ") != x.want || !next.Equal(wantNext) {
			t.Errorf("%s: %q, and again at %v; want %q and %v", name, to, next, x.want, wantNext)
		}
	}
}

// Ann was on call when the step was due, and cy's notification is from before that. So nobody has had this step, and bob gets it.
func TestAnEarlierNotificationDoesNotReplaceALateStep(t *testing.T) {
	t.Parallel()
	c, began := catalog(opsWith(weekly("ann@x", "bob@x", "cy@x"))), at(t, "2026-11-09 08:00")
	step := StepsFor(c, []events.Recipient{{Address: "rota/ops", After: minutes(5)}}, began)[0]
	notified := map[string]time.Time{"cy@x": began}
	to, _ := step.Missing(c, began, began.Add(2*time.Hour), func(p string) time.Time { return notified[p] })
	if strings.Join(to, " ") != "bob@x" {
		t.Errorf("%q are notified", to)
	}
}

func TestNextIsTheFirstMomentAtWhichSomebodyIsNotified(t *testing.T) {
	t.Parallel()
	type all = []events.Recipient
	began, now := at(t, "2026-11-10 03:00"), at(t, "2026-11-10 03:30")
	over := once(t, "2026-11-01 08:00", "2026-11-02 08:00")[0]
	desk, left := events.Recipient{When: []events.Window{office()}}, events.Recipient{When: []events.Window{over}}
	early := once(t, "2026-11-10 06:00", "2026-11-10 07:00")[0]
	for name, x := range map[string]struct {
		recipients all
		want       string // empty: never
	}{
		"a delay is over":        {all{{After: minutes(15)}}, "03:30"},
		"a delay goes on":        {all{{After: minutes(45)}}, "03:45"},
		"the earliest recipient": {all{desk, {After: minutes(45)}, {After: minutes(50)}, left}, "03:45"},
		"the earliest window":    {all{{When: []events.Window{office(), early, over}}}, "06:00"},
		"the hours are over":     {all{left}, ""},
	} {
		next, ok := Next(x.recipients, began, now)
		if ok != (x.want != "") || ok && !next.Equal(at(t, "2026-11-10 "+x.want)) {
			t.Errorf("%s: %v, %t; want %q", name, next, ok, x.want)
		}
	}
}

package phone

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// needOf returns a need that may ring twice. A call that it begins has the id new.
func needOf(outages ...Outage) Need {
	return Need{Outages: outages, NewID: "new", Limit: 10, Gather: 5 * time.Second, Tries: 2, Patience: DefaultPatience}
}

func (n Need) with(change func(*Need)) Need {
	change(&n)
	return n
}

func (o Outage) standing(s Standing) Outage {
	o.Standing = s
	return o
}

// hostsNamed returns the hosts that the voice of a call names.
func hostsNamed(c Call) string {
	var hosts []string
	for _, o := range c.Outages[:c.Named] {
		hosts = append(hosts, o.Check.Host)
	}
	return strings.Join(hosts, " ")
}

func TestWhichCallANeedGets(t *testing.T) {
	a, b, later := down("a", "ssh", 0), down("b", "ssh", 0), down("later", "ssh", 61*time.Second)
	answered, missed, ringing := placed("old", 0, "completed", a), placed("old", 0, "no-answer", a), placed("old", 0, "ringing", a)
	unconfirmed, test := placed("old", 0, "", a), placed("test", 0, "ringing")
	unconfirmed.SID, test.Test = "", true
	slow := unconfirmed
	slow.Begun = night.Add(-5 * time.Second)
	ofRound := ringing
	ofRound.Round = 1
	dueAgain := a
	dueAgain.Again = night.Add(storm)
	joined := func(n *Need) { n.Call = "old" }
	lastTry := func(n *Need) { n.Tries = 1 }
	limit := func(calls int) func(*Need) { return func(n *Need) { n.Limit = calls } }
	for name, c := range map[string]struct {
		calls []Call
		need  Need
		after time.Duration
		want  Action
		call  string // its id, and the hosts that it names
	}{
		"a new call names its need":          {nil, needOf(a, b), 0, Wait, "new: a b"},
		"a first try names what has ended":   {nil, needOf(a.standing(Ended)), 0, Wait, "new: a"},
		"what she has heard isn't repeated":  {[]Call{answered}, needOf(a, b), time.Minute, Later, "new: b"},
		"what she has missed is":             {[]Call{missed}, needOf(a, later), 2 * time.Minute, Wait, "new: a later"},
		"so is what she may yet miss":        {[]Call{ringing}, needOf(a), 30 * time.Second, Ask, "old: a"},
		"so is what she heard long ago":      {[]Call{answered}, needOf(a, b), longest, Wait, "new: a b"},
		"unless the need had joined it":      {[]Call{answered}, needOf(a, b).with(joined), longest, Later, "new: b"},
		"two calls have named it all":        {[]Call{answered, placed("rest", time.Minute, "completed", b)}, needOf(a, b), 2 * time.Minute, Done, "rest: b"},
		"a miss doesn't undo an answer":      {[]Call{answered, placed("rest", time.Minute, "busy", b)}, needOf(a), 2 * time.Minute, Done, "old: a"},
		"it came due again within the storm": {[]Call{answered}, needOf(dueAgain), 2 * time.Minute, Done, "old: a"},
		"a miss counts for the storm":        {[]Call{missed}, needOf(b).with(lastTry), longest - time.Second, Missed, "old: a"},
		"but not for ever":                   {[]Call{missed}, needOf(b).with(lastTry), longest, Wait, "new: b"},
		"she is still on the line":           {[]Call{placed("old", 0, "in-progress", a)}, needOf(a).with(func(n *Need) { n.Provable = true }), time.Minute, Ask, "old: a"},
		"a call is dialed only once":         {[]Call{slow}, needOf(a), time.Second, Wait, "old: a"},
		"the limit is reached":               {[]Call{answered}, needOf(later).with(limit(1)), 2 * time.Minute, Refuse, ": "},
		"Twilio's reply is overdue":          {[]Call{unconfirmed}, needOf(a), searchAfter, Search, "old: a"},
		"a call that never ends is over":     {[]Call{ringing}, needOf(later), longest, Wait, "new: later"},

		"a next try names only what still wakes": {[]Call{missed}, needOf(a, b.standing(Acknowledged)).Again(missed), time.Minute, Wait, "new: a"},
		"a next try finds half the limit used":   {[]Call{missed}, needOf(a).Again(missed).with(limit(3)), time.Minute, Missed, "old: a"},
		"so does a repeated round":               {[]Call{missed}, needOf(a).Repeats(1, night).with(limit(3)), time.Minute, Refuse, ": "},
		"a round shares the call of its storm":   {[]Call{ofRound}, needOf(b).Repeats(1, night.Add(storm)), storm, Ask, "old: a"},
		"a new outage may use the other half":    {[]Call{missed}, needOf(later).with(limit(3)), 2 * time.Minute, Wait, "new: later"},

		"a test rings after an answered call": {[]Call{answered}, needOf().with(func(n *Need) { n.Test = true }), time.Minute, Wait, "new: "},
		"an outage doesn't join a test":       {[]Call{{ID: "test", Test: true, Begun: night}}, needOf(a), 5 * time.Second, Wait, "new: a"},
		"a second test joins the first":       {[]Call{test}, needOf().with(func(n *Need) { n.Test = true }), time.Second, Ask, "test: "},
	} {
		_, got := Log{c.calls}.Next(c.need, night.Add(c.after))
		call := got.Call.ID + ": " + hostsNamed(got.Call)
		if got.Other {
			call = "waits for " + call
		}
		if got.Action != c.want || call != c.call {
			t.Errorf("%s: action %d for %q, want %d for %q", name, got.Action, call, c.want, c.call)
		}
	}
}

// The outage and its round are dated six hours ahead. The need still shares the call that is under way, and its owner keeps those times.
func TestANeedFromAFastClock(t *testing.T) {
	l, n := Log{[]Call{placed("old", 0, "ringing", down("a", "ssh", 0))}}, needOf(down("b", "ssh", 6*time.Hour))
	if _, step := l.Next(n, night.Add(time.Second)); step.Call.ID != "old" || step.Other || n.Outages[0].Since.IsZero() {
		t.Errorf("got %+v for %+v", step, n)
	}
	l.Calls[0].Round = 1
	if _, step := l.Next(n.Repeats(1, night.Add(6*time.Hour)), night.Add(time.Second)); step.Call.ID != "old" || step.Other {
		t.Errorf("a repeated round got %+v", step)
	}
}

// The next try has joined a call that was dialed without it. That call says nothing about its outage, even if that is acknowledged by now.
func TestACallDoesNotCountForWhatItHasNotNamed(t *testing.T) {
	a := down("a", "ssh", 0)
	l := Log{[]Call{placed("first", 0, "no-answer", a), placed("second", time.Minute, "in-progress", down("b", "ssh", 0))}}
	n := needOf(a.standing(Acknowledged)).Again(l.Calls[0])
	n.Call = "second"
	if _, step := l.Next(n, night.Add(70*time.Second)); step.Action != Ask || !step.Other {
		t.Errorf("got %+v", step)
	}
}

func TestACallHasNoMoreOutagesThanABundle(t *testing.T) {
	n := needOf()
	for i := range events.MaxBundled + 1 {
		n.Outages = append(n.Outages, down(fmt.Sprint(i), "ssh", 0))
	}
	if _, step := (Log{}).Next(n, night); len(step.Call.Outages) != events.MaxBundled {
		t.Errorf("it has %d", len(step.Call.Outages))
	}
}

// Two needs may join the same stored call. Only one of their logs wins the compare-and-swap, so they must share nothing.
func TestNextLeavesTheLogAlone(t *testing.T) {
	l := Log{[]Call{{ID: "old", Begun: night, Outages: make([]Outage, 0, 2)}}}
	_, first := l.Next(needOf(down("a", "ssh", 0)), night)
	l.Next(needOf(down("b", "ssh", 0)), night)
	if got := hostsNamed(first.Call); got != "a" {
		t.Errorf("the first need's call names %s", got)
	}
}

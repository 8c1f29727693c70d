package phone

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// placed returns a call that Twilio accepted some time after night, and whose voice names some outages.
func placed(id string, after time.Duration, s Status, named ...Outage) Call {
	at := night.Add(after)
	return Call{ID: id, Begun: at, Dialed: at, SID: "CA", Status: s, Newest: night, Outages: named, Named: len(named)}
}

func idsOf(calls []Call) string {
	var ids []string
	for _, c := range calls {
		ids = append(ids, c.ID)
	}
	return strings.Join(ids, " ")
}

func TestACallNamesOnlyOutagesThatItHas(t *testing.T) {
	for named, valid := range map[int]bool{-1: false, 0: true, 1: true, 2: false} {
		l := Log{[]Call{{Outages: []Outage{down("a", "ssh", 0)}, Named: named}}}
		if err := l.Validate(); (err == nil) != valid {
			t.Errorf("%d of 1: got %v", named, err)
		}
	}
}

// A call keeps its place in the log, and the time at which it was first known to be answered.
func TestLearn(t *testing.T) {
	l := Log{[]Call{placed("first", 0, "queued"), placed("second", time.Minute, "queued")}}
	for second, s := range []Status{"ringing", "in-progress", "completed", "failed"} {
		l = l.Learn("first", "CA", s, night.Add(time.Duration(second)*time.Second))
	}
	c := l.Calls[0]
	if c.ID != "first" || c.Status != "completed" || c.Answered.Sub(night) != time.Second || c.Ended.Sub(night) != 2*time.Second {
		t.Errorf("got %+v", l)
	}
}

// A node's own copy of a call replaces the stored one only if it knows more: that Twilio has accepted the call, or how it has ended.
func TestLearnIgnoresTheCallThatHasLost(t *testing.T) {
	l := Log{[]Call{placed("c", 0, "in-progress")}}.Learn("c", "CA2", "busy", night)
	if got := l.Calls[0]; got.Status != "in-progress" || got.SID == "CA2" {
		t.Errorf("the log has %s as %s", got.SID, got.Status)
	}
}

func TestMerge(t *testing.T) {
	unconfirmed := placed("c", 0, "")
	unconfirmed.SID = ""
	second := placed("c", time.Second, "busy")
	second.SID = "CA2"
	slower := placed("c", -time.Second, "busy") // Its node began first, or has a slow clock.
	slower.SID = "CA2"
	for name, c := range map[string]struct {
		stored []Call
		own    Call
		want   string
	}{
		"it isn't stored":            {nil, placed("c", 0, "ringing"), "[ringing]"},
		"it still gathers outages":   {nil, Call{ID: "c", Begun: night}, "[gathers]"},
		"another node has dialed it": {[]Call{unconfirmed}, Call{ID: "c", Begun: night}, "[dialed]"},
		"Twilio has accepted it":     {[]Call{unconfirmed}, placed("c", 0, "ringing"), "[ringing]"},
		"it has ended":               {[]Call{placed("c", 0, "ringing")}, placed("c", 0, "busy"), "[busy]"},
		"the own copy may be older":  {[]Call{placed("c", 0, "in-progress")}, placed("c", 0, "ringing"), "[in-progress]"},
		"it was dialed again":        {[]Call{placed("c", 0, "in-progress")}, second, "[in-progress]"},
		"the second one is stored":   {[]Call{second}, placed("c", 0, "in-progress"), "[in-progress]"},
		"the busy one began first":   {[]Call{placed("c", 0, "completed")}, slower, "[completed]"},
		"the other one still rings":  {[]Call{slower}, placed("c", 0, "ringing"), "[ringing]"},
		"an end is final":            {[]Call{placed("c", 0, "completed")}, placed("c", 0, Canceled), "[completed]"},
	} {
		var got []Status
		for _, call := range (Log{c.stored}).Merge(Log{[]Call{c.own}}).Calls {
			if call.Dialed.IsZero() {
				call.Status = "gathers"
			}
			got = append(got, cmp.Or(call.Status, "dialed"))
		}
		if fmt.Sprint(got) != c.want {
			t.Errorf("%s: got %v, want %s", name, got, c.want)
		}
	}
}

func TestTestsHaveALimitOfTheirOwn(t *testing.T) {
	l := Log{[]Call{placed("outage", 0, "completed")}}
	if outages, tests := l.FullUntil(1, false, night), l.FullUntil(1, true, night); !outages.Equal(night.Add(time.Hour)) || !tests.IsZero() {
		t.Errorf("outages have to wait until %v, and tests until %v", outages, tests)
	}
}

// If Twilio hasn't said when a call was answered, a reply counts from when the phone must have stopped ringing, and for a day.
func TestWhenAReplyIsAboutACall(t *testing.T) {
	l := Log{[]Call{placed("c", 0, "ringing", down("a", "ssh", 0))}}
	const rung = Ring + Dialing
	for after, want := range map[time.Duration]bool{rung - time.Second: false, rung: true, rung + RepliesFor: true, rung + RepliesFor + time.Second: false} {
		if heard := l.Heard(night.Add(after)) != nil; heard != want {
			t.Errorf("after %v: heard is %t", after, heard)
		}
	}
}

// A reply may be about a call that rang out, or one that was answered within a minute after it.
func TestInDoubt(t *testing.T) {
	ssh := down("a", "ssh", 0)
	answered := func(id string, after time.Duration) Call {
		c := placed(id, 0, "completed", ssh)
		c.Answered = night.Add(after)
		return c
	}
	test := placed("test", 0, "no-answer", ssh)
	test.Test = true
	l := Log{[]Call{
		placed("unanswered", 0, "no-answer", ssh), placed("declined", 0, "busy", ssh), placed("failed", 0, "failed", ssh), test,
		answered("before", -time.Second), answered("just-after", time.Minute), answered("later", time.Minute+time.Second),
	}}
	if got := idsOf(l.InDoubt(night)); got != "unanswered declined just-after" {
		t.Errorf("got %s", got)
	}
}

// The log forgets a call that nobody dials after half a minute, a missed call's outages soon, and the call itself after an hour.
func TestTheLogStaysSmall(t *testing.T) {
	ssh := down("a", "ssh", 0)
	gathering, missed := Call{ID: "c", Begun: night, Outages: []Outage{ssh}}, placed("c", 0, "no-answer", ssh)
	for name, c := range map[string]struct {
		call           Call
		age            time.Duration
		calls, outages int
	}{
		"it may still be dialed": {gathering, abandoned, 1, 1},
		"it is abandoned":        {gathering, abandoned + time.Second, 0, 0},
		"a need may look at it":  {missed, 2 * longest, 1, 1},
		"it only counts":         {missed, time.Hour, 1, 0},
		"it no longer counts":    {missed, time.Hour + time.Second, 0, 0},
	} {
		got := Log{[]Call{c.call}}.tidied(night.Add(c.age)).Calls
		if len(got) != c.calls || c.calls > 0 && len(got[0].Outages) != c.outages {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestABundleHasOnlyTheFirstOutages(t *testing.T) {
	c := placed("c", 0, "completed", down("a", "ssh", 0), down("b", "ssh", 0))
	if got := c.Bundle(1).Outages; !slices.Equal(got, []events.Bundled{{Outage: "assh", Check: c.Outages[0].Check}}) {
		t.Errorf("got %v", got)
	}
}

func TestAClockMayBeAMinuteFast(t *testing.T) {
	for ahead, counts := range map[time.Duration]bool{time.Minute: true, time.Minute + time.Second: false} {
		l := Log{[]Call{placed("c", ahead, "completed")}}
		if full := !l.FullUntil(1, false, night).IsZero(); full != counts {
			t.Errorf("%v ahead: full is %t", ahead, full)
		}
	}
}

// One node has dialed a call, while another one that couldn't store its own was still gathering outages.
func TestACallThatGathersIsNotDialedBesideOneThatRings(t *testing.T) {
	outages := []Outage{{ID: "a", Since: night}}
	ringing, gathering := placed("ringing", 0, "ringing"), Call{ID: "gathering", Begun: night.Add(time.Second)}
	ringing.Newest = night
	gathering.add(outages)
	merged := Log{[]Call{ringing}}.Merge(Log{[]Call{gathering}})
	_, step := merged.Next(Need{Outages: outages, Call: gathering.ID, Limit: 6, Gather: 5 * time.Second}, night.Add(10*time.Second))
	if step.Action != Ask || step.Call.ID != ringing.ID {
		t.Errorf("got %+v, want to ask about the call that rings", step)
	}
}

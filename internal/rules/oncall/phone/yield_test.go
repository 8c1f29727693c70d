package phone

import (
	"testing"
	"time"
)

func drillCall(s Status) Call {
	c := placed("drill", 0, s)
	c.Test = true
	c.Drill = "d"
	return c
}

func TestAnOutageHangsUpADrill(t *testing.T) {
	n, now := needOf(down("a", "ssh", 0)), night.Add(10*time.Second)
	for _, status := range []Status{"queued", "ringing", "in-progress"} {
		l, step := Log{[]Call{drillCall(status)}}.Next(n, now)
		if step.Action != HangUp || !step.Other || !l.Find("drill").Yielded {
			t.Fatalf("%s: got %+v", status, step)
		}
		l = l.Learn("drill", step.Call.SID, step.Call.HungUp(), now)
		if _, step = l.Next(n, now); step.Other || step.Call.ID != "new" {
			t.Errorf("%s: afterwards got %+v", status, step)
		}
	}
}

func TestWhatIsNotHungUp(t *testing.T) {
	unconfirmed := drillCall("")
	unconfirmed.SID = ""
	outage := needOf(down("later", "ssh", 2*storm))
	for name, c := range map[string]struct {
		call Call
		need Need
		want Action
	}{
		"the call of another outage":       {placed("old", 0, "ringing", down("a", "ssh", 0)), outage, Ask},
		"a drill, for a test":              {drillCall("ringing"), needOf().with(func(n *Need) { n.Test = true }), Ask},
		"a drill that Twilio hasn't named": {unconfirmed, outage, Search},
		"a drill that is over":             {drillCall("completed"), outage, Wait},
		"a drill, if no call would follow": {drillCall("ringing"), outage.Repeats(1, night).with(func(n *Need) { n.Limit = 1 }), Refuse},
	} {
		l, step := Log{[]Call{c.call}}.Next(c.need, night.Add(10*time.Second))
		if step.Action != c.want || l.Calls[0].Yielded {
			t.Errorf("%s: got %+v", name, step)
		}
	}
}

func TestADrillThatIsNotDialedWaitsForAnOutage(t *testing.T) {
	l := Log{[]Call{{ID: "drill", Test: true, Drill: "d", Begun: night}}}
	l, _ = l.Next(needOf(down("a", "ssh", 0)), night)
	own := Need{Test: true, Drill: "d", Call: "drill", NewID: "again", Limit: 10}
	if _, step := l.Next(own, night.Add(time.Second)); !step.Other || step.Call.ID != "new" {
		t.Errorf("got %+v", step)
	}
}

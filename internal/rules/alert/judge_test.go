package alert

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// The times of marks are seconds after an arbitrary moment.
var origin = time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)

func second(n int) time.Time { return origin.Add(time.Duration(n) * time.Second) }

func mark(a Action, at int) Mark {
	return Mark{Action: a, At: second(at), Node: "a", Format: exactFormat}
}

func fired(at int) Mark    { return mark(Fire, at) }
func resolved(at int) Mark { return mark(Resolve, at) }
func acked(at int) Mark    { return mark(Acknowledge, at) }
func expired(at int) Mark  { return mark(expire, at) }

func warned(at int) Mark {
	m := fired(at)
	m.Warning = true
	return m
}

func (m Mark) said(at int) Mark {
	m.Said = second(at)
	return m
}

func (m Mark) waitedSince(at int) Mark {
	m.Waited = second(at)
	return m
}

func (m Mark) onNode(name string) Mark {
	m.Node = name
	return m
}

func (m Mark) beforeUpgrade() Mark {
	m.Format = 0
	return m
}

// listOf returns marks such as "fire 0, warn 10, resolve 20".
func listOf(marks ...Mark) string {
	var all []string
	for _, m := range marks {
		action := m.Action
		if m.Warning {
			action = "warn"
		}
		all = append(all, fmt.Sprintf("%s %.0f", action, m.At.Sub(origin).Seconds()))
	}
	return strings.Join(all, ", ")
}

func TestWhichReportsCount(t *testing.T) {
	t.Parallel()
	for rule, c := range map[string]struct {
		marks []Mark
		want  string
	}{
		"an expiry ends the firing that it names":     {[]Mark{fired(0), expired(600).said(0)}, "fire 0, expire 600"},
		"an expiry ends no alert that was repeated":   {[]Mark{fired(0), fired(590), expired(600).said(0)}, "fire 0, fire 590"},
		"an expiry counts if no firing is known":      {[]Mark{resolved(10), expired(600).said(0)}, "resolve 10, expire 600"},
		"a person's close always counts":              {[]Mark{fired(0).said(900), mark(Close, 10)}, "fire 0, close 10"},
		"an acknowledgement changes no state":         {[]Mark{fired(0), acked(10)}, "fire 0"},
		"a resolve without a time ends any firing":    {[]Mark{fired(0).said(900), resolved(10)}, "fire 0, resolve 10"},
		"a resolve ends what began before it":         {[]Mark{fired(100).said(50), resolved(110).said(51)}, "fire 100, resolve 110"},
		"a resolve doesn't end what began at its end": {[]Mark{fired(100).said(50), resolved(110).said(50)}, "fire 100"},
		"the later start of a pair of senders counts": {[]Mark{fired(100).said(50), fired(101).said(60), resolved(110).said(55)}, "fire 100, fire 101"},
		"an earlier start changes nothing":            {[]Mark{fired(100).said(60), fired(101).said(50), resolved(110).said(55)}, "fire 100, fire 101"},
		"a new firing forgets the start of the last one": {
			[]Mark{fired(100).said(90), mark(Close, 105), fired(110).said(50), resolved(120).said(55)}, "fire 100, close 105, fire 110, resolve 120",
		},
		"a copy of a resolve doesn't end a firing without a time": {
			[]Mark{resolved(10).said(5), fired(20), resolved(30).said(5)}, "resolve 10, fire 20",
		},
		"a new resolve ends a firing without a time": {
			[]Mark{resolved(10).said(5), fired(20), resolved(30).said(6)}, "resolve 10, fire 20, resolve 30",
		},
		"a copy of a resolve ends a firing that began before it": {
			[]Mark{resolved(10).said(5), fired(300).said(0), resolved(310).said(5)}, "resolve 10, fire 300, resolve 310",
		},
		"a resolve without a time covers what began over a minute before": {[]Mark{resolved(100), fired(110).said(39)}, "resolve 100"},
		"it doesn't cover the last minute":                                {[]Mark{resolved(100), fired(110).said(40)}, "resolve 100, fire 110"},
		"it covers the firing that it has ended":                          {[]Mark{fired(90).said(90), resolved(100), fired(110).said(90)}, "fire 90, resolve 100"},

		"a firing is late for less than 4 minutes": {[]Mark{resolved(10).said(5), fired(249).said(0)}, "resolve 10"},
		"after 4 minutes the sender means it":      {[]Mark{resolved(10).said(5), fired(250).said(0)}, "resolve 10, fire 250"},
		"a late copy doesn't disturb a later firing": {
			[]Mark{resolved(10).said(5), warned(20).said(15), fired(30).said(0)}, "resolve 10, warn 20",
		},
		"a firing that has waited counts, and so does its repetition": {
			[]Mark{resolved(10).said(5), fired(80).said(0).waitedSince(20), fired(90).said(0)}, "resolve 10, fire 80, fire 90",
		},
		"a firing has waited in vain if its resolve came meanwhile": {
			[]Mark{resolved(10).said(5), resolved(30).said(5), fired(80).said(0).waitedSince(20)}, "resolve 10",
		},
		"the resolve of an earlier firing doesn't end the wait": {
			[]Mark{resolved(10).said(5), resolved(30).said(0), fired(80).said(0).waitedSince(20)}, "resolve 10, fire 80",
		},

		"a start within a minute of the last repetition is the same firing": {[]Mark{fired(0).said(0), fired(100).said(60)}, "fire 0, fire 100"},
		"a later start replaces the firing":                                 {[]Mark{fired(0).said(0), fired(100).said(61)}, "fire 0, close 100, fire 100"},

		"a repetition never lowers an outage": {[]Mark{fired(0), warned(10)}, "fire 0, fire 10"},
		"before the upgrade it does":          {[]Mark{fired(0), warned(10).beforeUpgrade()}, "fire 0, warn 10"},
		"a repetition raises a warning":       {[]Mark{warned(0), warned(5), fired(10)}, "warn 0, warn 5, fire 10"},

		"a resolve ends a firing from the future": {[]Mark{fired(0).said(9000), resolved(10).said(5)}, "fire 0, resolve 10"},
		"before the upgrade it doesn't":           {[]Mark{fired(0).said(9000), resolved(10).said(5).beforeUpgrade()}, "fire 0"},
		"nor does a resolve from the future":      {[]Mark{fired(0).said(9000), resolved(10).said(8000)}, "fire 0"},
		"nor does a resolve that was heard before": {
			[]Mark{resolved(10).said(5), fired(20).said(9000), resolved(30).said(5)}, "resolve 10, fire 20",
		},
		"copies of such a firing and its resolve end as the originals do": {
			[]Mark{fired(0).said(9000), resolved(10).said(5), fired(20).said(9000), resolved(30).said(5)}, "fire 0, resolve 10, fire 20, resolve 30",
		},
		"the copy of such a resolve ends no other firing": {
			[]Mark{fired(0).said(9000), resolved(10).said(5), fired(20).said(9001), resolved(30).said(5)}, "fire 0, resolve 10, fire 20",
		},
		"such a resolve counts once": {[]Mark{fired(0).said(9000), resolved(10).said(5), resolved(20).said(6)}, "fire 0, resolve 10"},
	} {
		if got := listOf(judge(c.marks).steps...); got != c.want {
			t.Errorf("%s: got %q, want %q", rule, got, c.want)
		}
	}
}

func TestAnAcknowledgementLastsAsLongAsItsFiring(t *testing.T) {
	t.Parallel()
	for rule, c := range map[string]struct {
		marks []Mark
		lasts bool
	}{
		"a repetition keeps it":       {[]Mark{fired(0), acked(1), fired(2)}, true},
		"a new firing drops it":       {[]Mark{fired(0), acked(1), resolved(2), fired(3)}, false},
		"a raised warning drops it":   {[]Mark{warned(0), acked(1), fired(2)}, false},
		"one from before is not kept": {[]Mark{acked(1), fired(2)}, false},
	} {
		if lasts := judge(c.marks).ack.Action != ""; lasts != c.lasts {
			t.Errorf("%s: it lasts: %t", rule, lasts)
		}
	}
}

func TestWhichLateFiringWaits(t *testing.T) {
	t.Parallel()
	end := resolved(10).said(5)
	for rule, c := range map[string]struct {
		marks []Mark
		want  Mark
	}{
		"a minute at the node of the resolve": {[]Mark{end, fired(20).said(0)}, fired(80).said(0).waitedSince(20)},
		"six minutes at another node":         {[]Mark{end, fired(20).said(0).onNode("b")}, fired(380).said(0).onNode("b").waitedSince(20)},
		"none before the upgrade":             {[]Mark{end, fired(20).said(0).beforeUpgrade()}, Mark{}},
		"none after a further resolve":        {[]Mark{end, fired(20).said(0), resolved(30).said(5)}, Mark{}},
		"none after a new firing":             {[]Mark{end, fired(20).said(0), fired(30).said(25)}, Mark{}},
		"the one that is due first, with the latest start and the worst severity": {
			[]Mark{end, warned(20).said(0), fired(30).said(1)}, fired(80).said(1).waitedSince(20),
		},
		"also if it came second": {[]Mark{end, fired(20).said(1).onNode("b"), warned(30).said(0)}, fired(90).said(1).waitedSince(30)},
		"a resolve from before the last beginning doesn't shorten the wait": {
			[]Mark{end, fired(20).said(15), resolved(30).said(25).onNode("b"), fired(40).said(0)}, fired(400).said(0).waitedSince(40),
		},
		"warnings stay warnings": {[]Mark{end, warned(20).said(0), warned(30).said(0)}, warned(80).said(0).waitedSince(20)},
	} {
		if got := judge(c.marks).waiting; got != c.want {
			t.Errorf("%s:\ngot  %+v\nwant %+v", rule, got, c.want)
		}
	}
}

// If the log contradicts the record, and no report explains that, the record corrects the log. A record that is older than the log doesn't.
func TestARecordCorrectsOnlyALogThatIsNotNewer(t *testing.T) {
	t.Parallel()
	j := judge([]Mark{fired(0)})
	for after, want := range map[time.Duration]bool{0: true, Tick/10 - 1: true, Tick / 10: false} {
		ended := origin.Add(after)
		m, ok := j.beginningAfter(ofOutage, ended, origin)
		if ok != want || ok && (!m.corrects || !m.At.Equal(ended.Add(1))) {
			t.Errorf("an end after %v: %+v, %t", after, m, ok)
		}
	}
	if m, ok := judge(nil).endAfter(ofOutage, origin, origin); ok {
		t.Errorf("an empty record ends an outage: %+v", m)
	}
}

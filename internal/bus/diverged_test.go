package bus

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// copyAt returns a copy with all messages up to last, which follows b.
func copyAt(last uint64, change ...func(*embed.Position)) embed.Position {
	p := embed.Position{First: 1, Last: last, Msgs: last, Bytes: 100 * last, Stored: int64(last), Leader: "b", Idle: true}
	for _, f := range change {
		f(&p)
	}
	return p
}

// holding returns the reports of a, b, c and so on, each with one copy.
func holding(all ...embed.Position) (reports []memberReport) {
	everybody := list("a", "b", "c")
	for i, p := range all {
		r := reportFrom(everybody[i], everybody)
		r.Positions = positions{"S": p}
		reports = append(reports, r)
	}
	return reports
}

func TestDivergence(t *testing.T) {
	t.Parallel()
	type looks = [][]memberReport
	size := func(p *embed.Position) { p.Bytes++ }
	stored := func(p *embed.Position) { p.Stored++ }
	busy := func(p *embed.Position) { p.Idle = false }
	lost := func(p *embed.Position) { p.Leader = "" }
	hole := func(p *embed.Position) { p.Msgs-- }
	aged := func(p *embed.Position) { p.First++; p.Msgs--; p.Bytes -= 100 }
	twice := func(r []memberReport) looks { return looks{r, r} }
	failing := holding(copyAt(3), copyAt(1), copyAt(3))
	failing[1].Disk = &events.Problem{Urgent: true}
	for name, c := range map[string]struct {
		looks looks
		want  bool // of a
	}{
		"the same":                      {twice(holding(copyAt(3), copyAt(3), copyAt(3))), false},
		"catching up":                   {twice(holding(copyAt(1), copyAt(3), copyAt(3))), false},
		"ahead once":                    {looks{holding(copyAt(3), copyAt(2), copyAt(2))}, false},
		"ahead of a leader that moves":  {looks{holding(copyAt(3), copyAt(2)), holding(copyAt(9), copyAt(8))}, false},
		"ahead of a busy leader":        {twice(holding(copyAt(3), copyAt(1, busy))), false},
		"ahead of a former leader":      {twice(holding(copyAt(3), copyAt(1, lost))), false},
		"ahead of a failing disk":       {twice(failing), false},
		"ahead of another follower":     {twice(holding(copyAt(3), copyAt(3), copyAt(1))), false},
		"aged sooner":                   {twice(holding(copyAt(3, aged), copyAt(3), copyAt(3))), false},
		"other messages have expired":   {twice(holding(copyAt(3, hole, size), copyAt(3, hole), copyAt(3, hole))), false},
		"another one differs":           {twice(holding(copyAt(3), copyAt(3), copyAt(3, size))), false},
		"ahead of its leader":           {twice(holding(copyAt(3), copyAt(1), copyAt(1))), true},
		"another last message":          {looks{holding(copyAt(3, stored), copyAt(3), copyAt(3))}, true},
		"other messages before":         {looks{holding(copyAt(3, size), copyAt(3), copyAt(3))}, true},
		"one against one":               {looks{holding(copyAt(3), copyAt(3, size))}, true},
		"seems to lag afterwards":       {looks{holding(copyAt(3, size), copyAt(3)), holding(copyAt(4, size), copyAt(5))}, true},
		"the third is back, and agrees": {looks{holding(copyAt(3), copyAt(3, size)), holding(copyAt(3), copyAt(3, size), copyAt(3))}, false},
	} {
		var d divergence
		now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
		for _, reports := range c.looks {
			d.see("a", reports, now)
			now = now.Add(maintainEvery)
		}
		if p := divergedProblem("a", d.streams()); (p != nil) != c.want || p != nil && !p.Urgent {
			t.Errorf("%s: %+v, want an urgent problem: %v", name, p, c.want)
		}
	}
}

func TestDivergenceOfLogsWithGaps(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		stream       string
		mine, theirs time.Duration // the age of the last message
		want         bool
	}{
		"another last message":           {events.StreamOutages, time.Second, time.Minute, true},
		"this copy has an old one":       {events.StreamRemarks, 48 * time.Hour, time.Minute, true},
		"the same one":                   {events.StreamOutages, time.Minute, time.Minute, false},
		"the last one may be removed":    {events.StreamOutages, 2 * time.Hour, 3 * time.Hour, false},
		"its age is unknown":             {events.StreamOutages, -time.Hour, 3 * time.Hour, false},
		"records are removed at any age": {events.StreamRecords, time.Second, time.Minute, false},
	} {
		reports := holding(copyAt(9), copyAt(9), copyAt(9))
		for i, age := range []time.Duration{c.mine, c.theirs, c.theirs} {
			reports[i].Positions = positions{c.stream: copyAt(9, func(p *embed.Position) { p.Msgs, p.Stored = 5, now.Add(-age).UnixNano() })}
		}
		var d divergence
		if d.see("a", reports, now); d.found[c.stream] != c.want {
			t.Errorf("%s: diverged is %v, want %v", name, d.found[c.stream], c.want)
		}
	}
}

func TestMayRepair(t *testing.T) {
	t.Parallel()
	for want, change := range map[string]func([]memberReport) []memberReport{
		"<nil>":         func(r []memberReport) []memberReport { return r },
		"no difference": func(r []memberReport) []memberReport { r[0].Diverged = nil; return r },
		"must be up":    func(r []memberReport) []memberReport { return r[:2] },
		"the disk of c": func(r []memberReport) []memberReport { r[2].Disk = &events.Problem{Urgent: true}; return r },
		"copy of S":     func(r []memberReport) []memberReport { r[1].Positions, r[2].Positions = nil, nil; return r },
	} {
		reports := holding(copyAt(3), copyAt(1), copyAt(1))
		reports[0].Diverged = list("S")
		if got := fmt.Sprint(mayRepair("a", change(reports))); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

package bus

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// beginning returns the reports of a, b and c, whose copies of the outages begin at these sequences and end at 9. b leads.
func beginning(first ...uint64) []memberReport {
	var all []embed.Position
	for _, f := range first {
		all = append(all, copyAt(9, func(p *embed.Position) { p.First, p.Msgs = f, 10-f }))
	}
	reports := holding(all...)
	for i := range reports {
		reports[i].Format, reports[i].Positions = events.Format, positions{events.StreamOutages: all[i]}
	}
	return reports
}

func changeCopy(r []memberReport, i int, change func(*embed.Position)) []memberReport {
	p := r[i].Positions[events.StreamOutages]
	change(&p)
	r[i].Positions[events.StreamOutages] = p
	return r
}

func aheadOf(r []memberReport, others ...int) []memberReport {
	for _, i := range others {
		r[i].offset = time.Hour
	}
	return r
}

func TestShortening(t *testing.T) {
	t.Parallel()
	type looks = [][]memberReport
	twice := func(r []memberReport) looks { return looks{r, r} }
	diverged := beginning(5, 5, 1)
	diverged[2].Diverged = list(events.StreamOutages)
	withoutC := beginning(5, 5)
	withoutC[0].Listed = withoutC[0].Listed[:2]
	for name, c := range map[string]struct {
		looks looks
		want  string // who has what a lacks
	}{
		"the same":                   {twice(beginning(5, 5, 5)), ""},
		"another one is short":       {twice(beginning(1, 5, 1)), ""},
		"a removal is under way":     {looks{beginning(5, 1, 1), beginning(5, 5, 5)}, ""},
		"two removals are under way": {looks{beginning(3, 1, 1), beginning(5, 3, 3)}, ""},
		"another one is catching up": {twice(changeCopy(beginning(5, 5, 1), 2, func(p *embed.Position) { p.Idle = false })), ""},
		"another clock is behind":    {twice(aheadOf(beginning(5, 5, 1), 2)), ""},
		"short":                      {twice(beginning(5, 1, 1)), "b"},
		"empty":                      {twice(beginning(10, 1, 1)), "b"},
		"two are short":              {twice(beginning(5, 5, 1)), "c"},
		"this clock is still ahead":  {twice(aheadOf(beginning(5, 1, 1), 1, 2)), "b"},
		"the longer copy is away":    {append(twice(beginning(5, 5, 1)), beginning(5, 5)), "c"},
		"the longer copy lags":       {twice(changeCopy(beginning(5, 5, 1), 2, func(p *embed.Position) { p.Last, p.Msgs = 6, 6 })), ""},
		"the longer copy diverged":   {twice(diverged), ""},
		"it diverges later":          {append(twice(beginning(5, 5, 1)), diverged), ""},
		"its node was removed":       {append(twice(beginning(5, 5, 1)), withoutC), ""},
		"the others have caught up":  {append(twice(beginning(5, 1, 1)), beginning(5, 5, 5)), ""},
	} {
		var s shortening
		now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
		for _, reports := range c.looks {
			s.see("a", reports, now)
			now = now.Add(maintainEvery)
		}
		if got := s.found[events.StreamOutages]; got != c.want {
			t.Errorf("%s: %q has more, want %q", name, got, c.want)
		}
	}
}

func TestARepairLosesNoBeginning(t *testing.T) {
	t.Parallel()
	onlyHere := beginning(1, 1, 5)
	for i, first := range []uint64{4, 4, 1} {
		onlyHere[i].Positions[events.StreamAudit] = beginning(first)[0].Positions[events.StreamOutages]
	}
	for name, c := range map[string]struct {
		reports []memberReport
		want    string // about c
	}{
		"safe":                     {beginning(1, 1, 5), "<nil>"},
		"a node is down":           {beginning(1, 1, 5)[1:], "must be up"},
		"the leader is short":      {beginning(1, 5, 5), "b leads OUTAGES"},
		"only this node has a log": {onlyHere, "the beginning of AUDIT"},
	} {
		c.reports[len(c.reports)-1].Shortened = list(events.StreamOutages)
		if got := fmt.Sprint(mayRepair("c", c.reports)); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

package backtester

import (
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/change"
	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// changedFuture returns the files that say something else about dates after a moment.
func changedFuture(inForce, proposed *events.Catalog, now time.Time) (found []finding) {
	before, after := futureOf(inForce, now), futureOf(proposed, now)
	for _, file := range keysOfBoth(before, after) {
		if !slices.Equal(before[file], after[file]) {
			found = append(found, finding{name: file})
		}
	}
	return found
}

// notBegun returns the edited rotas whose turns all begin after a moment.
func notBegun(inForce, proposed *events.Catalog, now time.Time) (found []finding) {
	before, after := change.Files(*inForce, change.Rota), change.Files(*proposed, change.Rota)
	for _, name := range keysOfBoth(proposed.Rotas, nil) {
		rota, key := proposed.Rotas[name], "oncall.d/"+name
		if !hasBegun(&rota, now) && !slices.Equal(before[key].Settings, after[key].Settings) {
			found = append(found, finding{name: after[key].Path})
		}
	}
	return found
}

// future has, by file, a text for each line that begins or ends after a moment.
type future struct {
	now   time.Time
	lines map[string][]string
}

func futureOf(c *events.Catalog, now time.Time) map[string][]string {
	f := future{now, map[string][]string{}}
	for _, rota := range c.Rotas {
		for _, t := range rota.Turns {
			f.addTurn("oncall.d/"+rota.Name, t)
		}
	}
	for _, r := range c.Recipients {
		for _, w := range r.When {
			f.addDates("alert.d/"+r.Address, w.From, w.Until, "")
		}
	}
	for _, p := range c.Logins.People {
		for _, a := range p.Away {
			f.addDates("people.d/"+p.Name, a.From, a.Until, "")
		}
	}
	for _, host := range keysOfBoth(c.Hosts, nil) {
		h := c.Hosts[host]
		for _, p := range h.AllPlans() {
			for _, w := range p.Windows {
				f.addDates(setting.File(h.Host, p.Group, "_maintenance"), w.From, w.Until, host)
			}
		}
	}
	return f.lines
}

func (f future) addTurn(file string, t events.Turn) {
	f.addDates(file, t.Window.From, t.Window.Until, fmt.Sprint(t.People))
	if beginsAfter(&t, f.now) {
		t.Line, t.Because = 0, ""
		f.lines[file] = append(f.lines[file], fmt.Sprint(t))
	}
}

func (f future) addDates(file string, from, until time.Time, about string) {
	if until.After(f.now) {
		f.lines[file] = append(f.lines[file], fmt.Sprint(from.Unix(), until.Unix(), about))
	}
}

// tooCoarse returns the checks with another `for` that have an outage whose end is too close to tell. The log has the run that found a check
// up again, which may be a whole interval late. Real mailers run it once more when its wait is over.
func tooCoarse(h *backtest.History, inForce, proposed *events.Catalog) (found []finding) {
	named := map[events.Check]bool{}
	for _, o := range paired(h.Outages, false) {
		before, after := inForce.Checks[o.Check], proposed.Checks[o.Check]
		if before.For == after.For || o.Closed.IsZero() || named[o.Check] {
			continue
		}
		mayEndBefore := func(wait events.Millis) bool {
			beyond := o.Closed.Sub(o.Opened) - wait.Duration()
			return wait > 0 && beyond >= 0 && beyond < min(before.Interval, after.Interval).Duration()
		}
		if mayEndBefore(before.For) || mayEndBefore(after.For) {
			named[o.Check] = true
			found = append(found, finding{o.Check.String(), setting.FileOf(&after)})
		}
	}
	return found
}

package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/backtester"
	"github.com/dmonitor/dmonitor/services/mailer/quiet"
)

// A tie can have consequences for an hour, too many to name. But a backtest only has to say what real mailers could have done. So a
// difference is a close call, too, if both sides agree exactly once the world has other latencies, or the backtest's history is moved by
// less than the leeway.

// otherWorlds is how many other latencies are tried.
const otherWorlds = 15

// nudge moves the ends of a history's outages, and its acknowledgements.
type nudge struct{ ends, answers time.Duration }

var nudges = []nudge{{}, {ends: -time.Second / 2}, {ends: time.Second / 2}, {answers: 2 * time.Second}, {answers: -2 * time.Second}}

func (n nudge) applyTo(h backtest.History) *backtest.History {
	h.Outages = slices.Clone(h.Outages)
	for i := range h.Outages {
		if o := &h.Outages[i]; o.Event.Ends() {
			o.Time = o.Time.Add(n.ends)
		}
	}
	h.Remarks = slices.Clone(h.Remarks)
	for i := range h.Remarks {
		r := &h.Remarks[i]
		r.Time = r.Time.Add(n.answers)
		if !r.Ends.IsZero() {
			r.Ends = r.Ends.Add(n.answers)
		}
	}
	return &h
}

// chances has what could have happened with some files. It plays each story only when it is needed.
type chances struct {
	seed    uint64
	past    *lived // whose history is tried
	files   events.Contribution
	catalog events.Catalog // those files, as the backtest gets them

	runs    []backtest.Run                       // one for each nudge
	inboxes []map[string][]backtest.Notification // first those of the examined world
}

func newChances(seed uint64, past, examined *lived, catalog events.Catalog) *chances {
	return &chances{
		seed: seed, past: past, files: examined.files, catalog: catalog, inboxes: []map[string][]backtest.Notification{examined.inboxes()},
	}
}

// agreeOn reports whether some backtest says of a failure exactly what has arrived in some world.
func (c *chances) agreeOn(name string) bool {
	mailer := backtester.Mailer{Flapping: quiet.FlapsAfter, Traits: traits}
	for _, n := range nudges[len(c.runs):] {
		run, _ := mailer.Run(n.applyTo(*c.past.history()), c.catalog, func() error { return nil }) // The examiner reports that error.
		c.runs = append(c.runs, run)
	}
	uncounted := examiner{stats: Stats{}}
	for i := range 1 + otherWorlds {
		if i == len(c.inboxes) {
			c.inboxes = append(c.inboxes, live(c.seed+uint64(i)<<40, c.past.again(), c.files).inboxes())
		}
		saysIt := func(r backtest.Run) bool { return alike(uncounted.messages(r, name), c.inboxes[i][name], leeway) }
		if slices.ContainsFunc(c.runs, saysIt) {
			return true
		}
	}
	return false
}

// The backtest is made wrong: it notifies everybody ten seconds late.
func TestChanceExcusesNoWrongBacktest(t *testing.T) {
	if *seed != 0 || *pastSeed != 0 {
		return
	}
	files := filesOf(make([]uint64, len(settings)))
	files.Recipients = []events.Recipient{{Address: boss, After: events.Millis(time.Minute)}}
	files.Hosts = nil
	for i := range files.Checks {
		files.Checks[i].For = 0
		files.Checks[i].Recipients = nil
		files.Checks[i].NoRecipients = false
	}
	f := failure{span: span{atSecond(65), atSecond(600)}, check: pastChecks[1]}
	world := live(1, fate{failures: []failure{f}}, files)
	if !newChances(1, world, world, world.fate.catalog(files)).agreeOn(f.name()) {
		t.Error("the right backtest isn't accepted")
	}
	late := files
	late.Recipients = []events.Recipient{{Address: boss, After: events.Millis(70 * time.Second)}}
	if newChances(1, world, world, world.fate.catalog(late)).agreeOn(f.name()) {
		t.Error("the late backtest is accepted")
	}
}

func TestChanceExcusesNoFaultOfTheMailers(t *testing.T) {
	end := backtest.Notification{Time: tiedFailure.until, To: "ann", Kind: backtest.End}
	said := notifications{downAt("ann", 0), end}
	for name, c := range map[string]struct {
		arrived notifications
		isFault bool
	}{
		"a late DOWN":    {notifications{downAt("ann", 90), end}, false},
		"a doubled DOWN": {notifications{downAt("ann", 90), downAt("ann", 91), end}, true},
		"a lost end":     {notifications{downAt("ann", 90)}, true},
	} {
		both := comparison{failure: &tiedFailure, said: said, inboxes: map[string]notifications{tiedFailure.name(): c.arrived}}
		if got := both.showsFault(); got != c.isFault {
			t.Errorf("%s is a fault: %v", name, got)
		}
	}
}

package arbiter

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/rules/fold"
	"github.com/dmonitor/dmonitor/internal/rules/outlier"
	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/findings"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// A command would need seconds to read thousands of checks and their results from the logs. An arbiter has them in memory, so commands ask
// it (bus.AskStates).

const (
	// heardAfter is how long after its start an arbiter has received a message from each node that is up.
	heardAfter = events.PresenceInterval + events.PresenceInterval/2
	// surveyWait is how long each part of an answer may wait for what the arbiter is busy with.
	surveyWait = 2 * time.Second
	// pendingWait is how much later an arbiter answers that has no result of some checks. After a restart it lacks those that the log doesn't
	// keep, so one that has been running for longer is to answer first.
	pendingWait = 300 * time.Millisecond
	// describedAtOnce is how many checks are described in one part. In the worst case all of them are DOWN, and an arbiter that must notify
	// people has neither the time nor the memory to describe them all at once.
	describedAtOnce = 1000
)

// answerStates sends the present state of all checks. It sends nothing if this arbiter doesn't know it, because it has just started, or others
// judge the results.
func (a *Arbiter) answerStates(ctx context.Context, r events.StatesRequest, send func(part *events.States, more bool) error) error {
	do := func(f func()) error {
		ctx, stop := context.WithTimeout(ctx, surveyWait)
		defer stop()
		return a.do(ctx, f)
	}
	knows, first := false, events.States{Node: a.node}
	err := do(func() {
		knows = a.known && a.logRead && a.informed && !a.standby.Idle() && time.Since(a.began) >= heardAfter
		first.Present = a.there.up()
	})
	catalog := a.catalog.Load()
	if err != nil || !knows || catalog == nil {
		return nil
	}
	if r.Memory {
		memories := events.States{Node: a.node}
		if err := do(func() { memories.Memories = round.Memories(a.state) }); err != nil {
			return err
		}
		return send(&memories, false)
	}
	if err := send(&first, true); err != nil {
		return err
	}
	s := newSurvey(a.node, catalog, r)
	s.alerts = slices.DeleteFunc(a.alerts.Outages(), func(o *events.Outage) bool {
		return !r.Unusual && !r.List && (r.Pattern == "" || !catalog.Groups.Match(r.Pattern, o.Check))
	})
	if err := do(func() { s.run(a.state, a.findings.book, time.Now()) }); err != nil {
		return err
	}
	s.chooseBlind()
	for checks := range slices.Chunk(s.described, describedAtOnce) {
		part := events.States{Node: a.node}
		if err := do(func() { part.Described = s.describe(a.state, checks) }); err != nil {
			return err
		}
		if err := send(&part, true); err != nil {
			return err
		}
	}
	for outages := range slices.Chunk(s.alerts, describedAtOnce) {
		if err := send(&events.States{Node: a.node, Described: s.describeAlerts(outages)}, true); err != nil {
			return err
		}
	}
	if s.pending && len(first.Present) > 1 && !sleep.For(ctx, pendingWait) {
		return ctx.Err()
	}
	return send(s.finish(), false)
}

// survey collects the states of all checks, or only of those that match the request's pattern.
type survey struct {
	events.States
	request events.StatesRequest
	catalog *events.Catalog
	now     time.Time
	matched map[events.Check]bool
	parents map[string]bool // hosts, if a child is DOWN
	partial map[events.Check]time.Time
	book    *findings.Book
	runs    map[string]*events.DroppedRuns // by node
	listed  []listedCheck

	alerts    []*events.Outage // those of alerts that are described
	described []events.Check
	blind     []events.Check // if no node can run them, these may be all
	failing   []events.Check // blind ones that a node reports DOWN; they aren't in blind
	pending   bool           // there is no result of one of the checks

	tally   outlier.Tally
	results []outlier.Result // of one check; only kept to spare allocations
}

type listedCheck struct {
	*events.Definition
	state events.CheckState
}

func newSurvey(node string, c *events.Catalog, r events.StatesRequest) *survey {
	return &survey{
		Node: node, Others: map[events.CheckState]int{},
		request: r, catalog: c, matched: matching(c, r.Pattern), runs: map[string]*events.DroppedRuns{}, tally: outlier.Tally{},
	}
}

// matching returns the checks that match a pattern. Mostly that is one.
func matching(c *events.Catalog, pattern string) map[events.Check]bool {
	if one, err := events.ParseCheck(pattern); err == nil {
		if _, ok := c.Checks[one]; ok {
			return map[events.Check]bool{one: true}
		}
	}
	matched := map[events.Check]bool{}
	if pattern != "" {
		for _, check := range c.Matching(pattern) {
			matched[check] = true
		}
	}
	return matched
}

// run finds out what only the arbiter knows. Meanwhile it judges nothing, so whatever can be done later is left to finish.
func (s *survey) run(state *round.State, book *findings.Book, now time.Time) {
	s.now, s.partial = now, book.Partial()
	s.book = book
	if !s.request.Unusual && !s.request.List {
		s.described = slices.Collect(maps.Keys(s.matched))
		return
	}
	s.parents = s.parentsOfDown(state)
	if s.request.List && !s.request.Wrong {
		s.listed = make([]listedCheck, 0, len(s.catalog.Checks))
	}
	var open []fold.Outage
	for c := range round.Standings(state, now) {
		j := c.Judgement(book.Flaky(c.Check) != "")
		s.count(c, j.Outsiders)
		s.suggest(c, j.Outsiders)
		if o := c.Outage(); o != nil && s.request.Unusual {
			open = append(open, fold.Of(o))
		}
		s.notePending(&j)
		is := j.State
		unusual := is != events.StateOK && is != events.StatePending || s.parents[c.Host] || !s.partial[c.Check].IsZero()
		switch {
		case s.request.Unusual && unusual || s.matched[c.Check]:
			if is == events.StateBlind && !s.matched[c.Check] {
				s.addBlind(c)
				continue
			}
			s.described = append(s.described, c.Check)
		case s.request.List && (is != events.StateOK || !s.request.Wrong):
			s.listed = append(s.listed, listedCheck{c.Definition(), is})
		default:
			s.Others[is]++
		}
	}
	s.measure(state, open)
}

// measure finds out how far the failures in groups reach. A command can't, because it gets nothing about the checks that are OK.
func (s *survey) measure(state *round.State, open []fold.Outage) {
	latest := func(check events.Check) []events.NodeVote {
		if c, ok := round.StandingOf(state, check, s.now); ok {
			return c.Votes()
		}
		return nil
	}
	s.Extents = fold.Measure(s.catalog, open, latest, s.now)
}

func (s *survey) addBlind(c round.Standing) {
	for r := range c.Runs() {
		if r.Status.Vote() == events.Down {
			s.failing = append(s.failing, c.Check)
			return
		}
	}
	s.blind = append(s.blind, c.Check)
}

// chooseBlind adds as many blind checks to those that are described as the request wants, the failing ones first, and counts the others.
func (s *survey) chooseBlind() {
	slices.SortFunc(s.blind, events.Check.Compare)
	slices.SortFunc(s.failing, events.Check.Compare)
	s.blind = append(s.failing, s.blind...)
	if most := s.request.Blind; most > 0 && len(s.blind) > most {
		s.Others[events.StateBlind] += len(s.blind) - most
		s.blind = s.blind[:most]
	}
	s.described = append(s.described, s.blind...)
}

func (s *survey) describe(state *round.State, checks []events.Check) (all []events.DescribedCheck) {
	for _, check := range checks {
		if c, ok := round.StandingOf(state, check, s.now); ok {
			d := c.Describe(s.book.Flaky(check))
			d.Since = s.partial[check]
			s.notePending(&d.Judgement)
			all = append(all, d)
		}
	}
	return all
}

// notePending records whether a check lacks results that another arbiter may have.
func (s *survey) notePending(j *events.Judgement) {
	s.pending = s.pending || j.State == events.StatePending && !j.AwaitsBeat
}

func (s *survey) describeAlerts(outages []*events.Outage) (all []events.DescribedCheck) {
	for _, o := range outages {
		d := events.DescribedCheck{Votes: o.Votes, Outage: o}
		d.Check, d.Agree = o.Check, o.Agree
		all, s.described = append(all, d), append(s.described, o.Check)
	}
	return all
}

// parentsOfDown returns the hosts through which hosts are reached that have a check that is DOWN. With all of their checks, a command can find
// out whether that is the cause.
func (s *survey) parentsOfDown(state *round.State) map[string]bool {
	parents, some := map[string]bool{}, false
	for _, h := range s.catalog.Hosts {
		some = some || len(h.Parents) > 0
	}
	if !some {
		return parents
	}
	add := func(child string) {
		for _, p := range s.catalog.Hosts[child].Parents {
			host, _, _ := strings.Cut(p, "/")
			parents[host] = true
		}
	}
	for c := range round.Standings(state, s.now) {
		if c.Outage() != nil {
			add(c.Host)
		}
	}
	for _, o := range s.alerts {
		add(o.Host)
	}
	return parents
}

// count counts the checks that each node runs, those that it dropped, and those that it alone fails.
func (s *survey) count(c round.Standing, outsiders []string) {
	s.results = s.results[:0]
	for r := range c.Runs() {
		if !slices.Contains(outsiders, r.Node) {
			s.results = append(s.results, r)
		}
		n := s.runs[r.Node]
		if n == nil {
			n = &events.DroppedRuns{Node: r.Node}
			s.runs[r.Node] = n
		}
		n.Checks++
		if troublecode.OfResult(r.Status, r.Output) == troublecode.Overload {
			n.Dropped++
		}
	}
	if s.request.Unusual && c.Outage() == nil {
		s.tally.Add(c.Definition(), s.results)
	}
}

// suggest adds a check's host to the entries for check_from, if some sites have never reached it. A check with nodes takes none from there.
func (s *survey) suggest(c round.Standing, outsiders []string) {
	if len(outsiders) == 0 || len(c.Definition().Nodes) > 0 || !s.request.Unusual {
		return
	}
	nodes := c.Insiders()
	i := slices.IndexFunc(s.Suggested, func(e events.CheckFrom) bool { return slices.Equal(e.Nodes, nodes) })
	if i < 0 {
		i = len(s.Suggested)
		s.Suggested = append(s.Suggested, events.CheckFrom{Nodes: nodes})
	}
	s.Suggested[i].Hosts = append(s.Suggested[i].Hosts, c.Host)
}

// finish returns the answer.
func (s *survey) finish() *events.States {
	s.Listed = list(s.listed)
	s.Outliers = s.tally.Outliers()
	for _, n := range s.runs {
		if n.Dropped > 0 {
			s.Dropped = append(s.Dropped, *n)
		}
	}
	slices.SortFunc(s.Dropped, func(a, b events.DroppedRuns) int { return strings.Compare(a.Node, b.Node) })
	s.Configure(s.catalog, s.described, s.now, s.request.List)
	return &s.States
}

// list joins the checks of a host that are alike.
func list(checks []listedCheck) (all []events.ListedChecks) {
	const usual = 8 // tests of a host
	all = make([]events.ListedChecks, 0, len(checks)/usual)
	last := make(map[string]int, cap(all)) // the place of a host's latest entry in all
	for _, c := range checks {
		i, ok := last[c.Host]
		if ok {
			l := &all[i]
			sameRecipients := slices.Equal(l.Recipients, c.Recipients) && l.NoRecipients == c.NoRecipients
			if l.State == c.state && l.From == c.From && l.Group == c.Group && sameRecipients {
				l.Tests = append(l.Tests, c.Test)
				continue
			}
		}
		last[c.Host] = len(all)
		all = append(all, events.ListedChecks{
			Host: c.Host, Tests: append(make([]string, 0, usual), c.Test), State: c.state, From: c.From, Group: c.Group, Recipients: c.Recipients,
			NoRecipients: c.NoRecipients,
		})
	}
	return all
}

package editor

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk/publish"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// TryWait is how long a try takes at most, unless a file gives the check a longer timeout.
	TryWait     = maxTimeout + 15*time.Second
	triesAtOnce = 8
	// tryTest is the name under which a text is tried. No check has it, so its results are no votes.
	tryTest = reservedPrefix + "try"
)

// Tried is what the nodes report about one run.
type Tried struct {
	events.Check
	Results []events.Result `json:"results"` // by node
	Silent  []string        `json:"silent"`  // nodes that didn't answer in time
}

// Try runs a configured check on all of its nodes. The results count like all others.
func (e *Editor) Try(ctx context.Context, who access.Person, c events.Check) (Tried, error) {
	if err := who.May(access.Operator, c.Host); err != nil {
		return Tried{}, err
	}
	all, err := e.o.Bus.Contributions(ctx) // That needs no majority.
	if err != nil {
		return Tried{}, err
	}
	cat := events.Merge(all)
	if c, ok := cat.Spelled(c); ok {
		return e.run(ctx, cat.Checks[c], c.Test)
	}
	if paused := cat.PausedMatching(c.String()); len(paused) > 0 {
		return Tried{}, refusal.Newf(refusal.Conflict, "%s paused %s; resume it first", paused[0].By, c)
	}
	if err := view.RefuseAlert(ctx, e.o.Bus, c, "no node can run it"); err != nil {
		return Tried{}, refusal.Newf(refusal.Conflict, "%v", err)
	}
	return Tried{}, missing(cat, c)
}

// TryText runs a check as Put would store it. Nothing is stored, and the results are no votes, also if the check exists.
func (e *Editor) TryText(ctx context.Context, who access.Person, c events.Check, text string) (Tried, error) {
	if err := who.May(access.Editor, c.Host); err != nil {
		return Tried{}, err
	}
	b, err := e.begin(ctx)
	if err != nil {
		return Tried{}, err
	}
	c.Host = spelledHost(b.cat, c.Host)
	parsed, err := b.vet(c, text)
	if err != nil {
		return Tried{}, err
	}
	if beat.Is(parsed.Run) {
		return Tried{}, refusal.New(refusal.Invalid, "a heartbeat check can't be tried: it waits for its job; save it, and send a beat")
	}
	return e.run(ctx, b.cat.Resolved(publish.Restricted(parsed.Definition, b.cat)), tryTest)
}

// run runs a definition under the name of a test.
func (e *Editor) run(ctx context.Context, d events.Definition, test string) (Tried, error) {
	select {
	case e.trying <- struct{}{}:
		defer func() { <-e.trying }()
	default:
		return Tried{}, refusal.New(refusal.Busy, "too many checks are being tried at once; try again in a moment")
	}
	up, err := view.ListenForNodes(ctx, e.o.Bus)
	if err != nil {
		return Tried{}, err
	}
	t := Tried{Check: d.Check, Results: []events.Result{}, Silent: []string{}}
	for _, p := range up {
		if d.LooksFrom(p.Node) {
			t.Silent = append(t.Silent, p.Node)
		}
	}
	if len(t.Silent) == 0 {
		return t, refusal.Newf(refusal.Unavailable, "no node that runs %s is up", d.Check)
	}
	d.Test = test
	err = e.o.Bus.RunNow(ctx, d.Run, slices.Clone(t.Silent), func(r events.Result) {
		r.Check = t.Check
		t.Results, t.Silent = append(t.Results, r), slices.DeleteFunc(t.Silent, func(n string) bool { return n == r.Node })
	})
	slices.SortFunc(t.Results, func(a, b events.Result) int { return strings.Compare(a.Node, b.Node) })
	if len(t.Results) > 0 { // The time may have run out while others were still at work.
		err = nil
	}
	return t, err
}

// sites returns the site of each node. A member that is down counts as a site of its own, so that checks can be edited during its absence.
func (e *Editor) sites(ctx context.Context, cat events.Catalog) (map[string]string, error) {
	up, err := view.ListenForNodes(ctx, e.o.Bus)
	if err != nil {
		return nil, err
	}
	members, err := e.o.Bus.AskMembers(ctx)
	if err != nil {
		return nil, err
	}
	sites := map[string]string{}
	names, silent := bus.Listed(members)
	for address := range silent {
		if name := names[address]; name != "" && silent[address] {
			sites[name] = name
		}
	}
	for _, p := range up {
		sites[p.Node] = p.Site
	}
	for _, n := range cat.Known { // A remote prober may be down.
		sites[n.Node] = n.Site
	}
	return sites, nil
}

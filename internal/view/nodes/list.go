package nodes

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// List returns the nodes and probers that are up, and those that may come back, sorted. It takes up to two seconds.
func List(ctx context.Context, b *bus.Bus) ([]Node, error) {
	s, err := look(ctx, b)
	if err != nil {
		return nil, err
	}
	return s.nodes(), nil
}

// signs is what the bus knows about nodes.
type signs struct {
	members  []bus.Member
	present  []events.Presence
	troubles map[string]events.Trouble // the last event about each node that was gone at some time
	formats  map[string]int            // what each node said last
}

func look(ctx context.Context, b *bus.Bus) (s signs, err error) {
	var present []events.Presence
	var group errgroup.Group
	group.Go(func() (err error) { present, err = view.ListenForNodes(ctx, b); return err })
	group.Go(func() (err error) { s, err = glance(ctx, b); return err })
	err = group.Wait()
	s.present = present
	return s, cmp.Or(err, ctx.Err()) // Whoever listens too briefly misses nodes.
}

// glance is look without the presences.
func glance(ctx context.Context, b *bus.Bus) (s signs, err error) {
	var group errgroup.Group
	group.Go(func() (err error) { s.members, err = b.AskMembers(ctx); return err })
	group.Go(func() (err error) { s.formats, err = store.NewFormats(b).All(ctx); return err })
	group.Go(func() error {
		last, err := b.LastTroubles(ctx)
		s.troubles = map[string]events.Trouble{}
		for key, t := range last {
			if key.Kind == events.TroubleNode {
				s.troubles[key.Node] = t.Trouble
			}
		}
		return err
	})
	err = group.Wait()
	return s, cmp.Or(err, ctx.Err())
}

// nodes returns the nodes that are up, and those that may come back, sorted.
func (s signs) nodes() []Node {
	all := map[string]Node{}
	down := func(name string, prober bool) {
		format := max(s.formats[name], events.LastFormat) // An older one must be upgraded before it comes back.
		all[name] = Node{Name: name, Format: format, Prober: prober, Down: true}
	}
	names, _ := bus.Listed(s.members)
	for _, name := range names { // It takes a while until a node is reported as gone.
		if name != "" && !s.troubles[name].Retired {
			down(name, false)
		}
	}
	for name, t := range s.troubles {
		if t.Event != events.Ended {
			down(name, t.Prober)
		}
	}
	up := func(name string, format int, prober bool, own []string) {
		n := Node{Name: name, Format: cmp.Or(format, unsaid), Prober: prober, Own: own}
		if other, ok := all[name]; ok && !other.Down { // A node may have several processes.
			n.Format, n.Prober = min(n.Format, other.Format), n.Prober && other.Prober
		}
		all[name] = n
	}
	for _, m := range s.members {
		up(m.Name, m.Format, false, nil)
	}
	listed := slices.Collect(maps.Values(names)) // A member that is far away answers too late.
	for _, p := range s.present {
		up(p.Node, p.Format, !p.Arbiter && !slices.Contains(listed, p.Node), p.Own)
	}
	return slices.SortedFunc(maps.Values(all), func(a, b Node) int { return strings.Compare(a.Name, b.Name) })
}

// probers returns the names of the remote probers, sorted. One that was known before stays until people forget it, or it becomes a node.
func (s signs) probers(before []string) []string {
	isProber := map[string]bool{}
	for _, name := range before {
		isProber[name] = !s.troubles[name].Retired
	}
	for _, n := range s.nodes() {
		isProber[n.Name] = n.Prober
	}
	maps.DeleteFunc(isProber, func(_ string, is bool) bool { return !is })
	return slices.Sorted(maps.Keys(isProber))
}

package alerts

import (
	"context"
	"maps"
	"slices"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/base/problem"
	"github.com/dmonitor/dmonitor/internal/rules/inbound"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// rememberKeys adds the present keys to those that the senders have had, and returns the owner of each hash. Before is nil after a start.
func (d *Door) rememberKeys(senders []inbound.Sender, before, next *keys) (owners map[string]string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	owners = map[string]string{}
	for _, s := range senders {
		name := s.Name
		if before != nil {
			name = inbound.FormerName(s.Name, before.files, next.files)
		}
		h := d.heard[s.Name]
		if all := inbound.WithKey(d.heard[name].Keys, s.Hash); !slices.Equal(all, h.Keys) {
			h.Keys = all
			d.heard[s.Name] = h
			d.unsaved = true
		}
		for _, hash := range h.Keys {
			owners[hash] = s.Name
		}
	}
	maps.DeleteFunc(d.former, func(name string, _ inbound.FormerUse) bool { return next.limits[name] == nil })
	return owners
}

// hearFormerKey notes a request with a key that a sender has had.
func (d *Door) hearFormerKey(name string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.former[name] = d.formerUse(name).Again(d.o.Now())
}

// formerUse returns a sender's requests with former keys. The caller holds the lock.
func (d *Door) formerUse(name string) inbound.FormerUse {
	use := d.former[name]
	use.Accepted = moment.Later(use.Accepted, d.heard[name].Accepted.Time)
	return use
}

// askAboutFormerKeys learns whether a sender with a former key has since brought its present key to another node.
func (d *Door) askAboutFormerKeys(ctx context.Context) {
	if len(d.formerKeyProblems()) == 0 {
		return
	}
	ctx, stop := context.WithTimeout(ctx, tendEvery)
	defer stop()
	accepted := store.LastAccepted(ctx, d.o.Bus)
	d.mu.Lock()
	defer d.mu.Unlock()
	for name, use := range d.former {
		use.Accepted = moment.Later(use.Accepted, accepted[name])
		d.former[name] = use
	}
}

// formerKeyProblems returns a problem for each sender that uses a former key. It isn't urgent: otherwise the thief of a replaced key could
// make every node unready. The arbiters notify the operators of it.
func (d *Door) formerKeyProblems() map[string]events.Problem {
	d.mu.Lock()
	defer d.mu.Unlock()
	all := map[string]events.Problem{}
	for name := range d.former {
		if use := d.formerUse(name); use.Lasts(d.o.Now()) {
			p := senderProblem(problem.SenderUsesFormerKey, name, "", "still uses a former key, so its alerts are refused",
				"give the sender its present key; run as root: dmonitor inbound "+name)
			p.Since = use.First
			all["former "+name] = p
		}
	}
	return all
}

package alerts

import (
	"context"
	"slices"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/inbound"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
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
			switch {
			case !inbound.SimilarNames(name, s.Name):
				h.Former = inbound.FormerUse{Predecessor: name}
			case h.Former.Predecessor != "": // The sender's own former key replaces those of its predecessor.
				all = inbound.WithKey(h.Keys[:min(len(h.Keys), 1)], s.Hash)
				h.Former = inbound.FormerUse{}
			case !d.formerUse(s.Name).Lasts(d.o.Now()): // Each change of the key has its own grace.
				h.Former = inbound.FormerUse{}
			}
			h.Keys = all
			d.heard[s.Name] = h
			d.unsaved = true
		}
		for _, hash := range h.Keys {
			owners[hash] = s.Name
		}
	}
	return owners
}

// hearFormerKey notes a request with a key that a sender has had.
func (d *Door) hearFormerKey(name string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.setFormerUse(name, d.formerUse(name).Again(d.o.Now()))
}

// setFormerUse changes what formerUse returns, also after a restart. The caller holds the lock.
func (d *Door) setFormerUse(name string, use inbound.FormerUse) {
	h := d.heard[name]
	h.Former = use
	d.heard[name] = h
	d.unsaved = true
}

// formerUse returns a sender's requests with former keys. The caller holds the lock.
func (d *Door) formerUse(name string) inbound.FormerUse {
	use := d.heard[name].Former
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
	for name := range d.heard {
		if use := d.formerUse(name); use.Lasts(d.o.Now()) && accepted[name].After(use.Accepted) {
			use.Accepted = accepted[name]
			d.setFormerUse(name, use)
		}
	}
}

// formerKeyProblems returns a problem for each sender that uses a former key. It isn't urgent: otherwise the thief of a replaced key could
// make every node unready. The arbiters notify the operators of it.
func (d *Door) formerKeyProblems() map[string]events.Problem {
	d.mu.Lock()
	defer d.mu.Unlock()
	all := map[string]events.Problem{}
	for name := range d.keys.Load().files {
		if use := d.formerUse(name); use.Lasts(d.o.Now()) {
			all["former "+name] = formerKeyProblem(name, use)
		}
	}
	return all
}

// formerKeyProblem says only what has happened: a sender that was repaired may have nothing to send.
func formerKeyProblem(name string, use inbound.FormerUse) events.Problem {
	what := "used a former key"
	if use.Predecessor != "" {
		what = "has replaced " + use.Predecessor + ", whose key was still used"
	}
	p := senderProblem(problem.SenderUsesFormerKey, name, "",
		what+", so alerts were refused, first on "+use.First.UTC().Format("2006-01-02 at 15:04 UTC"),
		"give the sender its present key, and send a test alert; run as root: dmonitor inbound "+name)
	p.Since = use.First
	return p
}

package plugins

import (
	"context"
	"errors"
	"slices"
	"time"
)

// failover gets past silent resolvers. Package net waits five seconds for each of them, and again for each search domain, which is longer
// than a check lasts. So if the lookup stalls, further lookups begin beside it: one without the first resolver, and one without the first
// two. The answers of only one lookup count.
type failover struct {
	resolvers int
	patience  time.Duration // After this much silence the further lookups begin, and after twice as much their addresses count.
	lookUp    func(ctx context.Context, skipped int, report func(found))
}

// progress is how far one of the lookups has got.
type progress struct {
	answers []found
	ended   bool
}

// lookupEvent is an answer of one of the lookups, or its end.
type lookupEvent struct {
	skipped int
	answer  *found // nil: it has ended
}

// run delivers the answers of the lookup that counts, and returns how many resolvers that lookup has skipped.
func (f failover) run(ctx context.Context, deliver func(found)) (skipped int) {
	if f.resolvers == 1 {
		f.lookUp(ctx, 0, deliver)
		return 0
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	events := make(chan lookupEvent, f.resolvers*(maxAnswers+1)) // has room for all, as nobody waits for the other lookups
	lookups, skipped := f.race(ctx, events)
	if errors.Is(ctx.Err(), context.Canceled) { // The first resolver didn't have its time.
		skipped = 0
	}
	chosen := lookups[skipped]
	for _, answer := range chosen.answers {
		deliver(answer)
	}
	for !chosen.ended {
		switch e := <-events; {
		case e.skipped != skipped:
		case e.answer == nil:
			chosen.ended = true
		default:
			deliver(*e.answer)
		}
	}
	return skipped
}

// race runs the lookups until it is clear which one counts. They end with the context at the latest.
func (f failover) race(ctx context.Context, events chan lookupEvent) (lookups []progress, chosen int) {
	lookups = make([]progress, 1, f.resolvers)
	go f.publish(ctx, 0, events)
	silence := time.NewTimer(f.patience)
	defer silence.Stop()
	patient := true
	for {
		select {
		case e := <-events:
			lookups[e.skipped].add(e.answer)
			firstWorks := e.skipped == 0 && e.answer != nil && e.answer.prompt()
			if firstWorks {
				patient = true
				silence.Reset(f.patience)
			}
		case <-silence.C:
			patient = len(lookups) < f.resolvers
			for len(lookups) < f.resolvers {
				go f.publish(ctx, len(lookups), events)
				lookups = append(lookups, progress{})
			}
			silence.Reset(f.patience)
		}
		if i, decided := chooseLookup(lookups, patient); decided {
			return lookups, i
		}
	}
}

func (f failover) publish(ctx context.Context, skipped int, events chan<- lookupEvent) {
	f.lookUp(ctx, skipped, func(answer found) { events <- lookupEvent{skipped, &answer} })
	events <- lookupEvent{skipped: skipped}
}

// chooseLookup returns the first lookup that has a result, or the very first if none will have one. While patient, it passes over no
// lookup that still runs.
//
// With split DNS only the first resolver knows a name. So a later "not found" waits for the end of the lookups before it.
func chooseLookup(lookups []progress, patient bool) (chosen int, decided bool) {
	running := false // one of the lookups before
	for i, l := range lookups {
		switch {
		case l.hasAddress():
			return i, true
		case l.denies():
			return i, !running
		case !l.ended && patient:
			return 0, false
		}
		running = running || !l.ended
	}
	return 0, !running
}

func (p *progress) add(answer *found) {
	if answer == nil {
		p.ended = true
		return
	}
	p.answers = append(p.answers, *answer)
}

func (p *progress) hasAddress() bool {
	return slices.ContainsFunc(p.answers, func(f found) bool { return len(f.addrs) > 0 })
}

// prompt reports whether an answer came without passing over a silent resolver.
func (f found) prompt() bool { return !f.failed() && !f.late }

// denies reports whether a lookup without an address got an answer to every query.
func (p *progress) denies() bool { return p.ended && !slices.ContainsFunc(p.answers, found.failed) }

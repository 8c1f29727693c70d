package api

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/pingsecret"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The rate limit of one check.
const (
	beatEvery = 100 * time.Millisecond
	beatBurst = 50
)

// setup is what follows from one configuration.
type setup struct {
	catalog  events.Catalog
	doors    map[string]*door        // by beat.HashID of the address
	unusable map[events.Check]string // the checks that this node can't take beats for and can't judge, and why
	deaf     bool                    // the node should know some addresses, and doesn't
}

// door is where the beats of one check arrive.
type door struct {
	check  events.Check
	spec   beat.Spec
	paused bool         // spec has no schedule
	shared bool         // another check has the same id
	busy   atomic.Int64 // until when its beats so far would have lasted at the allowed rate
}

// admits reports whether the rate limit allows another beat.
func (d *door) admits(now time.Time) bool {
	for {
		busy := d.busy.Load()
		ahead := time.Duration(busy - now.UnixNano())
		if ahead < 0 || ahead > 2*beatBurst*beatEvery { // The clock may have been set.
			ahead = 0
		}
		if ahead >= beatBurst*beatEvery {
			return false
		}
		if d.busy.CompareAndSwap(busy, now.Add(ahead+beatEvery).UnixNano()) {
			return true
		}
	}
}

// followCatalog applies each configuration until ctx ends. The secret is tried again, because a new cluster key may open it.
func (k *Keeper) followCatalog(ctx context.Context) error {
	var latest atomic.Pointer[events.Catalog]
	changed, need := make(chan struct{}, 1), sync.OnceFunc(func() { close(k.needed) })
	ctx, stop := context.WithCancel(ctx)
	var applying sync.WaitGroup
	defer applying.Wait()
	defer stop()
	applying.Go(func() {
		for retry := false; await(ctx, changed, retry); {
			s, checks := k.read(*latest.Load())
			k.configure(s, checks)
			retry = s.deaf
			if len(checks)+len(s.unusable) > 0 {
				need()
			}
		}
	})
	return k.o.Bus.FollowCatalog(ctx, func(c events.Catalog) { latest.Store(&c); signal(changed) })
}

func (k *Keeper) configure(s *setup, checks []beat.Configured) {
	var news []beat.Note
	k.locked(func() {
		k.excuses.Catalog(s.catalog, k.now())
		news = k.book.Configure(checks, k.now())
		for _, n := range news {
			k.keep(n, true)
		}
		k.setup.Store(s)
		k.expireAlerts(s)
	})
	for _, n := range news {
		_ = k.beats.Tell(k.o.Node, n) // Nodes that miss it ask before they vote.
	}
}

// read finds the heartbeat checks of a configuration, and their addresses.
func (k *Keeper) read(c events.Catalog) (s *setup, checks []beat.Configured) {
	s = &setup{catalog: c, doors: map[string]*door{}, unusable: map[events.Check]string{}}
	specs, secret := beat.Specs{}, sync.OnceValues(func() ([]byte, error) { return k.secret(c) })
	published, exists := c.Secrets[events.BeatSecret]
	var lacking error
	for check, d := range c.Checks {
		if !beat.Is(d.Run) {
			continue
		}
		spec, err := specs.Of(d.Run)
		if err != nil {
			s.unusable[check] = err.Error()
			continue
		}
		checks = append(checks, beat.Configured{Check: check, Spec: spec, Edited: d.Edited})
		own := &door{check: check, spec: spec}
		if other := s.doors[spec.ID]; other != nil {
			const why = "%s has the same id, so beats count for neither: give each check its own id"
			own.shared, other.shared = true, true
			s.unusable[check], s.unusable[other.check] = fmt.Sprintf(why, other.check), fmt.Sprintf(why, check)
		} else if spec.ID != "" {
			s.doors[spec.ID] = own
		}
		key, err := secret()
		switch {
		case err == nil:
			s.doors[beat.HashID(beat.Key(key, check.Host)+"/"+check.Test)] = own
		case spec.ID != "":
		case exists && published.Sealed == "" && key == nil:
			lacking = err // Without a cluster key only the nodes with a copy of the file receive its beats, but all judge them.
		default:
			lacking, s.deaf, s.unusable[check] = err, exists && key == nil, "the check has no address: "+err.Error()
		}
	}
	checks = append(checks, s.addPaused(secret)...)
	checks = slices.DeleteFunc(checks, func(c beat.Configured) bool { return s.unusable[c.Check] != "" })
	switch {
	case lacking == nil:
		k.o.Problems.Resolve(problem.KindBeats + " secret")
	case !exists:
		k.report("secret", problem.New(problem.BeatSecretMissing, events.Problem{
			Text:   "cron jobs can't report, because secrets.d/ping is missing",
			Remedy: "to create it, or to get a lost one back, run as root on a node: dmonitor checks " + firstNeedingPing(c).String(),
		}))
	default:
		k.report("secret", problem.New(problem.BeatSecretUnusable, events.Problem{
			Cause:  lacking.Error(),
			Text:   "this node can't receive the beats of heartbeat checks without an id: " + lacking.Error(),
			Remedy: "secrets.d/ping needs a random line, such as that of: openssl rand -hex 32",
		}))
	}
	return s, checks
}

// addPaused adds the addresses of the checks that are paused or switched off, and returns those that have one. Somebody may repair and run
// a job before she resumes its check. A file may say no more than "off: true", so each of these checks may be a job.
func (s *setup) addPaused(secret func() ([]byte, error)) (checks []beat.Configured) {
	for check, p := range s.catalog.Stopped {
		own := &door{check: check, spec: beat.Spec{Methods: p.Methods}, paused: true}
		hasID := p.ID != "" && s.doors[p.ID] == nil // A check that runs may have taken the id over.
		if hasID {
			s.doors[p.ID] = own
		}
		key, err := secret()
		if err == nil {
			s.doors[beat.HashID(beat.Key(key, check.Host)+"/"+check.Test)] = own
		}
		if hasID || err == nil {
			checks = append(checks, beat.Configured{Check: check, Edited: p.Edited})
		}
	}
	return checks
}

// firstNeedingPing returns the first heartbeat check, by name, whose address is derived from the secret.
func firstNeedingPing(c events.Catalog) events.Check {
	for _, check := range slices.SortedFunc(maps.Keys(c.Checks), events.Check.Compare) {
		if pingsecret.CheckNeeds(c.Checks[check]) {
			return check
		}
	}
	return events.Check{}
}

// secret returns the secret of the addresses; one that is too short comes with an error.
func (k *Keeper) secret(c events.Catalog) ([]byte, error) {
	value, err := k.o.Secret(c)
	if err != nil {
		return nil, err
	}
	return []byte(value.Reveal()), beat.ValidateSecret(value)
}

func (k *Keeper) report(key string, p events.Problem) {
	k.o.Problems.Report(problem.KindBeats+" "+key, p)
}

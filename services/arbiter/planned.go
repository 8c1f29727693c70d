package arbiter

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// planEvery is how often the silences and maintenance windows in force are determined. That happens at each full half minute,
	// because windows begin then.
	planEvery = 30 * time.Second
	// silencesEvery is how often all silences are read, in case a message about a new one was lost. They are stored among the
	// remarks of a year.
	silencesEvery = 10 * time.Minute
)

// planned knows the silences and maintenance windows. They decide how time counts, and which blind checks do, but not what is down.
type planned struct {
	hosts  atomic.Pointer[map[string]events.HostFile] // with their maintenance windows
	groups atomic.Pointer[events.Groups]
	checks atomic.Pointer[map[events.Check]events.Definition]
	now    atomic.Pointer[plan]
	edited chan struct{} // hosts or groups have changed
}

// configure has the plan made again with a new configuration.
func (p *planned) configure(c *events.Catalog) {
	p.hosts.Store(&c.Hosts)
	p.groups.Store(&c.Groups)
	p.checks.Store(&c.Checks)
	select {
	case p.edited <- struct{}{}:
	default: // An update is due already.
	}
}

// plan has the silences and maintenance windows that are in force now, or soon.
type plan struct {
	silences []events.Silence
	made     map[string]time.Time // when each of them was made, by its id
	groups   events.Groups
	windows  map[string]time.Time // when the maintenance of a host ends
}

func (p *plan) covers(c events.Check, now time.Time) bool {
	return p != nil && (now.Before(p.windows[c.Host]) ||
		slices.ContainsFunc(p.silences, func(s events.Silence) bool { return p.groups.Silenced(&s, c, now) }))
}

// excuses reports whether an outage counts as planned now. A silence that somebody has made during the outage only stops its notifications.
func (p *plan) excuses(c events.Check, opened, now time.Time) bool {
	applies := func(s events.Silence) bool { return !p.made[s.ID].After(opened) && p.groups.Silenced(&s, c, now) }
	return p != nil && (now.Before(p.windows[c.Host]) || slices.ContainsFunc(p.silences, applies))
}

// silenceDates knows when silences were made. A silence only says when it begins, so that is when the log stored its first version.
type silenceDates struct {
	first map[string]time.Time // by subject
	last  uint64               // the sequence of the last message that was read
}

// read adds what the log has stored since the last call.
func (d *silenceDates) read(ctx context.Context, b *bus.Bus) error {
	return b.Entries(ctx, events.StreamRemarks, events.AllSilences, d.last, time.Time{}, func(m bus.Entry) {
		d.first[m.Subject] = cmp.Or(d.first[m.Subject], m.Time)
		d.last = m.Seq
	})
}

// of returns when some silences were made, by their ids. If this node's copy of the log lags behind, a silence's beginning counts.
func (d *silenceDates) of(silences []events.Silence) map[string]time.Time {
	made := map[string]time.Time{}
	for _, s := range silences {
		made[s.ID] = cmp.Or(d.first[s.Subject()], s.From)
	}
	return made
}

// planFor selects the silences and windows that can cover something before the next call.
func planFor(silences []events.Silence, hosts map[string]events.HostFile, now time.Time) *plan {
	p := &plan{windows: map[string]time.Time{}}
	for _, s := range silences {
		if s.Until.After(now) && s.From.Before(now.Add(2*planEvery)) {
			p.silences = append(p.silences, s)
		}
	}
	catalog := events.Catalog{Hosts: hosts}
	for host := range hosts {
		if _, until, ok := catalog.Maintenance(host, now); ok {
			p.windows[host] = until
		}
	}
	return p
}

// followPlanned updates the plan every half minute and after each new silence or edit, until ctx ends.
func (s *statistics) followPlanned(ctx context.Context) {
	changed := make(chan struct{}, 1)
	notify := func() {
		select {
		case changed <- struct{}{}:
		default: // An update is due already.
		}
	}
	s.bus.OnReconnect(notify)
	sub, err := bus.Subscribe(s.bus, events.AllSilences, func(events.Silence) { notify() })
	if err != nil {
		s.log.Debug().Err(err).Msg("can't subscribe to silences; the statistics learn of new ones up to 10 minutes late")
	} else {
		defer sub.Stop()
	}
	var silences []events.Silence
	var read time.Time
	dates := silenceDates{first: map[string]time.Time{}}
	for {
		if time.Since(read) > silencesEvery {
			if all, err := s.bus.Silences(ctx); err == nil { // else the known ones stay in force
				silences = all
				if dates.read(ctx, s.bus) == nil {
					read = time.Now()
				}
			}
		}
		var hosts map[string]events.HostFile
		if known := s.planned.hosts.Load(); known != nil {
			hosts = *known
		}
		now := s.now()
		p := planFor(silences, hosts, now)
		p.made = dates.of(p.silences)
		if groups := s.planned.groups.Load(); groups != nil {
			p.groups = *groups
		}
		s.planned.now.Store(p)
		next := time.NewTimer(now.Truncate(planEvery).Add(planEvery).Sub(now))
		select {
		case <-next.C:
		case <-s.planned.edited:
		case <-changed:
			read = time.Time{}
			sleep.For(ctx, time.Second) // The silence may not be stored yet.
		case <-ctx.Done():
		}
		next.Stop()
		if ctx.Err() != nil {
			return
		}
	}
}

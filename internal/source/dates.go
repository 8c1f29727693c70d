package source

import (
	"cmp"
	"reflect"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// correctDates corrects files with a date in the future, which would override every later edit on other nodes. Such a file
// counts as edited when a node first read it like this; the bus has that time.
func correctDates(next, stored *events.Contribution, now time.Time) {
	if stored == nil {
		stored = &events.Contribution{}
	}
	now = now.UTC().Truncate(time.Millisecond)
	correct(next.Checks, stored.Checks, now, func(d *events.Definition) (any, []*time.Time) { return d.Check, []*time.Time{&d.Edited} })
	correct(next.Off, stored.Off, now, func(o *events.OffCheck) (any, []*time.Time) { return o.Check, []*time.Time{&o.Edited} })
	recipient := func(r *events.Recipient) (any, []*time.Time) { return r.Address, []*time.Time{&r.Edited} }
	correct(next.Recipients, stored.Recipients, now, recipient)
	correct(next.Channels, stored.Channels, now, recipient)
	correct(next.OnCall, stored.OnCall, now, recipient)
	correct(next.Secrets, stored.Secrets, now, func(s *events.Secret) (any, []*time.Time) { return s.Name, []*time.Time{&s.Edited} })
	correct(next.Logins.People, stored.Logins.People, now, func(p *events.Person) (any, []*time.Time) { return p.Name, []*time.Time{&p.Edited} })
	if p := next.Logins.Provider; p != nil {
		one, was := []events.Provider{*p}, cmp.Or(stored.Logins.Provider, &events.Provider{})
		correct(one, []events.Provider{*was}, now, func(p *events.Provider) (any, []*time.Time) { return nil, []*time.Time{&p.Edited} })
		next.Logins.Provider = &one[0]
	}
	if c := next.Cluster; c != nil {
		one, was := []events.Cluster{*c}, cmp.Or(stored.Cluster, &events.Cluster{})
		correct(one, []events.Cluster{*was}, now, func(c *events.Cluster) (any, []*time.Time) { return nil, []*time.Time{&c.Edited} })
		next.Cluster = &one[0]
	}
	correct(next.Rotas, stored.Rotas, now, func(r *events.Rota) (any, []*time.Time) { return r.Name, []*time.Time{&r.Edited} })
	correct(next.Inbound, stored.Inbound, now, func(in *events.Inbound) (any, []*time.Time) { return in.Name, []*time.Time{&in.Edited} })
	correct(next.Pages, stored.Pages, now, func(p *events.StatusPage) (any, []*time.Time) { return p.Name, []*time.Time{&p.Edited} })
	correct(next.Hosts, stored.Hosts, now, func(h *events.HostFile) (any, []*time.Time) { return h.Host, []*time.Time{&h.Edited, &h.Planned} })
}

// correct does this for one kind of entry. Fields returns an entry's key and pointers to its dates.
func correct[T any](next, stored []T, now time.Time, fields func(*T) (key any, dates []*time.Time)) {
	without := func(entry T) T {
		_, dates := fields(&entry)
		for _, d := range dates {
			*d = time.Time{}
		}
		return entry
	}
	var at map[any]int // the entries of stored, by key; only made if a date is wrong
	for i := range next {
		key, dates := fields(&next[i])
		for n, date := range dates {
			if !date.After(now) {
				continue
			}
			*date = now
			if at == nil {
				at = make(map[any]int, len(stored))
				for k := range stored {
					was, _ := fields(&stored[k])
					at[was] = k
				}
			}
			if k, ok := at[key]; ok {
				old := stored[k]
				if _, before := fields(&old); !before[n].IsZero() && !before[n].After(now) && reflect.DeepEqual(without(old), without(next[i])) {
					*date = *before[n]
				}
			}
		}
	}
}

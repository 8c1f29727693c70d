// Package membership remembers which hosts were in which groups, and when. So the report of a group has a host for the time that it was in
// the group, also after it was renamed, removed, or moved to another one. It is pure.
//
// Nobody knows what was before History.Since. The hosts that were in a group then count as having been there always.
package membership

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// MaxEnded is how many ended stays are remembered for each group. A program may list other hosts every minute.
const MaxEnded = 2000

// forever is the end of a host's last period.
var forever = time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)

// History has the groups of all hosts. The zero value has recorded nothing.
type History struct {
	Since     time.Time            `json:"since"`               // when the recording began
	Hosts     map[string][]Stay    `json:"hosts,omitempty"`     // by name in lower case
	Forgotten map[string]time.Time `json:"forgotten,omitempty"` // by group: the stays that ended until then are dropped
}

// Stay is a time in which a host was in a group.
type Stay struct {
	Group string    `json:"group"`
	From  time.Time `json:"from,omitzero"`  // zero: it was there when the recording began
	Until time.Time `json:"until,omitzero"` // zero: it is still there
}

// With returns the history in which these are the groups from now on, and reports whether that is a change. It leaves h as it is.
func (h History) With(groups events.Groups, now time.Time) (next History, changed bool) {
	now = now.UTC().Truncate(time.Millisecond)
	next = History{Since: h.Since, Hosts: map[string][]Stay{}, Forgotten: map[string]time.Time{}}
	maps.Copy(next.Forgotten, h.Forgotten)
	for host, stays := range h.Hosts {
		for _, s := range stays {
			if s.Until.IsZero() && !groups.Has(s.Group, host) {
				s.Until = moment.Later(now, s.From)
				changed = true
			}
			next.Hosts[host] = append(next.Hosts[host], s)
		}
	}
	joined := now
	if h.Since.IsZero() {
		next.Since = now
		joined = time.Time{}
		changed = true
	}
	for _, group := range slices.Sorted(maps.Keys(groups)) {
		isOpen := func(s Stay) bool { return s.Group == group && s.Until.IsZero() }
		for host := range groups[group] {
			if !slices.ContainsFunc(next.Hosts[host], isOpen) {
				next.Hosts[host] = append(next.Hosts[host], Stay{Group: group, From: joined})
				changed = true
			}
		}
	}
	next.forget()
	return next, changed
}

// forget drops the oldest stays of the groups that have too many.
func (h *History) forget() {
	ends := map[string][]time.Time{}
	for _, stays := range h.Hosts {
		for _, s := range stays {
			if !s.Until.IsZero() {
				ends[s.Group] = append(ends[s.Group], s.Until)
			}
		}
	}
	limits := map[string]time.Time{}
	for group, all := range ends {
		if len(all) > MaxEnded {
			slices.SortFunc(all, time.Time.Compare)
			limits[group] = all[len(all)-MaxEnded-1]
		}
	}
	maps.Copy(h.Forgotten, limits)
	isTooOld := func(s Stay) bool { return !s.Until.IsZero() && !s.Until.After(limits[s.Group]) }
	for host, stays := range h.Hosts {
		h.Hosts[host] = slices.DeleteFunc(stays, isTooOld)
	}
	maps.DeleteFunc(h.Hosts, func(_ string, stays []Stay) bool { return len(stays) == 0 })
}

// KnownSince returns from when on the history knows all hosts of a group.
func (h History) KnownSince(group string) time.Time { return moment.Later(h.Since, h.Forgotten[group]) }

// Period is a time in which a host neither joined nor left a group.
type Period struct {
	From, Until time.Time
	Groups      events.Groups // has only this host
}

// Periods returns the periods of a host, the oldest first. They leave no gap, from the zero time until the year 9999.
func (h History) Periods(host string) []Period {
	host = strings.ToLower(host)
	bounds := []time.Time{{}, forever}
	for _, s := range h.Hosts[host] {
		bounds = append(bounds, s.From, s.Until)
	}
	slices.SortFunc(bounds, time.Time.Compare)
	bounds = slices.CompactFunc(bounds, time.Time.Equal)
	all := make([]Period, len(bounds)-1)
	for i := range all {
		p := Period{From: bounds[i], Until: bounds[i+1], Groups: events.Groups{}}
		for _, s := range h.Hosts[host] {
			hasLeft := !s.Until.IsZero() && !s.Until.After(p.From)
			if !s.From.After(p.From) && !hasLeft {
				p.Groups[s.Group] = map[string]bool{host: true}
			}
		}
		all[i] = p
	}
	return all
}

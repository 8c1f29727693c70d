package cause

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// together is the longest time between the failures of hosts that fail together.
const together = time.Minute

// Crowds finds the hosts that failed together and have one address or one router. An outage costs the same however many there are. The
// zero value has none.
type Crowds struct {
	all    map[crowdKey][]*crowd // at most a few begin in one minute
	places map[events.Check][2]*crowd
	grown  map[*crowd]bool
}

type crowdKey struct {
	address netip.Addr
	router  bool
	minute  int64 // of its first failure
}

type crowd struct {
	crowdKey
	first, last time.Time
	hosts       map[string]int        // the number of checks of each, including those whose outage has ended
	open        map[events.Check]bool // the others
}

// Place notes what is known about an open outage whose present fault began at some time, and returns what it shares with others, or nil.
func (c *Crowds) Place(check events.Check, began time.Time, found Finding) *events.Shared {
	if c.all == nil {
		c.all, c.places, c.grown = map[crowdKey][]*crowd{}, map[events.Check][2]*crowd{}, map[*crowd]bool{}
	}
	places := c.places[check]
	var shared *events.Shared
	for i, address := range []netip.Addr{found.Address, found.Router} {
		if in := places[i]; in != nil && (in.address != address && address.IsValid() || !in.fits(began)) {
			in.hosts[check.Host]--
			if in.hosts[check.Host] == 0 {
				delete(in.hosts, check.Host)
			}
			c.leave(check, in)
			places[i] = nil
		}
		if !address.IsValid() {
			continue
		}
		if places[i] == nil {
			places[i] = c.join(check, crowdKey{address, i == 1, began.Unix() / 60}, began)
		}
		if s := places[i].shared(); s.Hosts > 1 && (shared == nil || s.Hosts > shared.Hosts) {
			shared = s
		}
	}
	c.places[check] = places
	return shared
}

func (c *Crowds) join(check events.Check, key crowdKey, began time.Time) *crowd {
	var in *crowd
	for _, minute := range []int64{key.minute - 1, key.minute, key.minute + 1} {
		for _, other := range c.all[crowdKey{key.address, key.router, minute}] {
			if in == nil && other.fits(began) {
				in = other
			}
		}
	}
	if in == nil {
		in = &crowd{crowdKey: key, first: began, last: began, hosts: map[string]int{}, open: map[events.Check]bool{}}
		c.all[key] = append(c.all[key], in)
	}
	in.first, in.last, in.open[check] = moment.Earlier(in.first, began), moment.Later(in.last, began), true
	in.hosts[check.Host]++
	if in.hosts[check.Host] == 1 && len(in.hosts) > 1 {
		c.grown[in] = true
	}
	return in
}

func (c *crowd) fits(began time.Time) bool {
	return moment.Later(c.last, began).Sub(moment.Earlier(c.first, began)) <= together
}

func (c *Crowds) leave(check events.Check, in *crowd) {
	delete(in.open, check)
	if len(in.open) > 0 {
		return
	}
	delete(c.grown, in)
	c.all[in.crowdKey] = slices.DeleteFunc(c.all[in.crowdKey], func(other *crowd) bool { return other == in })
	if len(c.all[in.crowdKey]) == 0 {
		delete(c.all, in.crowdKey)
	}
}

// End notes that the outage of a check has ended.
func (c *Crowds) End(check events.Check) {
	for _, in := range c.places[check] {
		if in != nil {
			c.leave(check, in)
		}
	}
	delete(c.places, check)
	if len(c.places) == 0 {
		*c = Crowds{} // Maps don't shrink.
	}
}

// Grown returns the checks that more hosts have joined since its last call.
func (c *Crowds) Grown() (checks []events.Check) {
	for in := range c.grown {
		for check := range in.open {
			checks = append(checks, check)
		}
	}
	clear(c.grown)
	return checks
}

func (c *crowd) shared() *events.Shared {
	if c.router {
		return &events.Shared{Hosts: len(c.hosts), Router: c.address.String()}
	}
	return &events.Shared{Hosts: len(c.hosts), Address: c.address.String()}
}

func sharedSentence(s *events.Shared) string {
	if s == nil {
		return ""
	}
	all := "All"
	if s.Hosts == 2 {
		all = "Both"
	}
	if s.Router != "" {
		return fmt.Sprintf(" %d hosts failed in the same minute. %s are behind %s.", s.Hosts, all, s.Router)
	}
	return fmt.Sprintf(" %d hosts failed in the same minute. %s have the address %s.", s.Hosts, all, s.Address)
}

// sentence returns the text without what is shared.
func sentence(w *events.Where) string { return strings.TrimSuffix(w.Text, sharedSentence(w.Shared)) }

// WithShared returns a copy of a conclusion that says what is shared; nil for nil.
func WithShared(w *events.Where, s *events.Shared) *events.Where {
	if w == nil {
		return nil
	}
	return &events.Where{Kind: w.Kind, Text: sentence(w) + sharedSentence(s), Shared: s, Evidence: w.Evidence}
}

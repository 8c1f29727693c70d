package quiet

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// parentsOf lists the checks of a host's parents: the host can't be reached while all of them are down. The list is empty if
// the host has no parents, if one of them isn't checked, so that nobody knows whether it is down, or if one of them is itself
// behind the host.
func (b *Book) parentsOf(host string) []events.Check {
	if all, known := b.parents[host]; known {
		return all
	}
	all := cover.Parents(&b.catalog, host, b.ChecksOf)
	b.parents[host] = all
	return all
}

// Parents returns the checks whose outages may cover a check's.
func (b *Book) Parents(c events.Check) []events.Check { return b.mayCover(c) }

// ParentsUp returns those of them that aren't known to be down.
func (b *Book) ParentsUp(c events.Check) []events.Check {
	return slices.DeleteFunc(slices.Clone(b.mayCover(c)), b.Down)
}

// Definition returns the definition of a check, and whether it is configured.
func (b *Book) Definition(c events.Check) (def events.Definition, ok bool) {
	def, ok = b.catalog.Checks[c]
	return def, ok
}

// backSince reports whether all parents are down. If not, back is when that ended; zero if they never were.
func (b *Book) backSince(parents []events.Check) (back time.Time, down bool) {
	down = true
	for _, c := range parents {
		if b.Down(c) {
			continue
		}
		var at time.Time
		if x := b.last(c); x != nil {
			at = x.closed
		}
		if down || at.Before(back) {
			back = at
		}
		down = false
	}
	return back, down
}

// backAsOf returns when some parents ceased to be all down, like backSince, but ignores the outages that began after a given time.
func (b *Book) backAsOf(parents []events.Check, at time.Time) (back time.Time) {
	for _, c := range parents {
		x := b.lastAsOf(c, at)
		if x == nil {
			return time.Time{}
		}
		back = moment.Sooner(back, x.closed)
	}
	return back
}

// lastAsOf returns the latest outage of a check that had begun by a given time; nil if there is none.
func (b *Book) lastAsOf(c events.Check, at time.Time) *outage {
	if x := b.last(c); x == nil || !x.opened.After(at) {
		return x
	}
	for _, x := range slices.Backward(b.outagesInOrder(c)) {
		if !x.opened.After(at) {
			return x
		}
	}
	return nil
}

// downSince returns when the last of some checks went down. Each of them has an outage.
func (b *Book) downSince(parents []events.Check) (since time.Time) {
	for _, c := range parents {
		since = moment.Later(since, b.last(c).opened)
	}
	return since
}

// mayCover lists the parents of a check's host, unless none of the check's recipients is notified of one of them.
func (b *Book) mayCover(c events.Check) []events.Check {
	if b.audienceOf(c).SparesNobody() {
		return nil
	}
	return b.parentsOf(c.Host)
}

// ParentCheck collects the results of the nodes that check a parent.
type ParentCheck struct {
	agree int
	sites map[string]string // of the nodes that check it, by node
	votes map[string]events.Vote
}

// NewParentCheck takes the sites of the nodes that run the check, and how many sites have to agree that it is down.
func NewParentCheck(agree int, sites map[string]string) *ParentCheck {
	return &ParentCheck{agree: agree, sites: sites, votes: map[string]events.Vote{}}
}

// Result adds the result of a node.
func (l *ParentCheck) Result(node string, v events.Vote) { l.votes[node] = v }

// Up reports whether the check can't be declared down any more, whatever the other nodes report: too few sites are left that
// might say so.
func (l *ParentCheck) Up() bool {
	may := map[string]bool{}
	for node, site := range l.sites {
		if v, answered := l.votes[node]; !answered || v == events.Down {
			may[site] = true
		}
	}
	for node, v := range l.votes {
		if v == events.Up { // Two nodes of a site that contradict each other are no witness.
			delete(may, l.sites[node])
		}
	}
	return len(may) < l.agree
}

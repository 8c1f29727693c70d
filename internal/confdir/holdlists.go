package confdir

import (
	"fmt"
	"path"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A list of hosts that is suddenly empty or much shorter may be a mistake: the inventory didn't answer, or somebody saved half a file. That
// must not end the monitoring of hundreds of hosts. So such a list waits, and meanwhile all hosts stay in force.
// Groups that scale by themselves shrink every evening, and replace their hosts, so only the number of hosts counts.
const (
	// HoldFor is how long a list waits.
	HoldFor = time.Hour
	// leftShare is how short a list must get: it has less than one in so many of its former number of hosts.
	leftShare = 4
)

// HoldLists returns the groups in fresh, in which each list that has shrunk too much also has its hosts of old. Old are the groups in force.
// Hosts that are new in a list count at once. A list waits no longer if accepted returns true for its group. A complete
// list never waits.
func HoldLists(old, fresh []Group, accepted func(group string) bool, now time.Time) []Group {
	inForce := map[string]*Group{}
	for i := range old {
		inForce[old[i].Name] = &old[i]
	}
	all := make([]Group, len(fresh))
	for i, g := range fresh {
		if was := inForce[g.Name]; was != nil && g.Known && g.Complete.IsZero() && !accepted(g.Name) {
			g = hold(was, g, now)
		}
		all[i] = g
	}
	return all
}

func hold(was *Group, g Group, now time.Time) Group {
	has := make(map[string]bool, len(g.Hosts))
	for _, h := range g.Hosts {
		has[strings.ToLower(h)] = true
	}
	var gone []string
	for _, h := range was.Hosts {
		if !has[strings.ToLower(h)] {
			gone = append(gone, h)
		}
	}
	w := events.WaitingList{Since: now, Until: now.Add(HoldFor), Hosts: len(g.Hosts), Gone: len(gone), Of: len(was.Hosts)}
	if was.Waits != nil { // Hosts that were added since then don't make the loss smaller.
		w.Of = was.Waits.Of
		if !tooFew(len(g.Hosts), was.Waits.Hosts) { // Otherwise this is another loss, perhaps in the last minute of the first one's hour.
			w.Since, w.Until = was.Waits.Since, was.Waits.Until
		}
	}
	if !tooFew(len(g.Hosts), w.Of) || !now.Before(w.Until) {
		return g
	}
	g.Waits = &w
	g.Hosts = append(append(make([]string, 0, len(g.Hosts)+len(gone)), g.Hosts...), gone...)
	return g
}

// tooFew reports whether a list that has shrunk to so many hosts may be a mistake.
func tooFew(left, of int) bool { return left*leftShare < of }

// ListOf returns the file with the list of a group, or its directory if there is none.
func ListOf(l events.GroupList) string { return path.Join(GroupsDir, l.Group, l.Source) }

// WhyWaits says in one line why a list of hosts waits, and until when.
func WhyWaits(l events.GroupList) string {
	what := "lacks " + fmt.Sprintf("%d of %s", l.Waits.Gone, events.Count(l.Waits.Of, "host"))
	if l.Waits.Hosts == 0 {
		what = "is suddenly empty, and had " + events.Count(l.Waits.Of, "host")
	}
	return what + "; they stay in force until " + l.Waits.Until.UTC().Format("15:04 UTC")
}

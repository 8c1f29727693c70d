package letter

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/fold"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// maxExtents is of how many tests a message names the extent.
const maxExtents = 3

// Open is an open outage, which an earlier message may have been about.
type Open struct {
	events.Check
	Outage     string
	Title      string // of an alert
	Opened     time.Time
	Hers       bool // the recipient is notified of it
	Escalates  bool // it is hers, and neither acknowledged nor suppressed
	Held       bool // its notification to the recipient still waits
	SamePeople bool // it has the same recipients as the message's first outage

	Acknowledged *events.Remark // set if it is hers, and somebody has acknowledged it
}

// Extent is the tests of a message that are down on several hosts of a group. Each row has all such outages, whatever their causes.
type Extent []fold.Row

// ExtentOf returns the extent of a message's open outages.
func ExtentOf(c *events.Catalog, items []Item, open []Open) Extent {
	own := map[string]bool{}
	for i := range items {
		own[items[i].Outage.Outage] = true
	}
	return ExtentWith(c, open, func(o fold.Outage) bool { return own[o.ID] })
}

// ExtentWith returns the extent of some of the open outages.
func ExtentWith(c *events.Catalog, open []Open, chosen func(fold.Outage) bool) Extent {
	var checks []fold.Outage
	for _, x := range open {
		if _, runs := c.Checks[x.Check]; runs {
			checks = append(checks, fold.Outage{Check: x.Check, ID: x.Outage, Opened: x.Opened})
		}
	}
	var extent Extent
	for _, r := range fold.Rows(c, checks) {
		if slices.ContainsFunc(r.Outages, chosen) && r.Folded() && r.Group != "" {
			extent = append(extent, r)
		}
	}
	return extent[:min(len(extent), maxExtents)]
}

// Others returns the same tests on the groups' other hosts.
func (e Extent) Others(c *events.Catalog) (all []events.Check) {
	for _, r := range e {
		down := r.Hosts()
		for host := range c.Groups[r.Group] {
			if _, isDown := slices.BinarySearch(down, host); !isDown {
				all = append(all, events.Check{Host: host, Test: r.Name()})
			}
		}
	}
	return all
}

// Sentence returns "health is DOWN on all 15 hosts of @api.", or nothing. If latest is nil, it claims nothing about the other hosts.
func (e Extent) Sentence(c *events.Catalog, latest fold.Latest, now time.Time) string {
	if len(e) == 0 {
		return ""
	}
	var parts []string
	for _, r := range e {
		measured := fold.Measure(c, r.Outages, latest, now)
		parts = append(parts, r.Name()+" is DOWN on "+r.Where(measured))
		if rest := r.Rest(measured); rest != "" {
			parts = append(parts, rest)
		}
	}
	return line(strings.Join(parts, "; ")) + "."
}

// extent returns the line of a mail that names the extent, if there is one.
func (o Options) extent() []fact {
	if o.Extent == "" {
		return nil
	}
	return []fact{{"Extent", o.Extent}}
}

// earlier returns the outages of other messages that the button of this one acknowledges, too.
func (o Options) earlier(lines []*outageLine) (all []Open) {
	if !slices.ContainsFunc(lines, (*outageLine).answerable) {
		return nil
	}
	own := map[string]bool{}
	for _, x := range lines {
		own[x.outage] = true
	}
	for _, x := range o.Earlier {
		ofOwnHost := o.Host.has(x) // The message has those anyway.
		if x.Escalates && !x.Held && x.SamePeople && !own[x.Outage] && !ofOwnHost {
			all = append(all, x)
		}
	}
	return all
}

// Remaining says where the tests of a message's ended outages are still down in their groups: "health is still DOWN on api05." If several
// have ended and none is left, it says that.
func Remaining(c *events.Catalog, items []Item, open []Open) string {
	ended := map[string]bool{} // The outbox may not know yet.
	counts := map[fold.Kind]int{}
	for i := range items {
		o := &items[i].Outage
		ended[o.Outage] = true
		if _, runs := c.Checks[o.Check]; runs && o.Event == events.Closed && len(c.Hosts[o.Host].Groups) > 0 {
			group := cmp.Or(c.Checks[o.Check].Group, c.Hosts[o.Host].Groups[0])
			counts[fold.Kind{Group: group, Name: o.Test}]++
		}
	}
	var still, over []string
	for kind, n := range counts {
		var left []Open
		for _, x := range open {
			if x.Test == kind.Name && c.Groups[kind.Group][x.Host] && !ended[x.Outage] {
				left = append(left, x)
			}
		}
		if len(left) > 0 {
			still = append(still, kind.Name+" is still DOWN on "+herHosts(left)+".")
		} else if n > 1 {
			over = append(over, kind.Name+" is no longer DOWN on any host of @"+kind.Group+".")
		}
	}
	slices.Sort(still)
	slices.Sort(over)
	all := slices.Concat(still, over)
	return line(strings.Join(all[:min(len(all), maxExtents)], " "))
}

// herHosts names the hosts of the recipient's outages, and only counts the rest: they may be another customer's.
func herHosts(open []Open) string {
	var names []string
	for _, x := range open {
		if x.Hers && len(names) < shortNames {
			names = append(names, x.Host)
		}
	}
	rest := events.Count(len(open)-len(names), "other host")
	switch len(names) {
	case 0:
		return rest
	case len(open):
		return few(names)
	default:
		return few(names) + " and " + rest
	}
}

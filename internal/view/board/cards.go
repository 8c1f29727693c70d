package board

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/rotatext"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/reach"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Card is a host with outages.
type Card struct {
	Span                // the outage that stands for all: the oldest one that needs somebody, or else the oldest
	Down     []Span     // all outages of the host that don't follow from another host's
	Children []Span     // the outages that follow from these
	Others   []HostTest // the host's other checks
	Now      []events.NodeVote
	Next     *NextStep // who is notified next if nobody acknowledges; nil: nobody, or it isn't sure
}

// NextStep is the next step of an escalation.
type NextStep struct {
	Who string
	Due time.Time
}

// HostTest is a check of a known host.
type HostTest struct {
	Test  string
	State Shown
}

// needsSomebody reports whether an open outage is neither acknowledged nor suppressed by a silence or maintenance.
func (s Span) needsSomebody() bool { return s.Quiet == nil && s.unacknowledged() }

// Calm reports whether nobody has to act.
func (c Card) Calm() bool { return !c.needsSomebody() }

// Unacknowledged counts the host's outages that nobody has acknowledged.
func (c Card) Unacknowledged() (n int) {
	for _, s := range c.Down {
		if s.unacknowledged() {
			n++
		}
	}
	return n
}

// Output returns what a node that reports down says now, or else what it said at the beginning.
func (c Card) Output() string {
	if c.Alert != nil {
		return c.Alert.Description
	}
	if v := worst(c.Now); v.Vote == events.Down {
		return v.Output
	}
	return worst(c.Votes).Output
}

// Diagnosed returns the outage whose sentence the card shows: the one that stands for all, or else the first that has one; nil: none has.
func (c Card) Diagnosed() *Span {
	if c.Where != nil {
		return &c.Span
	}
	if i := slices.IndexFunc(c.Down, func(s Span) bool { return s.Where != nil }); i >= 0 {
		return &c.Down[i]
	}
	return nil
}

// HostsBehind lists the hosts of the children.
func (c Card) HostsBehind() []string { return Group{Children: c.Children}.Hosts() }

// Cards is the open outages by host.
type Cards struct {
	First   []Card // those that need somebody come first, and of them the newest
	More    int    // cards that are left out
	Hosts   int    // with outages, also behind others
	Waiting int    // outages that need somebody
}

// Cards returns at most so many cards for the outages of an overview.
func (b *Board) Cards(o Overview, most int) (out Cards) {
	var cards []Card
	at, hosts := map[string]int{}, map[string]bool{}
	for _, s := range o.Open {
		hosts[s.Host] = true
	}
	for _, g := range o.Groups() { // the newest first
		i, ok := at[g.Host]
		if !ok {
			i, at[g.Host], cards = len(cards), len(cards), append(cards, Card{Span: g.Span})
		}
		c := &cards[i]
		c.Down, c.Children = append(c.Down, g.Span), append(c.Children, g.Children...)
		if needs := g.needsSomebody(); needs && c.Calm() || needs != c.Calm() && g.Opened.Before(c.Opened) {
			c.Span = g.Span
		}
		if g.needsSomebody() {
			out.Waiting++
		}
	}
	for _, calm := range []bool{false, true} {
		for i := range cards {
			if len(out.First) < most && cards[i].Calm() == calm {
				out.First = append(out.First, cards[i])
			}
		}
	}
	out.More, out.Hosts = len(cards)-len(out.First), len(hosts)
	nodes, state := b.columns(o.Now), b.shown(o.Now)
	for i := range out.First {
		b.complete(&out.First[i], nodes, state, o.Now)
	}
	return out
}

func (b *Board) complete(c *Card, nodes []string, state func(events.Check) Shown, now time.Time) {
	slices.SortFunc(c.Down, checksFirst)
	slices.SortFunc(c.Children, func(x, y Span) int { return cmp.Or(Natural(x.Host, y.Host), Natural(x.Test, y.Test)) })
	for _, test := range b.testsOf(c.Host) {
		if !slices.ContainsFunc(c.Down, func(s Span) bool { return s.Test == test }) {
			c.Others = append(c.Others, HostTest{test, state(events.Check{Host: c.Host, Test: test})})
		}
	}
	c.Now = b.VotesNow(c.Check, nodes, now)
	if c.Calm() || c.WaitIgnored {
		return
	}
	catalog := c.In(b.catalog, c.Check)
	resumed := reach.Resumed(catalog, slices.Collect(maps.Values(b.silences)), b.catalog.Hosts[c.Host].Windows, c.Check, reach.Undoing(c.Outage, c.Remarks))
	isOther := func(r events.Remark) bool {
		return r.Kind != events.Reminded && r.Kind != events.Commented && r.Cause != events.ByFor
	}
	if resumed.IsZero() && slices.ContainsFunc(c.Remarks, isOther) {
		return // Other remarks may move the escalation.
	}
	sent, failed := c.Notified()
	recipients := reach.RecipientsIf(c.inNet, catalog, c.Check)
	for _, step := range reach.Escalation(b.catalog, recipients, c.afterWait(), resumed, now, slices.Concat(sent, failed)) {
		if step.Due.After(now) && len(step.To) > 0 {
			c.Next = &NextStep{rotatext.Step(strings.Join(step.To, ", "), step.Name, step.Number), step.Due}
			return
		}
	}
}

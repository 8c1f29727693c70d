package board

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/fold"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Card is a host with outages, or a folded row.
type Card struct {
	Span                // the outage that stands for all: the oldest one that needs somebody, or else the oldest
	Down     []Span     // all outages of the host that don't follow from another host's
	Children []Span     // the outages that follow from these
	Others   []HostTest // the host's other checks
	Now      []events.NodeVote
	Next     *NextStep // who is notified next if nobody acknowledges; nil: nobody, or it isn't sure
	Folded   *Folded   // nil for a host. Otherwise Down has the row's outages.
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

// NotesDiffer reports whether some of the card's outages have another note than the one that stands for all.
func (c Card) NotesDiffer() bool {
	return slices.ContainsFunc(c.Down, func(s Span) bool { return s.Note != c.Note })
}

// mostBrief is how many cards get one line each, after the first ones.
const mostBrief = 48

// Cards is the open outages, folded or by host.
type Cards struct {
	First   []Card     // those that need somebody come first; see foldedCards
	Brief   []Card     // the next ones, in the same order
	More    int        // outages on the cards that are left out
	Hosts   int        // with outages, also behind others
	Waiting int        // outages that need somebody
	All     []OutageOn // see forAll
}

// Cards returns the cards for the outages of an overview. At most so many are among the first.
func (b *Board) Cards(o Overview, most int) (out Cards) {
	hosts := map[string]bool{}
	for _, s := range o.Open {
		hosts[s.Host] = true
	}
	out.Hosts = len(hosts)
	cards := b.foldedCards(o)
	for _, c := range cards {
		if !c.Calm() {
			out.Waiting += len(c.Outages())
		}
	}
	out.First, cards = b.choose(cards, most)
	out.Brief, cards = b.choose(cards, mostBrief)
	for _, c := range cards {
		out.More += len(c.Down) + len(c.Children)
	}
	b.completeAll(o.Now, out.First, out.Brief)
	out.All = b.forAll(slices.Concat(out.First, out.Brief))
	return out
}

// CardsOf returns one card with all outages of a host, if it has any.
func (b *Board) CardsOf(host string, now time.Time) Cards {
	cards := gather(b.OpenOf(host, now).Groups(), func(*Group) place { return place{host: host} })
	b.completeAll(now, cards)
	return Cards{First: cards}
}

// place says on which card an outage is.
type place struct {
	row        *Folded
	host, test string
}

// gather puts outages on cards, and keeps their order.
func gather(groups []Group, placeOf func(*Group) place) (cards []Card) {
	at := map[place]int{}
	for i := range groups {
		g := &groups[i]
		p := placeOf(g)
		if _, known := at[p]; !known {
			at[p] = len(cards)
			cards = append(cards, Card{Span: g.Span, Folded: p.row})
		}
		c := &cards[at[p]]
		c.Down = append(c.Down, g.Span)
		c.Children = append(c.Children, g.Children...)
		if g.outranks(&c.Span) {
			c.Span = g.Span
		}
	}
	return cards
}

// outranks reports whether an outage should stand for its card instead of another one.
func (s *Span) outranks(other *Span) bool {
	if s.needsSomebody() != other.needsSomebody() {
		return s.needsSomebody()
	}
	return s.Opened.Before(other.Opened)
}

// choose returns at most so many cards, with those that need somebody first.
func (b *Board) choose(cards []Card, most int) (chosen, left []Card) {
	kind := func(c Card) fold.Kind {
		return fold.KindOf(&b.catalog, fold.Outage{Check: c.Check, Alert: c.Alert, ReportedBy: c.ReportedBy})
	}
	for _, calm := range []bool{false, true} {
		some := slices.DeleteFunc(slices.Clone(cards), func(c Card) bool { return c.Calm() != calm })
		shown, others := fold.Limit(some, most-len(chosen), kind)
		chosen = append(chosen, shown...)
		left = append(left, others...)
	}
	return chosen, left
}

func (b *Board) completeAll(now time.Time, lists ...[]Card) {
	nodes, state := b.columns(now), b.shown(now)
	for _, cards := range lists {
		for i := range cards {
			b.complete(&cards[i], nodes, state, now)
		}
	}
}

func (b *Board) complete(c *Card, nodes []string, state func(events.Check) Shown, now time.Time) {
	slices.SortFunc(c.Down, func(x, y Span) int {
		if x.Host != y.Host {
			return Natural(x.Host, y.Host)
		}
		return checksFirst(x, y)
	})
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
	resumed := oncall.Resumed(catalog, slices.Collect(maps.Values(b.silences)), b.catalog.Hosts[c.Host].Windows, c.Check, oncall.Undoing(c.Outage, c.Remarks))
	isOther := func(r events.Remark) bool {
		return r.Kind != events.Reminded && r.Kind != events.Commented && r.Cause != events.ByFor
	}
	if resumed.IsZero() && slices.ContainsFunc(c.Remarks, isOther) {
		return // Other remarks may move the escalation.
	}
	sent, failed := c.Notified()
	recipients := oncall.RecipientsIf(c.inNet, catalog, c.Check)
	for _, step := range oncall.ResumedEscalation(b.catalog, recipients, c.afterWait(), resumed, now, slices.Concat(sent, failed)) {
		if step.Due.After(now) && len(step.To) > 0 {
			c.Next = &NextStep{oncall.StepName(strings.Join(step.To, ", "), step.Name, step.Number), step.Due}
			return
		}
	}
}

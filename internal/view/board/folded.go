package board

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/fold"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Folded describes a card that has equal outages, instead of the outages of one host.
type Folded struct {
	fold.Row
	Extents []events.Extent
}

// Key identifies the row. It stays the same while outages join and leave.
func (f Folded) Key() string {
	sum := sha256.Sum256([]byte(f.Likeness()))
	return fmt.Sprintf("%x", sum[:6])
}

// Subject says what fails where: "health on all 15 hosts of @api".
func (f Folded) Subject() string { return f.Name() + " on " + f.Where(f.Extents) }

// Find returns a search that finds the row's outages, and maybe others of their kind.
func (f Folded) Find() string {
	switch kind := f.Kind(); {
	case kind.Sender != "":
		return kind.Name
	case kind.Group != "":
		return "down " + events.GroupPrefix + kind.Group + "/" + kind.Name
	default:
		return "down */" + kind.Name
	}
}

// Extents says how far the failures in groups reach. The board must have the whole catalog.
func (b *Board) Extents(now time.Time) []events.Extent {
	var open []fold.Outage
	for _, s := range b.spans {
		if _, configured := b.catalog.Checks[s.Check]; configured && s.isOpen() {
			open = append(open, fold.Outage{Check: s.Check, Opened: s.Opened})
		}
	}
	return fold.Measure(&b.catalog, open, func(c events.Check) []events.NodeVote { return b.Latest(c, now) }, now)
}

// foldedCards returns a card for each folded row, and one for each host with other outages. Usually the newest is the first. If a row is
// folded, the oldest is: in a large outage, that one is the likely cause.
func (b *Board) foldedCards(o Overview) []Card {
	groups := o.Groups()
	open := make([]fold.Outage, len(groups))
	for i := range groups {
		s := &groups[i].Span
		open[i] = fold.Outage{Check: s.Check, ID: s.Outage, Opened: s.Opened, Output: s.LatestOutput(), Alert: s.Alert, ReportedBy: s.ReportedBy, Apart: b.handling(s)}
	}
	extents := b.Extents(o.Now)
	rowOf := map[string]*Folded{}
	inRows := map[string]bool{} // hosts
	for _, row := range fold.Rows(&b.catalog, open) {
		if !row.Folded() {
			continue
		}
		folded := &Folded{row, extents}
		for _, one := range row.Outages {
			rowOf[one.ID] = folded
			inRows[one.Host] = true
		}
	}
	if len(rowOf) > 0 {
		slices.SortStableFunc(groups, func(x, y Group) int { return x.Opened.Compare(y.Opened) })
	}
	return gather(groups, func(g *Group) place {
		switch {
		case rowOf[g.Outage] != nil:
			return place{row: rowOf[g.Outage]}
		case inRows[g.Host]: // The buttons of a host's card would reach into the folded row.
			return place{host: g.Host, test: g.Test}
		default:
			return place{host: g.Host}
		}
	})
}

// handling returns who is notified of an outage and who has it, in a form to compare. A card says that once for all its outages.
func (b *Board) handling(s *Span) string {
	_, failed := s.Notified()
	facts := []any{b.audience(s), failed, s.HasWait(), s.Flapping(), s.Withheld() != ""}
	if by := s.Acknowledged(); by != nil {
		facts = append(facts, by.By, by.Reason, by.Ends.IsZero())
	}
	if q := s.Quiet; q != nil {
		facts = append(facts, q.Cause, q.By, q.Because)
	}
	return fmt.Sprintln(facts...)
}

// audience returns the recipients of an outage, in a form to compare.
func (b *Board) audience(s *Span) string {
	names := oncall.AsConfigured(oncall.RecipientsIf(s.inNet, s.In(b.catalog, s.Check), s.Check))
	slices.Sort(names)
	return strings.Join(names, " ")
}

// OutageOn is an outage's id with its host, on which people's rights depend.
type OutageOn struct{ ID, Host string }

// Outages lists what the card's buttons are for: the outages that need somebody, or all if none does.
func (c Card) Outages() (all []OutageOn) {
	calm := c.Calm()
	for i := range c.Down {
		if s := &c.Down[i]; calm || s.needsSomebody() {
			all = append(all, OutageOn{s.Outage, s.Host})
		}
	}
	return all
}

// isSuppressed reports whether an outage wakes nobody for now, so that "Acknowledge all" skips it. A flapping check still escalates.
func (s *Span) isSuppressed() bool {
	isWithheld := s.Withheld() != "" && s.last(events.Suppressed).Cause != events.ByFlapping
	return s.Quiet != nil || s.HasWait() || isWithheld
}

// forAll lists what one button for all these cards acknowledges. It lists nothing if a single card's button does the same, or if the
// recipients differ: nobody should end another team's escalation in passing.
func (b *Board) forAll(cards []Card) (all []OutageOn) {
	audiences := map[string]bool{}
	ringing := map[int]bool{}
	for i := range cards {
		for j := range cards[i].Down {
			s := &cards[i].Down[j]
			if s.needsSomebody() && !s.isSuppressed() {
				all = append(all, OutageOn{s.Outage, s.Host})
				audiences[b.audience(s)] = true
				ringing[i] = true
			}
		}
	}
	if len(ringing) < 2 || len(audiences) > 1 {
		return nil
	}
	return all
}

// Changes reports whether an order for many outages applies to one of them now, and returns its check. Since the page was shown, the outage may
// have ended, or a colleague may have acknowledged or silenced it.
func (b *Board) Changes(order events.OrderKind, outage string, now time.Time) (events.Check, bool) {
	s := b.spans[outage]
	switch {
	case s == nil || !s.isOpen():
		return events.Check{}, false
	case order == events.OrderUnacknowledge:
		return s.Check, s.Acknowledged() != nil
	case s.Postponed():
		return s.Check, true
	default:
		return s.Check, s.unacknowledged() && b.quietWith(s.Report, s.Check, now) == nil
	}
}

package unheard

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A host that answers isn't cut off, whatever the checks of its parents say. Package cover has the rule.

// Troubled takes the last event about a problem of dmonitor itself. A blind check has no outage, but doesn't show that its host answers.
func (w *Witness) Troubled(t *events.Trouble) {
	switch {
	case t.Kind != events.TroubleBlind:
	case t.Event == events.Ended:
		w.blindUntil = t.Time
	default:
		w.blind = *t
		w.blindUntil = time.Time{}
	}
}

// notUp returns up to when a check was down, blind, or perhaps not configured. The witness knows only its last outage, so it finds an
// answer no earlier than a mailer does.
func (w *Witness) notUp(check events.Check, parents cover.Down) (all []cover.Down) {
	if edited := w.catalog.Checks[check].Edited; !edited.IsZero() {
		all = append(all, cover.Down{Until: edited})
	}
	if last := w.last[check]; last != nil {
		all = append(all, cover.Down{Until: last.closed})
	}
	if cover.MayBeBlind(&w.blind, check) {
		all = append(all, cover.BlindDuring(&w.blind, cover.Down{Until: w.blindUntil}, parents))
	}
	return all
}

// hostHasAnswered reports whether an outage's host has answered during the outage of its parents, and notes when.
func (v *covers) hostHasAnswered(c *outageCase, parents parentsOutage) bool {
	if c.hostAnswered.After(parents.down) {
		return true
	}
	witnesses := cover.Witnesses(&v.catalog, c.Host, v.checksOfHost)
	outage := cover.Down{From: parents.down, Until: parents.back}
	answer, found := cover.FirstAnswer(witnesses, outage, func(witness events.Check) []cover.Down { return v.notUp(witness, outage) })
	if !found || v.now.Before(answer.At) {
		return false
	}
	c.hostAnswered = answer.At
	return true
}

package quiet

import (
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A host that answers isn't cut off, whatever the checks of its parents say. Package cover has the rule.

// blindness is the latest time in which too few nodes could run some checks. They had no outage then, but their hosts haven't answered.
type blindness struct {
	during cover.Down
	listed events.Trouble // No event says that one of them runs again while others don't.
}

// Trouble adds the latest event about a problem of dmonitor itself. Only blind checks matter.
func (b *Book) Trouble(t *events.Trouble) {
	if t.Kind != events.TroubleBlind {
		return
	}
	if t.Event == events.Ended {
		b.blind.during.Until = moment.Sooner(b.blind.during.Until, t.Time)
		return
	}
	b.blind = blindness{during: cover.Down{From: t.Began}, listed: *t}
}

// notUp returns when a check was down, blind, or not configured yet.
func (b *Book) notUp(c events.Check, parents cover.Down) (all []cover.Down) {
	last := b.last(c)
	for _, x := range b.checks[c] {
		if x == last || !x.closed.IsZero() {
			all = append(all, x.span())
		}
	}
	if b.wasBlind(c) {
		all = append(all, cover.BlindDuring(&b.blind.listed, b.blind.during, parents))
	}
	if added, isNew := b.added[c]; isNew {
		all = append(all, cover.Down{Until: added})
	}
	return all
}

// wasBlind reports whether the latest event about blind checks may mean a check, and the check hasn't recovered since.
func (b *Book) wasBlind(c events.Check) bool {
	last := b.last(c)
	hasRunSince := last != nil && last.closed.After(b.blind.listed.Time)
	return cover.MayBeBlind(&b.blind.listed, c) && !hasRunSince
}

func (b *Book) witnessesOf(host string) []events.Check {
	all, known := b.witnesses[host]
	if !known {
		all = cover.Witnesses(&b.catalog, host, b.ChecksOf)
		b.witnesses[host] = all
	}
	return all
}

// firstAnswer returns when a check's host has answered, or will have, during the latest outage of its parents.
func (b *Book) firstAnswer(c events.Check) (cover.Answer, bool) {
	parents := b.mayCover(c)
	back, down := b.backSince(parents)
	wereNeverDown := !down && back.IsZero()
	if len(parents) == 0 || wereNeverDown {
		return cover.Answer{}, false
	}
	outage := cover.Down{From: b.downSince(parents), Until: back}
	return cover.FirstAnswer(b.witnessesOf(c.Host), outage, func(witness events.Check) []cover.Down { return b.notUp(witness, outage) })
}

// answeredBy is firstAnswer for an answer that has come by a given time.
func (b *Book) answeredBy(c events.Check, at time.Time) (cover.Answer, bool) {
	answer, found := b.firstAnswer(c)
	return answer, found && !at.Before(answer.At)
}

// mayAnswerAt returns when to look again whether a check's host has answered; zero: there is no need to. A check that recovers needs
// cover.AnswersAfter, so its event doesn't have to wake the host's other checks.
func (b *Book) mayAnswerAt(c events.Check, now time.Time) time.Time {
	parents := b.mayCover(c)
	if _, down := b.backSince(parents); len(parents) == 0 || !down {
		return time.Time{}
	}
	switch answer, found := b.firstAnswer(c); {
	case !found:
		return now.Add(cover.AnswersAfter)
	case answer.At.After(now):
		return answer.At
	default:
		return time.Time{}
	}
}

// butItAnswers says, after a semicolon, why the parents no longer cover an outage; nothing if its host hasn't answered.
func (b *Book) butItAnswers(c events.Check, x *outage, now time.Time) string {
	answer, answered := b.answeredBy(c, now)
	if !answered || x.withheld.Cause != events.ByParent {
		return ""
	}
	ended := b.blind.during.Until
	hasRunThroughout := !ended.IsZero() && answer.At.Sub(ended) >= cover.AnswersAfter
	if b.wasBlind(answer.Check) && !hasRunThroughout {
		return fmt.Sprintf("; but %s was reported as blind, so it is unknown whether the host is cut off", answer.Check)
	}
	return fmt.Sprintf("; but %s has had no outage for %s, so the host isn't cut off", answer.Check, inMinutes(cover.AnswersAfter))
}

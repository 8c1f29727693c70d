package drill

import (
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Actor is who asks for something.
type Actor struct {
	Name  string
	Admin bool
}

// May returns a refusal unless the actor may start and acknowledge the drills of a person.
func (a Actor) May(person string) error {
	if a.Admin || a.Name == person {
		return nil
	}
	return refusal.Newf(refusal.Forbidden, "only %s or an admin with the cluster key may start or acknowledge a drill of %[1]s", person)
}

// Plan returns a drill of a person that hasn't begun. The error is a refusal if it could send nothing.
func Plan(c events.Catalog, person string) (Drill, error) {
	file, hasSteps := c.PersonOf(events.PersonRecipient(person))
	if !hasSteps {
		return Drill{}, refusal.Newf(refusal.NotFound, "%s has no steps; write notify: into people.d/%[1]s", person)
	}
	d := Drill{Person: file.Name, Digest: Digest(c, file.Name)}
	var reasons []string
	for _, s := range file.Steps {
		step := Step{To: s.To, After: s.After, State: Waiting}
		step.skipIfNeeded(c, file.Name)
		d.Steps = append(d.Steps, step)
		reasons = append(reasons, s.To+": "+step.Detail)
	}
	if !d.has(Waiting) {
		return Drill{}, refusal.Newf(refusal.Conflict, "a drill would skip all steps of %s. %s", person, strings.Join(reasons, ". "))
	}
	return d, nil
}

// skipIfNeeded skips a step that would disturb other people, or would come too late.
func (s *Step) skipIfNeeded(c events.Catalog, person string) {
	owners := oncall.Owners(c, s.To)
	switch {
	case !slices.Contains(owners, events.PersonRecipient(person)):
		s.Detail = "it is no longer a step of " + person
	case len(owners) > 1:
		s.Detail = "it is shared with other people"
	case oncall.Reader(c, s.To) != person:
		s.Detail = "it is shared: alert.d/" + s.To + " notifies it, too; if only " + person + " reads it, write hosts: off there"
	case s.After.Duration() >= Lasts:
		s.Detail = "a drill ends after 30 minutes"
	default:
		return
	}
	s.State = Skipped
}

// Start returns the record with a drill that Plan has returned. If one runs already, the record stays as it is.
func (r Record) Start(planned Drill, id, by string, now time.Time) (next Record, started bool, err error) {
	next = r.Expired(now)
	if next.Drill.Runs() {
		return r, false, nil
	}
	if since := now.Sub(r.Drill.Began); since >= 0 && since < Pause {
		wait := max(Pause-since, time.Second).Round(time.Second)
		return r, false, refusal.Newf(refusal.TooOften, "the last drill of %s began less than a minute ago; try again in %s", r.Person, events.Span(wait))
	}
	planned.ID = id
	planned.By = by
	planned.Began = now
	next.Person = planned.Person
	next.Earlier = next.recentTraces(now)
	next.Mended = nil
	next.Drill = planned
	return next, true, nil
}

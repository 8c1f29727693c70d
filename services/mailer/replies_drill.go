package mailer

import (
	"context"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/drill"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// tokenOf returns what acknowledges a drill through one of its steps.
func tokenOf(t drill.Trace) key.Answer { return key.Answer{Recipient: t.To, Outage: t.Drill} }

// responsesFor returns what our responses about a drill use up: one message for a question, and one for the confirmation.
func responsesFor(t drill.Trace) []phone.Message {
	return []phone.Message{{Recipient: t.To, Time: t.Since}, {Recipient: t.To, Time: t.Since.Add(time.Millisecond)}}
}

// findDrills finds what drills have sent to the phone before the reply.
func (r *reply) findDrills(ctx context.Context) error {
	var people []string
	for _, to := range r.recipients {
		people = append(people, oncall.Owners(r.m.drills.catalog(), to)...)
	}
	for _, person := range oncall.Once(people) {
		record, err := r.m.drills.store.Newest(ctx, events.PersonName(person))
		if err != nil {
			return err
		}
		r.drills = append(r.drills, record.OnPhone(r.recipients, r.Time)...)
	}
	return nil
}

// drillByCode acknowledges a drill if the reply has one of its codes.
func (r *reply) drillByCode(ctx context.Context, codes []string) (response, error) {
	for _, t := range r.drills {
		if slices.Contains(codes, r.m.code(tokenOf(t))) {
			return r.acknowledgeDrill(ctx, t)
		}
	}
	return response{}, nil
}

// acknowledgeDrill acknowledges a drill through a step. If it has ended, the response says so.
func (r *reply) acknowledgeDrill(ctx context.Context, t drill.Trace) (response, error) {
	text, err := r.m.drills.answer(ctx, tokenOf(t), drill.BySMS)
	return response{text, responsesFor(t)}, err
}

// askOutageOrDrill returns the response to an OK that may be about either. The outages come first.
func (r *reply) askOutageOrDrill(ctx context.Context, meant []phone.Message) (response, error) {
	meant = slices.DeleteFunc(meant, func(m phone.Message) bool { return len(m.Open(r.Time)) == 0 })
	choices, err := r.choices(ctx, meant)
	if err != nil {
		return response{}, err
	}
	t := r.drills.Credited(r.reading)
	found, err := r.m.drills.desk.Find(ctx, r.m.drills.catalog(), tokenOf(t))
	if err != nil {
		return response{}, err
	}
	if found.Runs() || len(choices) == 0 {
		choices = append(choices, phone.Choice{Code: r.m.code(tokenOf(t)), Name: "the drill"})
	}
	return response{phone.Question(choices, "you have had a drill and a real outage"), []phone.Message{responsesFor(t)[0], meant[0]}}, nil
}

package drilldesk

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/drill"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// noteWait is the time limit for storing an answer to an outage. The person is waiting, and her acknowledgement counts already.
const noteWait = 2 * time.Second

// Find returns the drill that a token is about. That is the zero value if a later drill has replaced it.
func (d *Desk) Find(ctx context.Context, c events.Catalog, proved key.Answer) (drill.Drill, error) {
	ctx, stop := context.WithTimeout(ctx, changeWait)
	defer stop()
	for _, owner := range oncall.Owners(c, proved.Recipient) {
		r, err := d.drills.Newest(ctx, events.PersonName(owner))
		if err != nil || r.Drill.ID == proved.Outage {
			return r.Expired(d.now()).Drill, err
		}
	}
	return drill.Drill{}, nil
}

// Answer acknowledges the drill that a token is about, unless it is over. It returns what Find would return afterwards.
func (d *Desk) Answer(ctx context.Context, c events.Catalog, proved key.Answer, way drill.Way) (drill.Drill, error) {
	ctx, stop := context.WithTimeout(ctx, changeWait)
	defer stop()
	found, err := d.Find(ctx, c, proved)
	if err != nil || !found.Runs() {
		return found, err
	}
	next, err := d.drills.Change(ctx, found.Person, func(old drill.Record) (drill.Record, error) {
		return old.Acknowledge(found.ID, proved.Recipient, way, d.now()), nil
	})
	return next.Drill, err
}

// NoteAnswer stores that somebody has acknowledged an outage through an address at some time. It stores nothing if the address is shared,
// or is nobody's step.
func (d *Desk) NoteAnswer(ctx context.Context, c events.Catalog, address string, way drill.Way, at time.Time) error {
	person := oncall.Reader(c, address)
	if person == address {
		return nil
	}
	ctx, stop := context.WithTimeout(ctx, noteWait)
	defer stop()
	answer := drill.Answer{Time: at.UTC(), To: drill.ToOutage, Step: address, Way: way, Digest: drill.Digest(c, person)}
	_, err := d.drills.Change(ctx, person, func(old drill.Record) (drill.Record, error) { return old.WithAnswer(person, answer, d.now()), nil })
	return err
}

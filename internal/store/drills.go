package store

import (
	"context"
	"reflect"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/drill"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Drills has each person's latest drill, and her latest answer.
type Drills struct{ bus *bus.Bus }

// NewDrills returns the drills on a bus.
func NewDrills(b *bus.Bus) Drills { return Drills{b} }

func (s Drills) of(person string) Record[drill.Record] {
	return drillKind.at(s.bus, person).about("the drill of " + person)
}

// Newest returns the record of a person. It needs a majority.
func (s Drills) Newest(ctx context.Context, person string) (drill.Record, error) {
	r, _, err := s.of(person).Get(ctx)
	return r, err
}

// Nearest is like Newest, but may be behind. It needs no majority, and operators may call it.
func (s Drills) Nearest(ctx context.Context, person string) (drill.Record, error) {
	stored, err := s.of(person).nearest(ctx)
	return stored.Value, err
}

// All is Nearest for everybody who has a record, by name.
func (s Drills) All(ctx context.Context) (map[string]drill.Record, error) {
	all := map[string]drill.Record{}
	_, err := drillKind.each(ctx, s.bus, selection{}, func(r Stored[drill.Record]) { all[r.Name] = r.Value })
	return all, doing("read the drills", err)
}

// Change changes the record of a person as Record.Update does, and returns the result. It writes only if that differs. After a new record or
// a new drill, it keeps all records to their share.
func (s Drills) Change(ctx context.Context, person string, change func(drill.Record) (drill.Record, error)) (next drill.Record, err error) {
	grows := false
	err = s.of(person).Update(ctx, func(old drill.Record) (_ drill.Record, differs bool, err error) {
		next, err = change(old)
		grows = next.Person != old.Person || next.Drill.ID != old.Drill.ID
		return next, !reflect.DeepEqual(next, old), err
	})
	if err == nil && grows {
		_ = s.prune(ctx, drillKind.share.bytes) // The change counts, and the next one tries again.
	}
	return next, err
}

// prune deletes the records that were written longest ago, until the others have so many bytes at most. Usually these are of people who have
// left. It spares those for which a mailer has something to do.
func (s Drills) prune(ctx context.Context, most int) error {
	var idle []bus.Entry
	total := 0
	err := s.bus.Entries(ctx, events.StreamRecords, drillKind.subject("*"), 0, time.Time{}, func(e bus.Entry) {
		total += len(e.Data)
		if r, err := drillKind.encoding.decode(e.Data); err != nil || !r.Busy() {
			idle = append(idle, e)
		}
	})
	for _, e := range idle {
		if err != nil || total <= most {
			break
		}
		err = s.bus.Delete(ctx, events.StreamRecords, e.Seq)
		total -= len(e.Data)
	}
	return err
}

// Listen calls offered with each record that a node tries to store. The stream may refuse it.
func (s Drills) Listen(offered func(drill.Record)) (*bus.Subscription, error) {
	return s.bus.Handle(drillKind.subject("*"), func(data []byte, _ func([]byte) error) error {
		if r, err := drillKind.encoding.decode(data); err == nil {
			offered(r)
		}
		return nil
	})
}

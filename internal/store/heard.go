package store

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// HeardOutages has a record for each open outage that has reached somebody, and follows the logs that say so. Each reading goes on where the last
// one has ended, and needs no majority. It is not safe for concurrent use.
type HeardOutages struct {
	bus    *bus.Bus
	places map[string]uint64 // the sequence of each record, by outage
	read   map[string]uint64 // the last sequence that was read, by stream
}

// NewHeardOutages returns the store on a bus.
func NewHeardOutages(b *bus.Bus) *HeardOutages {
	return &HeardOutages{bus: b, places: map[string]uint64{}, read: map[string]uint64{}}
}

// Rewind makes the next readings begin at the start of the logs. After a lost majority, a log may use a sequence a second time.
func (s *HeardOutages) Rewind() { clear(s.read) }

func (s *HeardOutages) follow(ctx context.Context, stream, pattern string, handle func(bus.Entry)) error {
	err := s.bus.Entries(ctx, stream, pattern, s.read[stream], time.Time{}, func(e bus.Entry) {
		s.read[stream] = e.Seq
		handle(e)
	})
	if err != nil {
		return fmt.Errorf("read stream %s: %w", stream, err)
	}
	return nil
}

// Records calls handle with the outage of each new record.
func (s *HeardOutages) Records(ctx context.Context, handle func(outage string)) error {
	last, err := heardKind.each(ctx, s.bus, selection{after: s.read[events.StreamRecords]}, func(heard Stored[string]) {
		s.places[heard.Name] = heard.Seq
		handle(heard.Name)
	})
	s.read[events.StreamRecords] = last.Seq
	return doing("read stream "+events.StreamRecords, err)
}

// Deliveries calls handle for each new delivery that this version can read.
func (s *HeardOutages) Deliveries(ctx context.Context, handle func(*events.Delivery)) error {
	return s.follow(ctx, events.StreamDeliveries, events.AllDeliveries, func(e bus.Entry) {
		if d, err := events.Decode[events.Delivery](e.Subject, e.Data); err == nil {
			handle(&d)
		}
	})
}

// Remarks does the same for remarks and silences, which share a log.
func (s *HeardOutages) Remarks(ctx context.Context, remarked func(*events.Remark), silenced func(events.Silence)) error {
	return s.follow(ctx, events.StreamRemarks, ">", func(e bus.Entry) {
		if strings.HasPrefix(e.Subject, events.SubjectSilences) {
			if silence, err := events.Decode[events.Silence](e.Subject, e.Data); err == nil {
				silenced(silence)
			}
		} else if r, err := events.Decode[events.Remark](e.Subject, e.Data); err == nil {
			remarked(&r)
		}
	})
}

// Put makes one attempt to store that an outage is heard. Another node may have done that already.
func (s *HeardOutages) Put(ctx context.Context, outage string) error {
	return heardKind.at(s.bus, outage).about("that the outage "+outage+" is heard").putFirst(ctx, "heard")
}

// Delete deletes the record of an outage, if Records has read it.
func (s *HeardOutages) Delete(ctx context.Context, outage string) error {
	seq, known := s.places[outage]
	if !known {
		return nil
	}
	if err := s.bus.Delete(ctx, events.StreamRecords, seq); err != nil {
		return fmt.Errorf("delete the record that the outage %s is heard: %w", outage, err)
	}
	delete(s.places, outage)
	return nil
}

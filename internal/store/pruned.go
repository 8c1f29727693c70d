package store

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/base/natstext"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/shifts"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	prunedFor    = 90 * 24 * time.Hour // as long as the log would have had the deliveries
	prunedAtOnce = 500                 // deliveries in one record

	codeNotStored jetstream.ErrorCode = 10077 // how a full stream refuses a message
)

// Pruned has what the report on who was on call needs of alerts that were removed from the history. Several may have the same messages.
type Pruned struct {
	Deliveries []events.Delivery `json:"deliveries,omitempty"`
	Remarks    []events.Remark   `json:"remarks,omitempty"` // the acknowledgements of their outages
	Lost       []string          `json:"lost,omitempty"`    // the months of deliveries for which there was no room
}

// Pruned returns what is left of the alerts that were removed lately. It needs no majority.
func (s Shifts) Pruned(ctx context.Context) ([]Pruned, error) {
	all, err := prunedKind.values(ctx, s.bus, selection{})
	return all, doing(readingShifts, err)
}

// wakings collects the messages about alerts that the report may count.
type wakings struct {
	addresses    map[string]bool // of all who are or were in a rota, in lower case
	everybody    bool            // a rota can't be read, so anybody may be in it
	deliveries   map[alert.Message]events.Delivery
	acknowledged map[string][]events.Remark // by outage
}

func newWakings(rotas []shifts.Record) *wakings {
	w := &wakings{addresses: map[string]bool{}, deliveries: map[alert.Message]events.Delivery{}, acknowledged: map[string][]events.Remark{}}
	for _, r := range rotas {
		for _, m := range slices.Concat(r.Former, r.Plan.Members) {
			for _, address := range append([]string{m.Recipient}, m.Steps...) {
				w.addresses[strings.ToLower(address)] = true
			}
		}
	}
	return w
}

func (w *wakings) addDelivery(d *events.Delivery, m alert.Message) {
	inRota := w.everybody || w.addresses[strings.ToLower(d.Recipient)]
	if d.Event == events.Opened && inRota {
		w.deliveries[m] = *d
	}
}

func (w *wakings) addRemark(r *events.Remark) {
	if r.Kind == events.Acknowledged {
		w.acknowledged[r.Outage] = append(w.acknowledged[r.Outage], events.Remark{Kind: r.Kind, Outage: r.Outage, By: r.By, Time: r.Time})
	}
}

// among returns the records for some messages, and when the newest delivery in them was stored.
func (w *wakings) among(messages []alert.Message) (all []Pruned, newest time.Time) {
	var deliveries []events.Delivery
	for _, m := range messages {
		if d, counts := w.deliveries[m]; counts {
			deliveries, newest = append(deliveries, d), moment.Later(newest, m.Stored)
		}
	}
	added := map[string]bool{}
	for some := range slices.Chunk(deliveries, prunedAtOnce) {
		p := Pruned{Deliveries: some}
		for _, d := range some {
			if !added[d.Outage] {
				added[d.Outage] = true
				p.Remarks = append(p.Remarks, w.acknowledged[d.Outage]...)
			}
		}
		all = append(all, p)
	}
	return all, newest
}

// lost returns the record that says that there was no room for this one.
func (p Pruned) lost() Pruned {
	var months []string
	for _, d := range p.Deliveries {
		months = append(months, events.MonthOf(d.Time))
	}
	slices.Sort(months)
	return Pruned{Lost: slices.Compact(months)}
}

// keepPruned stores what the report needs of messages that are about to be removed. room is how many bytes all such records may have.
func (s Shifts) keepPruned(ctx context.Context, w *wakings, messages []alert.Message, room int) error {
	all, newest := w.among(messages)
	if len(all) == 0 {
		return nil
	}
	sizes, err := s.tidyPruned(ctx, newest.Add(-prunedFor)) // No clock is asked, so a wrong one deletes nothing.
	if err != nil {
		return err
	}
	for _, size := range sizes {
		room -= size
	}
	for _, p := range all {
		name, size := p.packed()
		if sizes[name] > 0 { // Another arbiter prunes, too.
			continue
		}
		room -= size
		kept := false
		if room >= 0 {
			kept, err = s.putPruned(ctx, p)
		}
		if err == nil && !kept { // If not even this fits, the alerts go all the same: they must not displace the outages of checks.
			_, err = s.putPruned(ctx, p.lost())
		}
		if err != nil {
			return fmt.Errorf("store whom the alerts have reached: %w", err)
		}
	}
	return nil
}

// putPruned stores a record, unless it is there already. kept is false if the stream is full.
func (s Shifts) putPruned(ctx context.Context, p Pruned) (kept bool, err error) {
	name, _ := p.packed()
	err = prunedKind.at(s.bus, name).putFirst(ctx, p)
	if IsFull(err) {
		return false, nil
	}
	return err == nil, err
}

// IsFull reports whether a stream has refused a message for lack of room. A disk that fails has the same code.
func IsFull(err error) bool {
	refused, ok := errors.AsType[*jetstream.APIError](err)
	if !ok || refused.ErrorCode != codeNotStored {
		return false
	}
	why := refused.Description
	return natstext.TooManyBytes.In(why) || natstext.TooManyMessages.In(why) || natstext.TooManyOfSubject.In(why)
}

// tidyPruned deletes the records that were stored before a time, and returns the sizes of the others by name.
func (s Shifts) tidyPruned(ctx context.Context, before time.Time) (map[string]int, error) {
	sizes := map[string]int{}
	var old []uint64
	err := s.bus.Entries(ctx, events.StreamRecords, prunedKind.subject("*"), 0, time.Time{}, func(e bus.Entry) {
		if e.Time.Before(before) {
			old = append(old, e.Seq)
		} else {
			sizes[prunedKind.nameIn(e.Subject)] = len(e.Data)
		}
	})
	for i := 0; err == nil && i < len(old); i++ {
		err = s.bus.Delete(ctx, events.StreamRecords, old[i])
	}
	return sizes, err
}

// packed returns the name and the size of the record. The name is a hash of its bytes, so two arbiters store the same only once.
func (p Pruned) packed() (name string, size int) {
	data, _ := prunedKind.encoding.encode(p) // Its times were valid in JSON before.
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:16]), len(data)
}

package view

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// DiagnosesWait is how long a list of outages waits for their diagnoses. It is useful without them.
const DiagnosesWait = 3 * time.Second

// ErrNoOutage means that the log has no outage with an id.
var ErrNoOutage = errors.New("no such outage")

// AddDiagnoses replaces the Where of outages by what the arbiters found out later. If that can't be read, it sets WhereUnread.
func AddDiagnoses(ctx context.Context, b *bus.Bus, all []Outage) {
	ctx, cancel := context.WithTimeout(ctx, DiagnosesWait)
	defer cancel()
	opened := make([]*events.Outage, len(all))
	for i, o := range all {
		opened[i] = &events.Outage{Event: events.Opened, Outage: o.ID, Check: o.Check, Opened: o.Opened, Where: o.Where, Alert: o.Alert}
	}
	err := store.NewDiagnoses(b).Refresh(ctx, opened)
	for i, o := range opened {
		all[i].Where, all[i].WhereUnread = o.Where, err != nil && o.Alert == nil
	}
}

// FindOutage returns one outage, with its diagnosis and the nodes' paths.
func FindOutage(ctx context.Context, b *bus.Bus, id string) (Outage, error) {
	for _, state := range []OutageState{OutageOpen, OutageEnded} { // An open one is found without reading the whole log.
		all, err := Outages(ctx, b, OutageFilter{State: state})
		if err != nil {
			return Outage{}, err
		}
		if i := slices.IndexFunc(all, func(o Outage) bool { return o.ID == id }); i >= 0 {
			return withTraces(ctx, b, all[i]), nil
		}
	}
	return Outage{}, ErrNoOutage
}

func withTraces(ctx context.Context, b *bus.Bus, o Outage) Outage {
	ctx, cancel := context.WithTimeout(ctx, DiagnosesWait)
	defer cancel()
	d, err := store.NewDiagnoses(b).Read(ctx, o.Check, o.ID)
	if o.WhereUnread = err != nil && o.Alert == nil; d != nil {
		o.Where, o.Traces = d.Where, d.Traces
	}
	return o
}

package store

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// AlertWait is how long an intake waits for the receipts of one batch.
	AlertWait = 3 * time.Second
	// batchBytes is the size from which reports are sent in several messages.
	batchBytes = 1 << 20
	linkedFor  = 100 * time.Millisecond
)

// AlertBatch is what an intake sends to all arbiters.
type AlertBatch struct {
	Reports []alert.Report `json:"reports"`
	Again   bool           `json:"again,omitempty"` // the times were corrected once, and count as they are
	// Question is sent without reports.
	Question *alert.Question `json:"question,omitempty"`
}

// Validate returns an error if a report breaks the rules.
func (b *AlertBatch) Validate() error {
	for i := range b.Reports {
		if err := b.Reports[i].Validate(); err != nil {
			return fmt.Errorf("alert %q: %w", events.Excerpt(b.Reports[i].Key), err)
		}
	}
	return nil
}

// AlertReceipt says that the reports are on an arbiter's disk.
type AlertReceipt struct {
	Node   string               `json:"node"`
	Enough bool                 `json:"enough,omitempty"` // the bus has them, or there is no other node
	Behind map[string]time.Time `json:"behind,omitempty"` // it has left out these alerts: see alert.Book.Behind
	Answer *AlertAnswer         `json:"answer,omitempty"` // to a question
}

// Validate returns an error if the node has no valid name.
func (r *AlertReceipt) Validate() error { return events.ValidateNode(r.Node) }

// Intake is the alert.Intake of any process that has the cluster key. It is safe for concurrent use.
type Intake struct {
	bus  *bus.Bus
	node string
	now  func() time.Time

	linked atomic.Pointer[time.Time] // when it last saw another node

	mu   sync.Mutex
	last time.Time // of the latest report
}

// NewIntake returns an intake whose reports are received by a node, or by a process with such a name, at the times that now returns.
func NewIntake(b *bus.Bus, node string, now func() time.Time) *Intake {
	return &Intake{bus: b, node: node, now: now}
}

// Accept returns nil when the reports are on the disks of two arbiters, or in the cluster's records. Otherwise it returns alert.ErrUnsafe,
// within AlertWait; they may count all the same. Any other error means that a report is invalid, and that none counts. It sets Node and
// Received itself. Committing the events follows, also without the caller.
func (in *Intake) Accept(ctx context.Context, reports []alert.Report) error {
	_, err := in.Take(ctx, reports)
	return err
}

// Take is Accept, and returns the reports as the records get them: tidied, and with Node and Received.
func (in *Intake) Take(ctx context.Context, reports []alert.Report) ([]alert.Report, error) {
	all := AlertBatch{Reports: make([]alert.Report, len(reports))}
	at := in.stamp(len(reports))
	for i, r := range reports {
		r.Node, r.Received = in.node, at.Add(time.Duration(i)*alert.Tick)
		all.Reports[i] = r.Tidied()
	}
	if err := all.Validate(); err != nil || len(reports) == 0 {
		return nil, err
	}
	if in.cutOff() {
		return nil, fmt.Errorf("%w: it reaches no other node", alert.ErrUnsafe)
	}
	behind, err := in.send(ctx, all)
	again := AlertBatch{Again: true}
	for i, r := range all.Reports {
		if after, ok := behind[r.ID()]; ok {
			r.Received = moment.Later(after, at).Add(time.Duration(len(again.Reports)+1) * alert.Tick)
			again.Reports = append(again.Reports, r)
			all.Reports[i] = r
		}
	}
	if err == nil && len(again.Reports) > 0 {
		_, err = in.send(ctx, again)
	}
	return all.Reports, err
}

// cutOff reports whether this node reaches no other one. The server copies the state of all its connections for that, so a burst asks seldom.
func (in *Intake) cutOff() bool {
	if at := in.linked.Load(); in.bus.ClusterAddr() == "" || in.bus.Alone() || at != nil && time.Since(*at) < linkedFor {
		return false
	}
	if len(in.bus.Members()) == 0 {
		return true
	}
	in.linked.Store(new(time.Now()))
	return false
}

// stamp returns the first of n times that no other report of this intake has.
func (in *Intake) stamp(n int) time.Time {
	in.mu.Lock()
	defer in.mu.Unlock()
	first := in.now().UTC().Truncate(alert.Tick)
	if in.last.Sub(first) < time.Minute { // Otherwise the clock was corrected.
		first = moment.Later(first, in.last)
	}
	in.last = first.Add(time.Duration(n) * alert.Tick)
	return first
}

// send returns when enough arbiters have the batch, with the alerts that they have left out.
func (in *Intake) send(ctx context.Context, b AlertBatch) (map[string]time.Time, error) {
	behind := map[string]time.Time{}
	return behind, in.sendPart(ctx, b, behind)
}

func (in *Intake) sendPart(ctx context.Context, b AlertBatch, behind map[string]time.Time) error {
	var data bytes.Buffer
	if err := encode(&data, []AlertBatch{b}); err != nil {
		return err
	}
	if parts := data.Len()/batchBytes + 1; parts > 1 && len(b.Reports) > 1 {
		for part := range slices.Chunk(b.Reports, (len(b.Reports)+parts-1)/parts) {
			if err := in.sendPart(ctx, AlertBatch{Reports: part, Again: b.Again}, behind); err != nil {
				return err
			}
		}
		return nil
	}
	ctx, stop := context.WithTimeout(ctx, AlertWait)
	defer stop()
	nodes := map[string]bool{}
	for answer := range in.bus.Ask(ctx, events.SubjectAlerts, data.Bytes()) {
		r, err := decode[AlertReceipt](answer)
		if err != nil {
			continue
		}
		for id, at := range r.Behind {
			behind[id] = moment.Later(behind[id], at)
		}
		nodes[r.Node] = true
		if r.Enough || len(nodes) > 1 {
			return nil
		}
	}
	if len(nodes) == 0 {
		return fmt.Errorf("%w: no node has stored it", alert.ErrUnsafe)
	}
	return fmt.Errorf("%w: only one node has stored it", alert.ErrUnsafe)
}

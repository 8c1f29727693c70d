package bus

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Processes report problems only when they are asked, so an idle cluster needs no messages for that.

// maxHealth is how many answers are read: a node may run each service as a process of its own.
const maxHealth = 4 * maxMembers

// AnswerHealth answers each AskHealth with the health of this process. health must not block.
func (b *Bus) AnswerHealth(health func() events.Health) (*Subscription, error) {
	return b.subscribe(events.SubjectHealth, func(msg *nats.Msg) error {
		h := health()
		h.Stores = b.lines.anyStores()
		h.Tidy()
		data, err := json.Marshal(h)
		if err != nil {
			return err
		}
		return msg.Respond(data)
	})
}

// AskHealth returns the health of all processes that answer (see AskAll), sorted by node. A node with several processes
// has several answers. Invalid answers are left out.
func (b *Bus) AskHealth(ctx context.Context) ([]events.Health, error) {
	if !b.nc.IsConnected() {
		return nil, fmt.Errorf("ask for the health of the nodes: %w", ErrNotConnected)
	}
	var all []events.Health
	for data := range b.AskAll(ctx, events.SubjectHealth, nil) {
		var h events.Health
		if json.Unmarshal(data, &h) == nil && h.Validate() == nil {
			all = append(all, h)
		}
	}
	slices.SortStableFunc(all, func(a, b events.Health) int { return cmp.Compare(strings.ToLower(a.Node), strings.ToLower(b.Node)) })
	return all, nil
}

package store

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Forgotten returns when some of the nodes were removed for good. Forgetting a node ends the report that it is gone, if there is one yet,
// and deletes its source, if it has one. Nodes about which nothing can be read now are left out.
func Forgotten(ctx context.Context, b *bus.Bus, nodes []string) map[string]time.Time {
	all := map[string]time.Time{}
	for _, node := range nodes {
		gone := events.ProposeTroubleFilter(events.TroubleKey{Kind: events.TroubleNode, Node: node})
		if last, err := b.Newest(ctx, events.StreamTroubles, gone); err == nil && last.Seq > 0 {
			if t, err := events.Decode[events.Trouble](last.Subject, last.Data); err == nil && t.Retired {
				all[node] = t.Time
			}
		}
		source, err := LastOfSource(ctx, b, node)
		if err == nil && source.Seq > 0 && len(source.Data) == 0 && source.Time.After(all[node]) {
			all[node] = source.Time
		}
	}
	return all
}

// LastOfSource returns the message that has last published or deleted a source. A deletion has no data. It needs a majority.
func LastOfSource(ctx context.Context, b *bus.Bus, name string) (bus.Entry, error) {
	return b.Newest(ctx, "KV_"+events.BucketConfig, "$KV."+events.BucketConfig+"."+events.ConfigKey(name))
}

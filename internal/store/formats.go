package store

import (
	"context"
	"fmt"

	"github.com/dmonitor/dmonitor/internal/bus"
)

// Formats has the format that each node and prober had when it was last up.
type Formats struct{ bus *bus.Bus }

// NewFormats returns the formats on a bus.
func NewFormats(b *bus.Bus) Formats { return Formats{b} }

// All returns the formats by node. It needs no majority.
func (s Formats) All(ctx context.Context) (map[string]int, error) {
	all := map[string]int{}
	_, err := formatKind.each(ctx, s.bus, selection{}, func(format Stored[int]) { all[format.Name] = format.Value })
	if err != nil {
		return nil, fmt.Errorf("read the formats of the nodes: %w", err)
	}
	return all, nil
}

// Put makes one attempt to store the format of a node.
func (s Formats) Put(ctx context.Context, node string, format int) error {
	return formatKind.at(s.bus, node).about("the format of "+node).overwrite(ctx, format)
}

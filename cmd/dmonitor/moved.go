package main

import (
	"context"

	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type learned struct{ nodes []events.Presence }

func learn(ctx context.Context, b *bus.Bus, r events.StatesRequest) (learned, error) {
	k, err := view.Learn(ctx, b, r)
	return learned{k.Nodes}, err
}

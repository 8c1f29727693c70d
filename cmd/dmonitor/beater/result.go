package beater

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Result reports the result of a plugin.
func (r *Reporter) Result(ctx context.Context, result beat.Result, took time.Duration) error {
	// JSON can make a text six times as long, and a node takes 64 KiB.
	result.Output, result.Detail = events.CleanText(result.Output, 1<<10), events.CleanText(result.Detail, 6<<10)
	body, err := json.Marshal(result)
	if err != nil {
		return fmt.Errorf("encode the result: %w", err)
	}
	return r.deliver(ctx, ended("/result", newRunID(), took, "application/json", body))
}

package dashboard

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/timeline"
	views "github.com/dmonitor/dmonitor/internal/view"
)

// A timeline has only so many of the newest outages, and of their lines.
const (
	mostInTimeline = 10_000
	mostLines      = 300
)

// sharedTimeline is the timeline of all outages in a list.
type sharedTimeline struct {
	Lines   []timeline.Line
	Count   int           // of the outages when the lines were read
	Total   time.Duration // likewise
	Cut     bool          // its beginning is left out
	Reading bool
	Failed  bool
}

// forTimeline returns the outages of a list, the oldest first.
func forTimeline(lines []pastOutage) (all []timeline.Outage) {
	for _, o := range slices.Backward(lines) {
		all = append(all, timeline.Outage{
			ID: o.ID, Host: o.Host, Name: o.Called(o.Test), Output: o.Output(), Opened: o.Opened, Ended: o.Ended, Removed: o.State == views.OutageRemoved,
		})
	}
	return all
}

// timelineOf returns the timeline of a list that isn't divided into pages yet.
func (d *Dashboard) timelineOf(data *outagesData) *sharedTimeline {
	outages := forTimeline(data.Lines[:min(len(data.Lines), mostInTimeline)])
	lacksOutages := len(outages) < len(data.Lines)
	count, total := data.Count, data.Total
	read := func(ctx context.Context) (sharedTimeline, error) {
		lines, err := views.Timeline(ctx, d.bus, outages, d.now())
		first := max(0, len(lines)-mostLines)
		return sharedTimeline{Lines: slices.Clone(lines[first:]), Count: count, Total: total, Cut: first > 0 || lacksOutages}, err
	}
	key := strings.Join([]string{data.Since, data.State, data.Pattern}, " ")
	t, known, err := d.slow.timelines.get(d.over, question[sharedTimeline]{key: key, read: read})
	t.Reading = !known
	t.Failed = err != nil
	return &t
}

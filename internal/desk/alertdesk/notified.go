package alertdesk

import (
	"context"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// CloseNotified closes the open alerts among some outages, for somebody who was notified of them. That is all the right she needs, as for an
// acknowledgement: the caller has checked the token of her notification. It returns what it has closed, which may be nothing.
func (d *Desk) CloseNotified(ctx context.Context, by string, outages []events.Outage) ([]Closed, error) {
	ctx, stop := context.WithTimeout(ctx, Wait)
	defer stop()
	var open []Closed
	for i := range outages {
		if o := &outages[i]; o.Alert != nil && o.Event == events.Opened {
			open = append(open, Closed{o.Check, o.Alert.Title, o.ReportedBy, o.Alert.Manual})
		}
	}
	if len(open) == 0 {
		return nil, nil
	}
	if err := d.bus.Majority(ctx); err != nil { // Otherwise these outages may be over, and the alerts may have fired again.
		return nil, err
	}
	if err := d.close(ctx, by, open, "a notification", ""); err != nil {
		return nil, err
	}
	return open, nil
}

package alertdesk

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// summaryID is the id of the entry for alerts that were closed together. It has the times of the first and of the last report.
const summaryID = desk.SummaryPrefix + "%x-%x"

// actOf returns what a report that the intake has taken does.
func actOf(r alert.Report) alert.Act {
	a := alert.Act{Action: r.Action, Check: alert.CheckOf(r), By: r.By, Because: r.Reason, At: r.Received, Node: r.Node}
	if r.Action == alert.Fire {
		a.By = r.Sender
	}
	return a
}

// entryOf returns the audit's entry for what a person has done to one alert.
func entryOf(a alert.Act, title string) store.AuditEntry {
	e := store.AuditEntry{
		ID: fmt.Sprintf("alert-%s-%x", a.Check.AlertID(), a.At.UnixNano()), Time: a.At, Kind: store.AuditAlert, By: a.By,
		Action: "raised the alert", Target: a.Check.String(), Detail: title + view.Reason(a.Because), Node: a.Node,
	}
	if a.Action == alert.Close {
		e.Action = "closed the alert"
	}
	return e
}

// summaryOf returns the one entry for the reports that close several alerts. of says how the person has chosen them.
func summaryOf(reports []alert.Report, of string) store.AuditEntry {
	earlier := func(a, b alert.Report) int { return a.Received.Compare(b.Received) }
	first := slices.MinFunc(reports, earlier)
	last := slices.MaxFunc(reports, earlier)
	return store.AuditEntry{
		ID: fmt.Sprintf(summaryID, first.Received.UnixNano(), last.Received.UnixNano()), Kind: store.AuditAlert, By: first.By,
		Action: "closed " + events.Count(len(reports), "alert") + " of", Target: of, Detail: first.Reason, Node: first.Node,
	}
}

// audit writes an entry with the present time. The time of a report may be that of a clock that was ahead.
func (d *Desk) audit(ctx context.Context, e store.AuditEntry) {
	ctx, stop := context.WithTimeout(ctx, sideWait)
	defer stop()
	e.Time = d.now()
	if err := desk.Audit(ctx, d.bus, e); err != nil {
		d.log.Warn().Err(err).Msgf("the audit doesn't have yet that %s %s", e.By, e.What())
	}
}

// Trail returns what people have done to alerts. An alert that was raised without a majority has its record when the majority is back.
func Trail(b *bus.Bus) desk.Trail {
	return desk.TrailOf(store.AlertNews(b), func(r alert.Record) (all []desk.Change) {
		for _, act := range r.Acts() {
			all = append(all, changeOf(b, act, r.Alert))
		}
		return all
	})
}

// changeOf returns an act for the Auditor. text is nil if the alert is over.
func changeOf(b *bus.Bus, act alert.Act, text *events.Alert) desk.Change {
	own := entryOf(act, "").Tidied()
	isClosedBy := func(person string) bool { return act.Action == alert.Close && person == own.By }
	return desk.Change{
		Entry: own,
		Finish: func(ctx context.Context, e *store.AuditEntry) (bool, error) {
			title, err := titleOf(ctx, b, act.Check, text)
			e.Detail = entryOf(act, title).Detail
			return true, err
		},
		Resembles: func(e store.AuditEntry) bool { return e.By == own.By && isOldEntryOf(act, e) },
		SummedUpIn: func(e store.AuditEntry) bool {
			if !isClosedBy(e.By) {
				return false
			}
			var first, last int64
			_, err := fmt.Sscanf(e.ID, summaryID, &first, &last)
			return err == nil && first <= act.At.UnixNano() && act.At.UnixNano() <= last
		},
	}
}

// titleOf returns the title of an alert. A record forgets the text when the alert is over, but its outage or its warning has it.
func titleOf(ctx context.Context, b *bus.Bus, c events.Check, text *events.Alert) (string, error) {
	if text != nil {
		return text.Title, nil
	}
	last, err := b.LastOutage(ctx, c)
	if err != nil && !errors.Is(err, bus.ErrNotFound) {
		return "", err
	}
	if last.Alert != nil {
		return last.Alert.Title, nil
	}
	warnings, err := b.Findings(ctx)
	for _, w := range warnings {
		if w.Check == c && w.Alert != nil {
			return w.Alert.Title, nil
		}
	}
	return c.Test, err
}

package incident

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/store"
)

// What a person does to an incident, as the audit says it.
const (
	opened    = "opened"
	updated   = "updated"
	resolved  = "resolved"
	withdrew  = "withdrew"
	corrected = "corrected"
)

// entryOf returns the audit's entry for writing an update, without its detail.
func entryOf(u customer.Update) store.AuditEntry {
	e := store.AuditEntry{
		ID: "incident-" + u.Incident + "-" + u.ID, Time: u.Time, Kind: store.AuditIncident, By: u.By, Action: updated,
		Target: "incident " + u.Incident + " of " + u.Page,
	}
	switch {
	case u.Opens:
		e.Action = opened
	case u.Withdraws:
		e.Action = withdrew
	case u.Stage == customer.Resolved && u.During:
		e.Action = resolved
	}
	return e
}

// correctionOf is entryOf for the last correction of an update. The update doesn't say who has made it.
func correctionOf(u customer.Update, by string) store.AuditEntry {
	e := entryOf(u)
	e.ID += fmt.Sprintf("-%x", u.Corrected.UnixMilli())
	e.Time = u.Corrected
	e.By = by
	e.Action = corrected
	return e
}

func detailOf(action, stage, title string) string {
	if action == withdrew {
		return title
	}
	return stage + ": " + title
}

// audit writes the entry for a request that has stored an update. i is the incident afterwards.
func (d *Desk) audit(ctx context.Context, r customer.Request, by string, u customer.Update, i *customer.Incident) {
	e := entryOf(u)
	switch {
	case r.Incident != "" && r.Corrects != "":
		e = correctionOf(u, by)
	case r.Stage == customer.Resolved: // also if it was over already
		e.Action = resolved
	}
	e.Time = d.now()
	e.Detail = detailOf(e.Action, i.Words(), i.Title)
	if err := desk.Audit(ctx, d.bus, e); err != nil {
		d.log.Warn().Err(err).Msgf("the audit doesn't have yet that %s %s", e.By, e.What())
	}
}

// Trail returns what people have written about incidents.
func Trail(b *bus.Bus, now func() time.Time) desk.Trail {
	return desk.TrailOf(store.UpdateNews(b), func(u customer.Update) []desk.Change {
		finish := func(ctx context.Context, e *store.AuditEntry) (bool, error) {
			title, err := NewDesk(b, now).titleAt(ctx, u)
			e.Detail = detailOf(e.Action, u.Stage.Words(), title)
			return true, err
		}
		written := entryOf(u).Tidied()
		all := []desk.Change{{Entry: written, Finish: finish, Resembles: func(e store.AuditEntry) bool {
			resolvedAgain := e.Action == resolved && u.Stage == customer.Resolved
			return e.Target == written.Target && e.By == written.By && (e.Action == written.Action || resolvedAgain)
		}}}
		if !u.Corrected.IsZero() {
			all = append(all, desk.Change{Entry: correctionOf(u, "unknown"), Finish: finish, Resembles: func(e store.AuditEntry) bool {
				return e.Target == written.Target && e.Action == corrected
			}})
		}
		return all
	})
}

// titleAt returns the title that an incident had after an update; its id, if its page is gone.
func (d *Desk) titleAt(ctx context.Context, u customer.Update) (string, error) {
	if u.Title != "" {
		return u.Title, nil
	}
	cat, err := d.bus.Catalog(ctx)
	if err != nil {
		return "", err
	}
	f, err := d.Logs(ctx, cat)
	if err != nil {
		return "", err
	}
	i, _ := customer.FindIncident(f.Advanced().Pages(), u.Incident)
	if at := slices.IndexFunc(i.Entries, func(e customer.Entry) bool { return e.ID == u.ID }); at >= 0 {
		return i.Entries[at].Title, nil
	}
	return cmp.Or(i.Title, u.Incident), nil
}

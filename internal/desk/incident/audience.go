package incident

import (
	"context"
	"slices"

	"github.com/dmonitor/dmonitor/internal/desk/listdesk"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Audience says how many subscribers get what a request publishes, and how long that takes. It is empty if the page sends no mail, or the
// configuration can't be read. It takes listdesk.CountWait at most.
func (d *Desk) Audience(ctx context.Context, count listdesk.Counter, r customer.Request) string {
	if r.Corrects != "" { // Nobody gets a correction.
		return ""
	}
	ctx, stop := context.WithTimeout(ctx, listdesk.CountWait)
	defer stop()
	all, err := d.bus.Contributions(ctx)
	if err != nil || !slices.ContainsFunc(all, hasMail) {
		return ""
	}
	cat := events.Merge(all)
	page, err := d.pageOf(ctx, cat, r)
	if err != nil {
		return "The page's subscribers can't be counted now."
	}
	return audienceOf(ctx, count, cat.Pages, page)
}

func hasMail(c events.Contribution) bool {
	return slices.ContainsFunc(c.Pages, func(p events.StatusPage) bool { return p.Mail != nil })
}

// pageOf returns the page that a request is for. It reads the history only if it must.
func (d *Desk) pageOf(ctx context.Context, cat events.Catalog, r customer.Request) (string, error) {
	switch {
	case r.Incident == "":
		return r.Page, nil
	case len(cat.Pages) == 1:
		return cat.Pages[0].Name, nil
	}
	f, err := d.Logs(ctx, cat)
	if err != nil {
		return "", err
	}
	i, _ := customer.FindIncident(f.Advanced().Pages(), r.Incident) // Write refuses one that doesn't exist.
	return i.Page, nil
}

func audienceOf(ctx context.Context, count listdesk.Counter, pages []events.StatusPage, name string) string {
	for _, p := range pages {
		if p.Name == name && p.Mail != nil {
			return count.Audiences(ctx, p)[0].Text()
		}
	}
	return ""
}

// AddAudiences adds to each outlook that announces maintenance how many subscribers hear of it.
func AddAudiences(ctx context.Context, count listdesk.Counter, pages []events.StatusPage, all []customer.Outlook) {
	ctx, stop := context.WithTimeout(ctx, listdesk.CountWait)
	defer stop()
	for i := range all {
		if all[i].Sees == customer.SeesMaintenance {
			all[i].AddAudience(audienceOf(ctx, count, pages, all[i].Page))
		}
	}
}

// Try returns the refusal with which Write would answer a request, and stores nothing. It doesn't ask whether all nodes are new enough.
func (d *Desk) Try(ctx context.Context, r customer.Request, by string) error {
	ctx, stop := context.WithTimeout(ctx, readWait)
	defer stop()
	all, err := d.bus.Contributions(ctx)
	if err != nil {
		return err
	}
	f, err := d.Logs(ctx, events.Merge(all))
	if err == nil {
		_, err = f.Write(r, by, "trial")
	}
	return err
}

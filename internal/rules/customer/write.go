package customer

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/rules/words"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Request is what a person wants to write. Without Incident it opens one on Page. With Corrects it changes the text of that update.
type Request struct {
	Page       string   `json:"page,omitempty"`
	Incident   string   `json:"incident,omitempty"`
	Corrects   string   `json:"corrects,omitempty"`
	Title      string   `json:"title,omitempty"`
	Stage      Stage    `json:"status,omitempty"`
	Text       string   `json:"text,omitempty"`
	Components []string `json:"components,omitempty"`
	Impact     State    `json:"impact,omitempty"`
}

// Write returns the update to store for a request, or a refusal. random makes its id.
func (f *Facts) Write(r Request, by, random string) (u Update, err error) {
	r.Title, r.Text = strings.TrimSpace(r.Title), strings.TrimSpace(strings.ReplaceAll(r.Text, "\r\n", "\n"))
	u = Update{ID: ID(random), Time: f.Now.UTC().Truncate(time.Millisecond), By: by, Stage: r.Stage, Text: r.Text, Title: r.Title, Impact: r.Impact}
	switch {
	case r.Incident == "":
		u, err = f.open(r, u)
	case r.Corrects != "":
		u, err = f.correct(r)
	default:
		u, err = f.add(r, u)
	}
	if err != nil {
		return Update{}, err
	}
	if err := u.Validate(); err != nil {
		return Update{}, refusal.New(refusal.Invalid, err.Error())
	}
	return u, nil
}

func (f *Facts) open(r Request, u Update) (_ Update, err error) {
	page, err := FindPage(f.Catalog, r.Page)
	if err != nil {
		return u, err
	}
	u.Opens, u.Page, u.Incident = true, page.Name, ID(page.Name, u.ID)
	u.Stage, u.Text = cmp.Or(u.Stage, Investigating), cmp.Or(u.Text, WordsOf(&page).Say(words.OpenedText))
	if u.Stage == Resolved {
		return u, refusal.New(refusal.Invalid, "a new incident can't be resolved already: open it, then resolve it")
	}
	return declared(u, page, r.Components)
}

func (f *Facts) add(r Request, u Update) (Update, error) {
	i, err := FindIncident(f.Advanced().Pages(), r.Incident)
	if err != nil {
		return u, err
	}
	page, err := FindPage(f.Catalog, i.Page)
	if err != nil {
		return u, err
	}
	u.Withdraws = u.Stage == Withdraw
	if u.Withdraws {
		u.Stage, u.Text = Resolved, cmp.Or(u.Text, WordsOf(&page).Say(words.WithdrawnText))
	}
	u.Page, u.Incident, u.Stage, u.During = i.Page, i.ID, cmp.Or(u.Stage, i.Stage), i.Open()
	u.Time = moment.Later(u.Time, i.Entries[0].Time.Add(time.Millisecond))
	switch {
	case i.Ending == Withdrawn:
		return u, refusal.Newf(refusal.Invalid, "the incident %s was withdrawn: open another one", i.ID)
	case u.Withdraws && i.Down:
		return u, refusal.Newf(refusal.StillDown, "the incident %s can't be withdrawn while its checks are down: correct them, or take them off the page", i.ID)
	case len(i.Entries) >= maxUpdates && !u.Withdraws && (u.Stage != Resolved || !i.Open()):
		return u, refusal.Newf(refusal.Invalid, "the incident %s has too many updates: resolve it, and open another one", i.ID)
	case u.Stage == Resolved && i.Down:
		return u, refusal.Newf(refusal.StillDown, "the incident %s can't be resolved while its checks are down: write an update with the status monitoring", i.ID)
	case u.Stage == Resolved && (u.Impact != "" || len(r.Components) > 0):
		return u, refusal.New(refusal.Invalid, "a resolved incident affects no components")
	case u.Stage == Resolved:
		u.Text = cmp.Or(u.Text, WordsOf(&page).Say(words.ResolvedText))
	case u.Impact != "" && len(r.Components) == 0:
		r.Components = i.Components()
	}
	return declared(u, page, r.Components, i.Components()...)
}

func (f *Facts) correct(r Request) (Update, error) {
	for _, u := range f.Updates {
		if u.ID == r.Corrects && u.Incident == r.Incident {
			u.Text, u.Title, u.Corrected = r.Text, cmp.Or(r.Title, u.Title), f.Now.UTC().Truncate(time.Millisecond)
			return u, nil
		}
	}
	return Update{}, refusal.Newf(refusal.NotFound, "the incident %q has no update %q that a person wrote; measured times can't be corrected",
		events.Excerpt(r.Incident), events.Excerpt(r.Corrects))
}

// declared adds components to an update, by their keys. People may also use the name in the long form, and the components that the incident
// has already, even if the page has lost them.
func declared(u Update, page events.StatusPage, components []string, affected ...string) (Update, error) {
	var known []string
	for _, c := range page.Components {
		known = append(known, c.Name)
	}
	known = added(known, affected...)
	for _, name := range components {
		i := slices.IndexFunc(known, func(k string) bool { return strings.EqualFold(k, name) })
		if i < 0 {
			i = slices.IndexFunc(page.Components, func(c events.Component) bool { return c.Title != "" && strings.EqualFold(c.Title, name) })
		}
		if i < 0 {
			return u, refusal.Newf(refusal.Invalid, "the page %s has no component %q; it has %s", page.Name, events.Excerpt(name), strings.Join(known, ", "))
		}
		if !slices.Contains(u.Components, known[i]) {
			u.Components, u.Impact = append(u.Components, known[i]), cmp.Or(u.Impact, Partial)
		}
	}
	if u.Impact != "" && len(u.Components) == 0 {
		return u, refusal.Newf(refusal.Invalid, "an impact needs a component; the page %s has %s", page.Name, strings.Join(known, ", "))
	}
	return u, nil
}

// FindPage returns the settings of a page, or a refusal.
func FindPage(cat events.Catalog, name string) (events.StatusPage, error) {
	var names []string
	for _, p := range cat.Pages {
		names = append(names, p.Name)
		if p.Name == name {
			return p, nil
		}
	}
	if len(names) == 0 {
		return events.StatusPage{}, refusal.New(refusal.NotFound, "there is no status page yet: describe one in status.d/NAME/page")
	}
	return events.StatusPage{}, refusal.Newf(refusal.NotFound, "there is no status page %q; the pages are %s", events.Excerpt(name), strings.Join(names, ", "))
}

// FindIncident returns an incident by its id, or a refusal.
func FindIncident(pages []Page, id string) (Incident, error) {
	for _, p := range pages {
		if i := slices.IndexFunc(p.Incidents, func(i Incident) bool { return i.ID == id }); i >= 0 {
			return p.Incidents[i], nil
		}
	}
	return Incident{}, refusal.Newf(refusal.NotFound, "there is no incident %q", events.Excerpt(id))
}

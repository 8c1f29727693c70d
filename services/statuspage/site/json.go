package site

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/words"
)

// The types in this file have the format of Statuspage's public API, version 2.

type apiFile struct {
	Page        apiPage        `json:"page"`
	Status      *apiStatus     `json:"status,omitempty"`
	Components  []apiComponent `json:"components,omitzero"`
	Incidents   []apiIncident  `json:"incidents,omitzero"`
	Maintenance []apiIncident  `json:"scheduled_maintenances,omitzero"`
}

type apiPage struct {
	ID      string `json:"id"`
	Name    string `json:"name"`
	URL     string `json:"url"`
	Zone    string `json:"time_zone"`
	Updated string `json:"updated_at"`
}

type apiStatus struct {
	Indicator   string `json:"indicator"`
	Description string `json:"description"`
}

type apiComponent struct {
	ID          string   `json:"id"`
	Name        string   `json:"name"`
	Status      string   `json:"status"`
	Description *string  `json:"description"`
	Created     string   `json:"created_at"`
	Updated     string   `json:"updated_at"`
	Position    int      `json:"position"`
	Showcase    bool     `json:"showcase"`
	StartDate   *string  `json:"start_date"`
	GroupID     *string  `json:"group_id"`
	PageID      string   `json:"page_id"`
	Group       bool     `json:"group"`
	OnlyIfDown  bool     `json:"only_show_if_degraded"`
	Components  []string `json:"components,omitempty"`
}

type apiIncident struct {
	ID         string         `json:"id"`
	Name       string         `json:"name"`
	Status     string         `json:"status"`
	Impact     string         `json:"impact"`
	Created    string         `json:"created_at"`
	Updated    string         `json:"updated_at"`
	Started    string         `json:"started_at"`
	Monitoring *string        `json:"monitoring_at"`
	Resolved   *string        `json:"resolved_at"`
	Link       string         `json:"shortlink"`
	PageID     string         `json:"page_id"`
	Updates    []apiUpdate    `json:"incident_updates"`
	Components []apiComponent `json:"components"`
	Reminders  *string        `json:"reminder_intervals"`
	Ending     string         `json:"ending,omitempty"` // our own addition: the format has only resolved and completed
	For        string         `json:"scheduled_for,omitempty"`
	Until      string         `json:"scheduled_until,omitempty"`
}

type apiUpdate struct {
	ID       string `json:"id"`
	Status   string `json:"status"`
	Body     string `json:"body"`
	Incident string `json:"incident_id"`
	Created  string `json:"created_at"`
	Updated  string `json:"updated_at"`
	Display  string `json:"display_at"`

	Affected []apiChange `json:"affected_components"`
	Notifies bool        `json:"deliver_notifications"`
	Tweet    *string     `json:"custom_tweet"`
	TweetID  *int64      `json:"tweet_id"`
}

type apiChange struct {
	Code string `json:"code"`
	Name string `json:"name"`
	Old  string `json:"old_status"`
	New  string `json:"new_status"`
}

// apiState returns the format's words for a component and a page in a state. It has none for unknown, which must not look operational.
func apiState(s customer.State) (component, page string) {
	switch s {
	case customer.Major:
		return "major_outage", "critical"
	case customer.Partial:
		return "partial_outage", "major"
	case customer.Unknown:
		return "degraded_performance", "minor"
	case customer.InIncident:
		return "operational", "minor"
	case customer.InMaintenance:
		return "under_maintenance", "maintenance"
	default:
		return "operational", "none"
	}
}

// maxIncidents limits incidents.json, as in the original.
const maxIncidents = 50

func statuspageJSON(p *customer.Page) map[string][]byte {
	page := apiPage{p.Name, p.Title, p.URL, "Etc/UTC", stamp(p.Time)}
	_, indicator := apiState(p.State)
	status, components := &apiStatus{indicator, headline(p)}, apiComponents(p)
	incidents, maintenance := []apiIncident{}, []apiIncident{}
	for i := range p.Incidents {
		incidents = append(incidents, apiIncidentOf(p, &p.Incidents[i], components))
	}
	for _, m := range slices.Backward(p.Maintenance) {
		maintenance = append(maintenance, apiMaintenance(p, &m, components))
	}
	only := func(all []apiIncident, status ...string) []apiIncident {
		return slices.DeleteFunc(slices.Clone(all), func(i apiIncident) bool { return !slices.Contains(status, i.Status) })
	}
	open := only(incidents, "investigating", "identified", "monitoring")
	files := map[string][]byte{}
	for name, f := range map[string]apiFile{
		"summary":                         {Status: status, Components: components, Incidents: open, Maintenance: only(maintenance, "scheduled", "in_progress")},
		"status":                          {Status: status},
		"components":                      {Components: components},
		"incidents":                       {Incidents: incidents[:min(len(incidents), maxIncidents)]},
		"incidents/unresolved":            {Incidents: open},
		"scheduled-maintenances":          {Maintenance: maintenance[:min(len(maintenance), maxIncidents)]},
		"scheduled-maintenances/upcoming": {Maintenance: only(maintenance, "scheduled")},
		"scheduled-maintenances/active":   {Maintenance: only(maintenance, "in_progress")},
	} {
		var data []byte
		f.Page = page
		if !p.Unread || f.Incidents == nil && f.Maintenance == nil {
			data, _ = json.Marshal(f) // All of its fields can be encoded.
		}
		files["api/v2/"+name+".json"] = data
	}
	return files
}

// componentID returns the format's id for the ID of a component.
func componentID(p *customer.Page, id string) string { return customer.ID(p.Name, "component", id) }

// apiComponents returns the components, each group before its own.
func apiComponents(p *customer.Page) []apiComponent {
	all := []apiComponent{}
	add := func(id string, of customer.Component, group *string) *apiComponent {
		c := apiComponent{ID: id, Name: of.Title, Created: stamp(of.Added), Updated: stamp(of.Changed), Position: len(all) + 1, GroupID: group, PageID: p.Name}
		c.Status, _ = apiState(of.State)
		if of.State == customer.Unknown {
			c.Description = new(p.Words.Say(words.UnknownText))
		}
		all = append(all, c)
		return &all[len(all)-1]
	}
	for _, g := range groups(p.Components) {
		var id *string
		if g.Name != "" {
			whole, members := customer.Component{Title: g.Name, State: customer.Overall(g.Components), Added: g.Components[0].Added}, []string{}
			for _, c := range g.Components {
				whole.Added, whole.Changed = moment.Earlier(whole.Added, c.Added), moment.Later(whole.Changed, c.Changed)
				members = append(members, componentID(p, c.ID))
			}
			id = new(customer.ID(p.Name, "group", g.Name))
			group := add(*id, whole, nil)
			group.Group, group.Components = true, members
		}
		for _, c := range g.Components {
			one := add(componentID(p, c.ID), c, id)
			one.Showcase, one.StartDate = true, new(c.Added.UTC().Format(time.DateOnly))
		}
	}
	return all
}

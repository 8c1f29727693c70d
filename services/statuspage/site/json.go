package site

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/customer"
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
		f.Page = page
		files["api/v2/"+name+".json"], _ = json.Marshal(f) // All of its fields can be encoded.
	}
	return files
}

func componentID(p *customer.Page, name string) string { return customer.ID(p.Name, "component", name) }

// apiComponents returns the components, each group before its own.
func apiComponents(p *customer.Page) []apiComponent {
	all := []apiComponent{}
	add := func(id, name string, state customer.State, group *string) *apiComponent {
		c := apiComponent{ID: id, Name: name, Created: stamp(p.Time), Updated: stamp(p.Time), Position: len(all) + 1, GroupID: group, PageID: p.Name}
		if c.Status, _ = apiState(state); state == customer.Unknown {
			c.Description = new("The current status is not known.")
		}
		all = append(all, c)
		return &all[len(all)-1]
	}
	for _, g := range groups(p) {
		var id *string
		if g.Name != "" {
			id = new(customer.ID(p.Name, "group", g.Name))
			group := add(*id, g.Name, customer.Overall(g.Components), nil)
			for _, c := range g.Components {
				group.Group, group.Components = true, append(group.Components, componentID(p, c.Name))
			}
		}
		for _, c := range g.Components {
			add(componentID(p, c.Name), c.Title, c.State, id).Showcase = true
		}
	}
	return all
}

func apiSome(p *customer.Page, all []apiComponent, names []string) []apiComponent {
	ids := map[string]bool{}
	for _, name := range names {
		ids[componentID(p, name)] = true
	}
	return slices.DeleteFunc(slices.Clone(all), func(c apiComponent) bool { return !ids[c.ID] })
}

func apiIncidentOf(p *customer.Page, i *customer.Incident, components []apiComponent) apiIncident {
	out := apiIncident{
		ID: i.ID, Name: i.Title, Status: string(i.Stage), Impact: "none", Created: stamp(i.Began), Started: stamp(i.Began), Link: link(p, i.ID),
		PageID: p.Name, Components: apiSome(p, components, i.Components()),
	}
	for _, a := range i.Affected {
		if a.Worst == customer.Major {
			out.Impact = "major"
		} else if a.Worst == customer.Partial && out.Impact == "none" {
			out.Impact = "minor"
		}
	}
	if !i.Open() {
		out.Resolved = new(stamp(i.Ended))
	}
	for _, e := range i.Entries {
		stage := e.Stage
		if stage == customer.Detected {
			stage = customer.Investigating
		}
		if stage == customer.Monitoring {
			out.Monitoring = new(stamp(e.Time))
		}
		out.Updated = max(out.Updated, stamp(edited(&e)))
		out.Updates = append(out.Updates, apiUpdate{e.ID, string(stage), e.Text, i.ID, stamp(e.Time), stamp(edited(&e)), stamp(e.Time)})
	}
	return out
}

func apiMaintenance(p *customer.Page, m *customer.Maintenance, components []apiComponent) apiIncident {
	out := apiIncident{
		ID: m.ID, Name: m.Text, Impact: "maintenance", Created: stamp(announced(m)), Started: stamp(m.From), Link: link(p, m.ID), PageID: p.Name,
		Components: apiSome(p, components, m.Components), For: stamp(m.From), Until: stamp(m.Until),
	}
	update := func(status string, at time.Time, body string) {
		out.Status, out.Updated = status, stamp(at)
		out.Updates = slices.Insert(out.Updates, 0, apiUpdate{customer.ID(m.ID, status), status, body, m.ID, stamp(at), stamp(at), stamp(at)})
	}
	update("scheduled", announced(m), m.Text)
	if m.Begun {
		update("in_progress", m.From, "The maintenance has begun.")
	}
	if m.Over {
		update("completed", m.Until, "The maintenance is over.")
		out.Resolved = new(stamp(m.Until))
	}
	return out
}

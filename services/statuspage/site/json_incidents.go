package site

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/words"
)

// apiSome returns the components that have one of some IDs.
func apiSome(p *customer.Page, all []apiComponent, ids []string) []apiComponent {
	wanted := map[string]bool{}
	for _, id := range ids {
		wanted[componentID(p, id)] = true
	}
	return slices.DeleteFunc(slices.Clone(all), func(c apiComponent) bool { return !wanted[c.ID] })
}

func apiChangeOf(p *customer.Page, id, label string, from, to customer.State) apiChange {
	c := apiChange{Code: componentID(p, id), Name: label}
	c.Old, _ = apiState(from)
	c.New, _ = apiState(to)
	return c
}

// add puts an update before the earlier ones.
func (i *apiIncident) add(u apiUpdate, at, edited time.Time) {
	u.Incident, u.Created, u.Display, u.Updated = i.ID, stamp(at), stamp(at), stamp(edited)
	i.Updates, i.Updated = slices.Insert(i.Updates, 0, u), max(i.Updated, u.Updated)
}

func apiIncidentOf(p *customer.Page, i *customer.Incident, components []apiComponent) apiIncident {
	out := apiIncident{
		ID: i.ID, Name: i.Title, Status: string(i.Stage), Impact: "none", Created: stamp(i.Began), Started: stamp(i.Began), Link: link(p, i.ID),
		PageID: p.Name, Ending: string(i.Ending),
	}
	var ids []string
	for _, a := range i.Affected {
		ids = append(ids, a.ID)
		switch {
		case i.Ending == customer.Withdrawn:
		case a.Worst == customer.Major:
			out.Impact = "major"
		case a.Worst == customer.Partial && out.Impact == "none":
			out.Impact = "minor"
		}
	}
	out.Components = apiSome(p, components, ids)
	if !i.Open() {
		out.Resolved = new(stamp(i.Ended))
	}
	states := slices.Repeat([]customer.State{customer.Operational}, len(i.Affected))
	for _, e := range slices.Backward(i.Entries) {
		u := apiUpdate{ID: e.ID, Status: string(e.Stage), Body: e.Text, Notifies: true}
		for n, state := range e.States {
			u.Affected, states[n] = append(u.Affected, apiChangeOf(p, ids[n], i.Affected[n].Label, states[n], state)), state
		}
		switch {
		case e.Stage == customer.Detected:
			u.Status = string(customer.Investigating)
		case e.Stage == customer.Monitoring && out.Monitoring == nil:
			out.Monitoring = new(stamp(e.Time))
		case e.Ending == customer.Closed: // A change to operational would claim a recovery.
			u.Affected = nil
		case e.Ending == customer.Withdrawn: // Tools show the status, which is resolved, and the body.
			u.Body = p.Words.Say(words.Withdrawn) + ": " + u.Body
		}
		out.add(u, e.Time, edited(&e))
	}
	return out
}

func apiMaintenance(p *customer.Page, m *customer.Maintenance, components []apiComponent) apiIncident {
	out := apiIncident{
		ID: m.ID, Name: m.Text, Status: string(customer.Announced), Impact: "maintenance", Created: stamp(m.Notes[0].Time), Started: stamp(m.From),
		Link: link(p, m.ID), PageID: p.Name, Components: apiSome(p, components, m.IDs), For: stamp(m.From), Until: stamp(m.Until),
	}
	status, state := customer.Announced, customer.Operational
	for _, n := range m.Notes {
		u, before := apiUpdate{ID: n.ID, Body: n.Text, Notifies: !n.Quiet}, state
		switch n.Step {
		case customer.Announced:
			u.Body = n.Title
		case customer.Begun:
			status, state = customer.Begun, customer.InMaintenance
		case customer.Completed, customer.CalledOff:
			status, state = customer.Completed, customer.Operational
		}
		for at, id := range m.IDs {
			u.Affected = append(u.Affected, apiChangeOf(p, id, m.Labels[at], before, state))
		}
		u.Status = string(status)
		out.add(u, n.Time, n.Time)
	}
	switch { // The notes may lag: a node without a majority can't store them.
	case m.CalledOff:
		out.Status, out.Resolved, out.Ending = string(customer.Completed), new(out.Updated), string(customer.CalledOff)
	case m.Over:
		out.Status, out.Resolved = string(customer.Completed), new(stamp(m.Until))
	case m.Begun:
		out.Status = string(customer.Begun)
	}
	return out
}

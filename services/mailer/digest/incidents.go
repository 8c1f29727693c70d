package digest

import (
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// endFor is for how long the end of an incident is queued again if the logs have no trace of it.
const endFor = 24 * time.Hour

// Fate is what has become of a bulletin.
type Fate int

// The fates.
const (
	Absent   Fate = iota // the logs don't have it
	OnItsWay             // it is queued, or waits
	Sent
	Failed
)

// FateOf returns the fate of a bulletin with this delivery, which may be nil.
func FateOf(d *events.Delivery, queued bool) Fate {
	switch {
	case d != nil && d.Outcome == events.Sent:
		return Sent
	case queued:
		return OnItsWay
	case d != nil:
		return Failed
	}
	return Absent
}

// Awaited returns the keys of the bulletins whose fates Incidents needs.
func Awaited(d events.Digest) (keys []string) {
	for _, in := range d.Incidents {
		switch {
		case !in.Ended.IsZero():
			keys = append(keys, in.Key+endSuffix)
		case !in.Sent:
			keys = append(keys, in.Key)
		}
	}
	return keys
}

// Plan is what to do for an incident manager: store the record if it has changed, and only then queue the bulletins.
type Plan struct {
	Record    events.Digest
	Changed   bool
	Bulletins []events.Bulletin
	Next      time.Time // when to ask again; zero: after a change
}

// Incidents decides which incidents to open and end at an incident manager. Only their beginnings depend on what the recipient wants.
func (v *View) Incidents(last events.Digest, log []Logged, fates map[string]Fate) (p Plan) {
	byID, taken := make(map[string]*Finding, len(v.Findings)), map[string]bool{}
	for i := range v.Findings {
		byID[v.Findings[i].ID()] = &v.Findings[i]
	}
	for _, in := range v.adopt(last.Incidents, log) {
		if !v.follow(&p, &in, byID, fates) {
			continue
		}
		p.Record.Incidents = append(p.Record.Incidents, in)
		for _, id := range in.Findings { // Also while it is being ended, so that the next beginning comes after that.
			taken[id] = true
		}
	}
	for i := range v.Findings {
		f := &v.Findings[i]
		if !taken[f.ID()] && len(p.Record.Incidents) < events.MaxWarningIncidents && v.opens(&p, f) {
			in := events.WarningIncident{Key: incidentKey(f, v.Now), Findings: []string{f.ID()}}
			p.Record.Incidents = append(p.Record.Incidents, in)
			p.queue(v, v.beginning(in.Key, f))
		}
	}
	p.Changed = !slices.EqualFunc(p.Record.Incidents, last.Incidents, func(a, b events.WarningIncident) bool {
		return a.Key == b.Key && a.Sent == b.Sent && a.Ended.Equal(b.Ended)
	})
	p.Record.Until = moment.Later(last.Until, v.Now)
	return p
}

func (p *Plan) queue(v *View, b events.Bulletin) {
	p.Bulletins, p.Next = append(p.Bulletins, b), moment.Sooner(p.Next, v.Now.Add(v.Again))
}

// follow takes an incident one step further, and reports whether the record has to keep it.
func (v *View) follow(p *Plan, in *events.WarningIncident, byID map[string]*Finding, fates map[string]Fate) (keep bool) {
	lasting := lastingFinding(in, byID)
	beginning := fates[in.Key]
	if beginning == Sent {
		in.Sent = true
	}
	// If the logs have no trace of the beginning, a mailer may have sent it and failed to record that. So such an incident gets an end, too.
	mayBeOpen := in.Sent || beginning == Absent
	if mayBeOpen && lasting == nil && in.Ended.IsZero() {
		in.Ended = v.Now
	}
	if in.Ended.IsZero() {
		return v.followBeginning(p, in, beginning, lasting)
	}
	return v.followEnd(p, in, fates[in.Key+endSuffix], byID)
}

// lastingFinding returns a finding for which an incident has to stay open; nil if there is none.
func lastingFinding(in *events.WarningIncident, byID map[string]*Finding) *Finding {
	for _, id := range slices.Backward(in.Findings) {
		if f := byID[id]; f != nil && f.lasts() {
			return f
		}
	}
	return nil
}

// followBeginning is follow for an incident whose end isn't decided. fate is that of the bulletin that opens it.
func (v *View) followBeginning(p *Plan, in *events.WarningIncident, fate Fate, lasting *Finding) (keep bool) {
	switch {
	case fate == OnItsWay:
		p.Next = moment.Sooner(p.Next, v.Now.Add(v.Again))
	case lasting == nil: // The beginning has failed, and no finding needs the incident any more. So there is nothing to end.
		return false
	case fate == Absent && !in.Sent: // The mailer that stored the record may have died before it queued the bulletin.
		p.queue(v, v.beginning(in.Key, lasting))
	default: // Nothing is to be sent, but the check may go down, which ends the incident.
		p.Next = moment.Sooner(p.Next, v.Now.Add(rarely*v.Again))
	}
	return true
}

// followEnd is follow for an incident whose end is decided. fate is that of the bulletin that ends it.
func (v *View) followEnd(p *Plan, in *events.WarningIncident, fate Fate, byID map[string]*Finding) (keep bool) {
	switch {
	case fate == OnItsWay:
		p.Next = moment.Sooner(p.Next, v.Now.Add(v.Again))
	case fate != Absent: // The end was sent, or has failed.
		return false
	case v.Now.Sub(in.Ended) > endFor: // The logs have no trace of the end, and it is too late to queue it again.
		return false
	default:
		p.queue(v, ending(in, byID))
	}
	return true
}

// lasts reports whether a finding deserves an incident. An outage takes its place, unless nobody is notified of the outage yet.
// A check that fails again and again keeps its incident, or each of its short outages would end one and open the next.
func (f *Finding) lasts() bool {
	replaced := f.Down && f.CoveredUntil.IsZero() && f.Kind != events.FindingFlaky
	return f.Ended.IsZero() && !replaced
}

// opens reports whether an incident is due for a finding that has none. Incident managers get no digest.
func (v *View) opens(p *Plan, f *Finding) bool {
	if v.Mode != events.WarningsNow || f.Unwanted || !f.Ended.IsZero() {
		return false
	}
	wait, again := true, moment.Later(f.Noted.Add(v.Collect), v.hoursBegin())
	switch {
	case again.After(v.Now):
	case f.Down: // The warning may outlast the outage.
		again = v.Now.Add(rarely * v.Again)
	default:
		wait, again = v.suppressed(f, true)
	}
	p.Next = moment.Sooner(p.Next, again)
	return !wait
}

func (v *View) beginning(key string, f *Finding) events.Bulletin {
	_, at, _ := parseKey(key)
	b := events.Bulletin{Key: key, Incident: key, Kind: events.BulletinWarning, Time: at}
	_, b.Text = Write([]Finding{v.withText(*f)}, time.Time{}, f.Noted, v.textZone(), true)
	b.Title = f.title()
	return b
}

func (f *Finding) title() string {
	if f.Kind == events.FindingPartial {
		return "Down for one node only: " + f.Check.String()
	}
	return "Warning: " + f.name()
}

func ending(in *events.WarningIncident, byID map[string]*Finding) events.Bulletin {
	b := events.Bulletin{
		Key: in.Key + endSuffix, Incident: in.Key, Ends: true, Kind: events.BulletinWarning, Time: in.Ended,
		Title: "Warnings have ended", Text: "The warnings of this incident have ended.\n",
	}
	if len(in.Findings) != 1 || byID[in.Findings[0]] == nil {
		return b
	}
	f := byID[in.Findings[0]]
	b.Title, b.Text = f.title()+" has ended", fmt.Sprintf("The nodes no longer report this about %s.\n", f.Check)
	if f.Alert != nil {
		b.Text = fmt.Sprintf("The alert of %s has ended.\n", oneLine(f.ReportedBy))
	}
	if f.Down {
		b.Text = fmt.Sprintf("%s is DOWN now. The outage takes the place of this incident.\n", f.name())
	}
	return b
}

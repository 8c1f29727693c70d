package shifts

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/history/past"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	nightFrom, nightUntil = 22, 7 // o'clock, in a person's zone

	// Settled is how long after a month acknowledgements still count for it. Then its report is final.
	Settled = 24 * time.Hour
	// deliveriesKept is how long the history says who was notified.
	deliveriesKept = 90 * 24 * time.Hour
)

// Tally collects what the logs say about a month. Messages may come in any order, and any number of times.
type Tally struct {
	month            string
	from, until, now time.Time // until is now, if the month isn't over
	records          []Record
	people           map[string]*person  // by recipient in lower case
	owners           map[string][]Member // by address in lower case
	earliest         time.Time           // when the oldest outage began that lasted into the month
	acknowledged     map[string][]time.Time
	undelivered      map[string]bool   // the notices whose SMS has failed after it was sent
	outages          map[string]outage // by id; those of pruned alerts have only their check
}

type person struct {
	recipient string
	zone      string             // the last one in the month
	rotas     map[string][]Shift // by name
	messages  []message          // those that said that something is down
}

// message is a notification of a person.
type message struct {
	notice, outage string
	at             time.Time // in her zone
}

// NewTally begins to count a month, such as 2026-11.
func NewTally(month string, records []Record, now time.Time) (*Tally, error) {
	from, until, err := events.MonthBounds(month)
	if err != nil {
		return nil, err
	}
	t := &Tally{
		month: month, from: from, until: moment.Sooner(until, now.UTC()), now: now, earliest: from,
		people: map[string]*person{}, owners: map[string][]Member{}, acknowledged: map[string][]time.Time{}, undelivered: map[string]bool{},
		outages: map[string]outage{},
	}
	var members []Member
	for _, r := range records {
		if r.From.Before(t.until) && (!r.Plan.Removed() || r.Since.After(from)) {
			t.records, members = append(t.records, r), slices.Concat(members, r.Former, r.Plan.Members)
		}
	}
	slices.SortFunc(t.records, func(a, b Record) int { return cmp.Compare(a.Name, b.Name) })
	slices.SortFunc(members, func(a, b Member) int { return cmp.Or(a.From.Compare(b.From), cmp.Compare(a.Zone, b.Zone)) })
	for _, m := range members {
		t.addMember(m)
	}
	for _, r := range t.records {
		for _, s := range r.between(from, t.until) {
			for _, recipient := range s.People {
				p := t.person(recipient)
				p.rotas[r.Name] = append(p.rotas[r.Name], s)
			}
		}
	}
	return t, nil
}

func (t *Tally) addMember(m Member) {
	if !m.From.Before(t.until) {
		return
	}
	for _, address := range append([]string{m.Recipient}, m.Steps...) {
		t.owners[strings.ToLower(address)] = append(t.owners[strings.ToLower(address)], m)
	}
	if m.Until.IsZero() || m.Until.After(t.from) {
		t.person(m.Recipient).zone = m.Zone
	}
}

func (t *Tally) person(recipient string) *person {
	key := strings.ToLower(recipient)
	if t.people[key] == nil {
		t.people[key] = &person{recipient: recipient, rotas: map[string][]Shift{}}
	}
	return t.people[key]
}

// Recorded reports whether a rota is recorded for some time in the month. Otherwise the logs needn't be read.
func (t *Tally) Recorded() bool { return len(t.records) > 0 }

// From returns the beginning of the month.
func (t *Tally) From() time.Time { return t.from }

// Earliest returns from when on deliveries are needed, after all outages were added: an outage that reached somebody before the month
// doesn't count again.
func (t *Tally) Earliest() time.Time { return t.earliest }

// AddOutage adds an event of an outage.
func (t *Tally) AddOutage(e *events.Outage) {
	known := t.outages[e.Outage]
	known.add(e)
	t.outages[e.Outage] = known
	if o, _ := (past.Outage{}).With(e); o.Until.IsZero() || o.Until.After(t.from) {
		t.earliest = moment.Sooner(t.earliest, o.From)
	}
}

// AddRemark adds a remark. A mailer acknowledges the outage of a removed check, which is nobody's reaction.
func (t *Tally) AddRemark(r *events.Remark) {
	if r.Kind == events.Acknowledged && r.By != "dmonitor" && r.Time.Before(t.until.Add(Settled)) {
		t.acknowledged[r.Outage] = append(t.acknowledged[r.Outage], r.Time)
	}
}

// AddDelivery adds how a notification ended.
func (t *Tally) AddDelivery(d *events.Delivery) {
	if delivery.Undelivered(d) {
		t.undelivered[d.Notice] = true
	}
	if !saysDown(d) || !d.Time.Before(t.until) {
		return
	}
	for _, m := range t.reachedBy(d) {
		if _, known := t.outages[d.Outage]; !known {
			t.outages[d.Outage] = outage{ID: d.Outage, Check: d.Check}
		}
		p := t.people[strings.ToLower(m.Recipient)]
		p.messages = append(p.messages, message{d.Notice, d.Outage, d.Time.In((&events.Rota{Zone: m.Zone}).Location())})
	}
}

// reached returns when each outage first reached a person.
func (t *Tally) reached(p *person) map[string]time.Time {
	first := map[string]time.Time{}
	for _, m := range p.messages {
		if !t.undelivered[m.notice] {
			first[m.outage] = moment.Sooner(first[m.outage], m.at)
		}
	}
	return first
}

// saysDown reports whether somebody got a message that a check is or was down, or her phone rang for that.
func saysDown(d *events.Delivery) bool {
	return delivery.Reached(d) && d.Event == events.Opened && !strings.HasPrefix(d.Remark, d.Outage+"-"+string(events.Acknowledged))
}

// reachedBy returns whose address a delivery went to. Of several people who share it, only those count who were on call, if any was.
func (t *Tally) reachedBy(d *events.Delivery) []Member {
	var all, onCall []Member
	for _, m := range t.owners[strings.ToLower(d.Recipient)] {
		p := t.people[strings.ToLower(m.Recipient)]
		if p == nil || d.Time.Before(m.From) || !m.Until.IsZero() && !d.Time.Before(m.Until) {
			continue
		}
		all = append(all, m)
		if p.isOnCall(d.Time) {
			onCall = append(onCall, m)
		}
	}
	if len(onCall) > 0 {
		return onCall
	}
	return all
}

func (p *person) isOnCall(at time.Time) bool {
	for _, shifts := range p.rotas {
		if slices.ContainsFunc(shifts, func(s Shift) bool { return !at.Before(s.From) && at.Before(s.Until) }) {
			return true
		}
	}
	return false
}

// Report returns the sums.
func (t *Tally) Report() Report {
	r := Report{Month: t.month, From: t.from, Until: t.until, Over: t.until.Before(t.now), People: []Line{}, Notes: []string{}}
	for _, key := range slices.Sorted(maps.Keys(t.people)) {
		r.People = append(r.People, t.line(t.people[key]))
	}
	slices.SortStableFunc(r.People, func(a, b Line) int { return cmp.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)) })
	r.Checks = t.loudest()
	for _, record := range t.records {
		if record.From.After(t.from) {
			r.Notes = append(r.Notes, fmt.Sprintf("the rota %s before %s UTC", record.Name, record.From.UTC().Format(minute)))
		}
	}
	if kept := t.now.Add(-deliveriesKept); t.Recorded() && t.from.Before(kept) {
		r.Notes = append(r.Notes, "the outages before "+kept.UTC().Format(time.DateOnly))
	}
	return r
}

func (t *Tally) line(p *person) Line {
	l := Line{Name: cmp.Or(events.PersonName(p.recipient), p.recipient), Recipient: p.recipient, Zone: cmp.Or(p.zone, "UTC"), Rotas: []Share{}}
	var all []Shift
	for _, name := range slices.Sorted(maps.Keys(p.rotas)) {
		l.Rotas, all = append(l.Rotas, Share{name, length(p.rotas[name])}), append(all, p.rotas[name]...)
	}
	l.OnCall = length(all)
	nights := map[string]bool{}
	var waits []events.Millis
	for outage, at := range t.reached(p) {
		if at.Before(t.from) {
			continue
		}
		if night, is := NightOf(at); is {
			l.ByNight, nights[night] = l.ByNight+1, true
		} else {
			l.ByDay++
		}
		if later := slices.DeleteFunc(slices.Clone(t.acknowledged[outage]), at.After); len(later) > 0 {
			waits = append(waits, events.Millis(slices.MinFunc(later, time.Time.Compare).Sub(at).Round(time.Second)))
		}
	}
	slices.Sort(waits)
	n := len(waits)
	l.Nights, l.Acknowledged = len(nights), n
	if n > 0 {
		l.Median, l.Longest = (waits[(n-1)/2]+waits[n/2])/2, waits[n-1]
	}
	return l
}

// NightOf reports whether a moment is at night by its own clock, and returns the day on which that night began.
func NightOf(at time.Time) (night string, is bool) {
	year, month, day := at.Date()
	if at.Hour() < nightUntil {
		day--
	}
	return time.Date(year, month, day, 0, 0, 0, 0, time.UTC).Format(time.DateOnly), at.Hour() >= nightFrom || at.Hour() < nightUntil
}

// length returns how long some shifts last. Time that several cover counts once.
func length(shifts []Shift) events.Millis {
	var sum time.Duration
	var end time.Time
	for _, s := range slices.SortedFunc(slices.Values(shifts), func(a, b Shift) int { return a.From.Compare(b.From) }) {
		if s.Until.After(end) {
			sum, end = sum+s.Until.Sub(moment.Later(s.From, end)), s.Until
		}
	}
	return events.Millis(sum.Round(time.Second))
}

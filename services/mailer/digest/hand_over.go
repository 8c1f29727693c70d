package digest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/effects"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// handOverKept is how long after a hand-over a mailer that starts still makes up for its bulletin.
const handOverKept = 7 * 24 * time.Hour

// OnCall has who is on call, by the rota's name in lower case.
type OnCall map[string][]string

// Arrival is somebody who has come on call.
type Arrival struct {
	rota   events.Rota
	person string
	seen   bool // this mailer saw it happen; otherwise she was on call when it started
}

// Arrivals returns who has come on call since the last call, which has returned before. next is when to ask again; zero: after a change.
//
// The rota's times alone wouldn't do: after an edit or a cancelled swap, they say that she has been on call all along.
func Arrivals(c *events.Catalog, before OnCall, now time.Time) (all []Arrival, present OnCall, next time.Time) {
	present = OnCall{}
	for name, rota := range c.Rotas {
		shift := rota.On(now)
		present[name] = shift.People
		next = moment.Sooner(next, shift.Until)
		earlier, seen := before[name]
		for _, person := range shift.People {
			if !isAmong(earlier, person) {
				all = append(all, Arrival{rota: rota, person: person, seen: seen})
			}
		}
	}
	return all, present, next
}

func isAmong(recipients []string, one string) bool {
	return slices.ContainsFunc(recipients, func(r string) bool { return events.SameRecipient(r, one) })
}

// Addresses returns where she learns of a swap, except for what rings: a turn may begin at night.
func (a *Arrival) Addresses(c *events.Catalog) []string {
	return slices.DeleteFunc(effects.Addresses(c, a.person), oncall.Rings)
}

// Bulletin returns the bulletin about the acknowledged outages of her rota; ok is false if it has none. failing is as in View.
// Mailers give it the same key whether or not they saw her arrive, so a restart doesn't send it again.
func (a *Arrival) Bulletin(c events.Catalog, acknowledged []Finding, failing func() map[events.Check]string, now time.Time) (b events.Bulletin, ok bool) {
	c.Alerts = AlertsAmong(acknowledged)
	since := a.since(now)
	keyTime := since
	var hers []Finding
	for _, f := range acknowledged {
		beforeHer := a.seen || f.Acknowledgement.Time.Before(since)
		if beforeHer && isAmong(oncall.AsConfigured(oncall.Recipients(c, f.Check)), events.RotaChannel+"/"+a.rota.Name) {
			hers = append(hers, f)
			keyTime = moment.Later(keyTime, f.Acknowledgement.Time)
		}
	}
	if len(hers) == 0 {
		return b, false
	}
	return events.Bulletin{
		Key:   fmt.Sprintf("down-%s-%d", strings.ToLower(a.rota.Name), keyTime.Unix()),
		Kind:  events.BulletinTurn,
		Title: fmt.Sprintf("On call (%s) now: %s", a.rota.Name, stillDown(hers)),
		Text:  "You are on call now. Acknowledged outages send you no reminders.\n" + acknowledgedSection(hers, failing(), a.rota.Location()),
		Time:  now,
	}, true
}

// since returns when she came on call according to the rota; zero if that is longer ago than handOverKept.
func (a *Arrival) since(now time.Time) (since time.Time) {
	at := now.Add(-handOverKept)
	for !at.IsZero() && at.Before(now) {
		shift := a.rota.On(at)
		if !isAmong(shift.People, a.person) {
			since = shift.Until
		}
		at = shift.Until
	}
	return since
}

package customer

import (
	"reflect"
	"testing"
	"time"
)

const (
	days     = 24 * 60 // in minutes
	nextYear = 400 * days
)

// withPast returns a page with an incident, a finished day, and maintenance that is still to come.
func withPast(t *testing.T) *world {
	w := newWorld(t)
	w.down(0, card)
	w.up(144, card)
	w.silence("pay", 3*days, 3*days+60, "public: disks")
	w.sum(card, start.Truncate(day), interval{at(0), at(144)})
	w.Summaries[www1], w.Summaries[www2], w.Summed = nil, nil, at(days)
	w.want(days, "operational operational; over detected@2 resolved@146")
	return w
}

func TestBootIn1970StoresAndSendsNothing(t *testing.T) {
	w := withPast(t)
	w.Now = time.Unix(30, 0)
	if changed := w.Advance(); len(changed) > 0 {
		t.Errorf("%s", changed["shop"].Encode())
	}
	w.wantMails()
	if w.Records = nil; len(w.Advance()) > 0 {
		t.Error("a first record was made")
	}
}

// Nothing says that the clock is behind, so the page goes on from that time, and later from the right one.
func TestOldClockRepeatsNothing(t *testing.T) {
	for name, minute := range map[string]int{"before the outage": -30 * days, "by a day": -60, "in the outage": 100} {
		t.Run(name, func(t *testing.T) {
			w := withPast(t)
			w.Silences = nil
			w.page(days + 1)
			w.page(3 * days)
			before := w.Records["shop"].Components[1].Days
			for _, m := range []int{minute, minute + 1, 3*days + 1, 3*days + 2} {
				w.Summed = at(m)
				w.want(m, "operational operational; over detected@2 resolved@146")
			}
			w.wantMails()
			if after := w.Records["shop"].Components[1].Days; len(before) != 1 || !reflect.DeepEqual(before, after) {
				t.Errorf("the days were %v, and are %v", before, after)
			}
		})
	}
}

func TestUnconfirmedClockKeepsThePast(t *testing.T) {
	w := withPast(t)
	w.Unconfirmed, w.Summed = true, at(nextYear)
	w.want(nextYear, "operational operational; over detected@2 resolved@146")
	w.Unconfirmed, w.Summed = false, at(days+1)
	if d := w.page(days + 1).Components[1].Days[Days-2]; d.State != Major || len(w.Records["shop"].Components[1].Days) != 1 {
		t.Errorf("%+v", d)
	}
}

func TestFastClockIsSetRightDuringAnIncident(t *testing.T) {
	w := newWorld(t)
	w.down(nextYear, card)
	w.page(nextYear + 3)
	w.want(10, "operational major; open detected@10")
	w.Outages[0].Until = at(nextYear) // An outage never ends before it began.
	w.page(20)
	const over = "over detected@10 resolved@22"
	w.want(23, "operational operational; "+over)
	w.wantMails("Resolved: Problem with Cards (Pay)")
	w.down(100, card)
	w.up(110, card)
	w.want(120, "operational operational; "+over+"; over detected@102 resolved@112")
	w.Unconfirmed = true // Otherwise they would be forgotten by now.
	w.want(nextYear+5, "operational operational; "+over+"; over detected@102 resolved@112")
}

func TestFastClockHoldsNothingUp(t *testing.T) {
	for name, ahead := range map[string]int{"hours": 180, "a year": nextYear} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.down(ahead, card)
			w.up(ahead+10, card)
			w.page(ahead + 20)
			w.page(0)
			w.down(1, card)
			if p := w.page(4); len(p.Incidents) != 2 || p.Components[1].State != Major {
				t.Errorf("%+v", p.Incidents)
			}
			w.up(5, card)
			w.Unconfirmed = true
			if p := w.page(ahead + 30); len(p.Incidents) != 2 {
				t.Errorf("%+v", p.Incidents)
			}
		})
	}
}

func TestOutageFromTheFutureIsShown(t *testing.T) {
	for name, ahead := range map[string]int{"minutes": 30, "hours": 360, "a year": nextYear} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.Outages = []Outage{{ID: "o", Check: card, From: at(ahead)}}
			w.want(10, "operational major; open detected@10")
			w.want(11, "operational major; open detected@10")
			w.Outages[0].Until = at(ahead) // An outage never ends before it began.
			w.page(15)
			w.Unconfirmed = true // Otherwise it would be forgotten after a year.
			for _, m := range []int{18, ahead + 1, ahead + 10} {
				w.want(m, "operational operational; over detected@10 resolved@17")
			}
		})
	}
}

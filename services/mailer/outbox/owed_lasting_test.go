package outbox

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestEscalationCountsFromItsOwnOutage(t *testing.T) {
	w := newWorld(t, 1, to(ann), after(5*minute, bob))
	w.flap(www, 1, minute)
	slow := w.hold(checked, sendTo(ann))
	w.down(www)
	w.wait(10 * second)
	slow.end()
	w.wait(10 * minute)
	w.want(bob, "6m10s DOWN www/ssh") // The first outage has used up a minute.
}

func TestEditOfACheckNotifiesNobodyOfAnOldOutage(t *testing.T) {
	o, x := oneOutage(t)
	for age, want := range map[time.Duration]bool{hour: true, 2 * tooOld: false} {
		o.catalog = &events.Catalog{Checks: map[events.Check]events.Definition{check(www): {Recipients: []string{bob}, Edited: noon}}}
		people, _ := o.due(x, nil, []events.Recipient{after(minute, bob)}, noon.Add(-age))
		if len(people) != 1 || people[0].timed != want {
			t.Errorf("for an outage of %v, these are due: %+v", age, people)
		}
	}
}

func TestOnlyAQueuedNoticeCountsAsLostAfterAWhile(t *testing.T) {
	o, x := oneOutage(t)
	for name, c := range map[string]struct {
		is   state
		age  time.Duration
		want bool
	}{
		"just queued": {queued, second, true}, "queued long ago": {queued, hour, false},
		"an old record": {waiting, hour, true}, "just sent": {sent, second, false},
	} {
		if got := o.onItsWay(rowToAnn(x, 1, c.is, noon.Add(-c.age))); got != c.want {
			t.Errorf("%s: it is on its way: %t", name, got)
		}
	}
}

// The rota is handed over at 12:02, in a series that has begun at noon.
func TestHandOverInASeriesCountsOnlyForADueRotaWithNext(t *testing.T) {
	o, _ := oneOutage(t)
	turn := events.Turn{Days: 1, First: noon.AddDate(0, 0, -1).Format(time.DateOnly), At: "12:02", People: []string{ann, bob}}
	o.catalog = new(events.Merge([]events.Contribution{{Node: "a", Rotas: []events.Rota{{Name: "ops", Turns: []events.Turn{turn}}}}}))
	for name, c := range map[string]struct {
		next, after, lastOutage time.Duration
		want                    bool
	}{
		"before the last outage":  {10 * minute, 0, 5 * minute, true},
		"during the last outage":  {10 * minute, 0, minute, false},
		"before the rota was due": {10 * minute, 3 * minute, 5 * minute, false},
		"without next":            {0, 0, 5 * minute, false},
	} {
		rota := after(c.after, "rota/ops")
		rota.Next = events.Millis(c.next)
		if got := o.changedHands([]events.Recipient{rota}, noon, noon.Add(c.lastOutage)); got != c.want {
			t.Errorf("%s: it counts: %t", name, got)
		}
	}
}

package monthly_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/shifts"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/view/monthly"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The report about a month is stored a day after it, and stays when the history has forgotten the notifications and the rota is gone.
func TestOnCallIsStored(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ctx, b, now := t.Context(), faketime.Member(t).Bus(0), time.Now()
		month := events.MonthOf(now)
		from, until, _ := events.MonthBounds(month)
		check := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		cat := events.Catalog{Rotas: map[string]events.Rota{
			"on.call": {Name: "On.Call", Turns: []events.Turn{{Days: 7, First: "2020-01-01", At: "09:00", People: []string{"ann@example.com"}}}},
		}}
		check(store.NewShifts(b).Follow(ctx, shifts.PlansOf(&cat, from), from))
		ssh := events.Check{Host: "www", Test: "ssh"}
		check(b.PutDelivery(ctx, events.Delivery{
			Notice: "n1", Outcome: events.Sent, Outage: "o1", Event: events.Opened, Check: ssh, Recipient: "ann@example.com", Time: now, Attempts: 1, By: "a",
		}))
		check(b.PutRemark(ctx, events.Remark{
			ID: events.RemarkID("o1", events.Acknowledged, 1), Outage: "o1", Check: ssh, Kind: events.Acknowledged, Step: 1, Time: now.Add(time.Minute), By: "ann",
		}))

		next, err := monthly.StoreOnCall(ctx, b, until.Add(time.Hour))
		check(err)
		if early, err := store.NewShifts(b).Month(ctx, month); early != nil || err != nil || !next.Equal(until.Add(shifts.Settled)) {
			t.Fatalf("an hour after the month: %+v, %v; next at %v", early, err, next)
		}
		want, err := monthly.OnCall(ctx, b, month, next)
		check(err)
		if len(want.People) != 1 || len(want.Notes) > 0 || len(want.Checks) != 1 {
			t.Fatalf("got %+v", want)
		}
		if l := want.People[0]; l.OnCall.Duration() != until.Sub(from) || l.ByDay+l.ByNight != 1 || l.Median.Duration() != time.Minute {
			t.Errorf("got %+v", l)
		}
		_, err = monthly.StoreOnCall(ctx, b, next)
		check(err)

		later := until.AddDate(3, 0, 0)
		check(store.NewShifts(b).Follow(ctx, nil, later))
		if records, err := store.NewShifts(b).Records(ctx); err != nil || len(records) != 1 || !records[0].Plan.Removed() {
			t.Errorf("after the rota was removed: %+v, %v", records, err)
		}
		if got, err := monthly.OnCall(ctx, b, month, later); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("three years later: %+v, %v\nwant %+v", got, err, want)
		}
	})
}

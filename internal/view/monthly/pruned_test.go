package monthly

import (
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/shifts"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestOnCallKeepsPrunedAlerts(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ctx, b, now := t.Context(), faketime.Member(t).Bus(0), time.Now()
		month := events.MonthOf(now)
		from, until, _ := events.MonthBounds(month)
		cat := events.Catalog{Rotas: map[string]events.Rota{
			"ops": {Name: "ops", Turns: []events.Turn{{Days: 7, First: "2020-01-01", At: "09:00", People: []string{"ann@example.com"}}}},
		}}
		disk := events.Check{Host: "db", Test: "disk" + events.AlertMark + "0123456789ab"}
		err := errors.Join(
			store.NewShifts(b).Follow(ctx, shifts.PlansOf(&cat, from), from),
			b.PutDelivery(ctx, events.Delivery{
				Notice: "n1", Outcome: events.Sent, Outage: "o1", Event: events.Opened, Check: disk, Recipient: "ann@example.com", Time: now, Attempts: 1, By: "a",
			}),
			b.PutRemark(ctx, events.Remark{
				ID: events.RemarkID("o1", events.Acknowledged, 1), Outage: "o1", Check: disk, Kind: events.Acknowledged, Step: 1, Time: now.Add(time.Minute), By: "ann",
			}),
		)
		if err != nil {
			t.Fatal(err)
		}
		want, err := OnCall(ctx, b, month, until)
		if err != nil || len(want.People) != 1 || want.People[0].Acknowledged != 1 || len(want.Notes) > 0 {
			t.Fatalf("before: %+v, %v", want, err)
		}
		none := map[string]alert.Share{events.StreamDeliveries: {Messages: 1, Bytes: 1}}
		if removed, _, err := store.PruneAlerts(ctx, b, none, now.Add(24*time.Hour)); removed != 2 || err != nil {
			t.Fatalf("removed %d: %v", removed, err)
		}
		if got, err := OnCall(ctx, b, month, until); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got %+v, %v\nwant %+v", got, err, want)
		}
	})
}

func TestOnlyAMonthThatHasLostAlertsIsIncomplete(t *testing.T) {
	t.Parallel()
	for month, want := range map[string]bool{"2026-10": true, "2026-11": false} {
		tally, err := shifts.NewTally(month, nil, time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC))
		if err != nil {
			t.Fatal(err)
		}
		r := withPruned(tally, []store.Pruned{{Lost: []string{"2026-10"}}})
		if strings.Contains(r.Text(), "incomplete") != want {
			t.Errorf("%s: %s", month, r.Text())
		}
	}
}

package statuspage

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/desk/incident"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/statuspage/site"
)

// A diagnosis names addresses and routers. It is in no page, feed or mail for customers.
func TestCustomersNeverLearnWhere(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		must := func(errs ...error) {
			t.Helper()
			if err := errors.Join(errs...); err != nil {
				t.Fatal(err)
			}
		}
		ctx, b, c, now := t.Context(), faketime.Member(t).Bus(0), events.Check{Host: "pay", Test: "https"}, time.Now().Truncate(time.Second)
		must(b.PutContribution(ctx, events.Contribution{Node: "fra", Time: now, Pages: []events.StatusPage{{
			Name: "shop", Title: "Shop", URL: "https://status.example.com", Edited: now, Recipients: []string{"customers@example.com"},
			Components: []events.Component{{Name: "Cards", Checks: []string{"pay"}}},
		}}}))
		cat, err := b.Catalog(ctx)
		must(err)
		desk := incident.NewDesk(b, func() time.Time { return now })
		publish := func() customer.Facts {
			now = now.Add(time.Minute)
			f, err := desk.Logs(ctx, cat)
			must(err, desk.Publish(ctx, &f))
			f, err = desk.Logs(ctx, cat)
			must(err)
			return f
		}
		publish()
		const router = "198.51.100.1"
		where := &events.Where{Kind: events.WherePath, Text: "No node gets further than " + router + ".", Evidence: []string{router}}
		_, err = b.Propose(ctx, events.Outage{
			ID: "o-opened", Outage: "o", Event: events.Opened, Check: c, Time: now, Opened: now, Agree: 1, Able: 1, Where: where,
			Votes: []events.NodeVote{{Node: "fra", Site: "fra", Vote: events.Down, Status: events.Fail, Time: now}},
		}, 0)
		must(err, store.NewDiagnoses(b).Put(ctx, cause.Diagnosis{Check: c, Outage: "o", Time: now, Where: where}, 0, time.Hour))

		f := publish()
		page, notices := f.Pages()[0], f.Notices()
		if len(page.Incidents) != 1 || len(notices) != 1 {
			t.Fatalf("want an incident and its mail: %+v, %+v", page.Incidents, notices)
		}
		files, err := site.Files(&page, &cat.Pages[0])
		must(err)
		files["the mail"], err = json.Marshal(notices)
		must(err)
		for name, data := range files {
			if strings.Contains(string(data), router) {
				t.Errorf("%s says where it breaks:\n%s", name, data)
			}
		}
	})
}

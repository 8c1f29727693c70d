package alerts

import (
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/desk/alertdesk"
	"github.com/dmonitor/dmonitor/internal/desk/desktest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// byHand is the report of an alert that ann raises.
func byHand(title string) alert.Report {
	return alert.Report{Action: alert.Fire, Sender: "ann", Key: title, Host: "www", Name: title, Alert: events.Alert{Title: title, Manual: true}}
}

func TestWhatPeopleDoToAlertsReachesTheAudit(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, ctx := faketime.Member(t).Bus(0), t.Context()
		n := start(t, Options{Bus: b, Node: "a"})
		staff := events.Contribution{Node: "a", Time: time.Now()}
		staff.Logins.People = []events.Person{{Name: "bob", Role: events.Operator, Steps: []events.PersonStep{{To: "bob@example.com"}}}}
		testkit.Eventually(t, "the files are published", func() bool { return b.PutContribution(ctx, staff) == nil })
		d, ann := alertdesk.New(b, "a", time.Now, zerolog.Nop()), access.Person{Name: "ann", Role: access.Operator}
		raise := func(host, title string) string {
			out, err := d.Raise(ctx, ann, alertdesk.Raising{Host: host, Title: title, To: []string{"bob"}})
			if err != nil {
				t.Fatal(err)
			}
			return out.Check.String() + ": " + title
		}
		closeAll := func(host string) {
			if _, err := d.Close(ctx, ann, alertdesk.Closing{Pattern: host, Because: "fixed: a fuse"}); err != nil {
				t.Fatal(err)
			}
		}
		var want []string
		expect := func(more ...string) {
			t.Helper()
			want = append(want, more...)
			desktest.Complete(t, b, alertdesk.Trail)
			desktest.Want(t, b, store.AuditAlert, want...)
		}

		// The desk writes its entries, and nodes add none. Raising an open alert does nothing.
		smoke, flood := raise("db", "Smoke"), raise("db", "Flood")
		raise("db", "Flood")
		closeAll("db")
		expect("ann raised the alert "+smoke, "ann raised the alert "+flood, "ann closed 2 alerts of db: fixed: a fuse")

		// The audit takes nothing, and the alert is over before a node reads its record.
		desktest.WithoutAudit(t, b, func() {
			raise("db", "Smoke")
			closeAll("db")
		})
		expect("ann raised the alert "+smoke, "ann closed the alert "+smoke+": fixed: a fuse")

		// The writer dies after the report. An older node writes its entry with a random id. What tools report has no entry.
		dying, older, ofTool := byHand("Dying"), byHand("Older"), fire("tool")
		n.accept(dying, older, ofTool)
		awaitHistory(t, b, dying, events.Opened)
		awaitHistory(t, b, older, events.Opened)
		awaitHistory(t, b, ofTool, events.Opened)
		time.Sleep(time.Second) // The audit is sorted by time.
		desktest.Record(t, b, store.AuditEntry{Kind: store.AuditAlert, By: "ann", Action: "raised the alert", Target: alert.CheckOf(older).String()})
		expect("ann raised the alert "+alert.CheckOf(dying).String()+": Dying", "ann raised the alert "+alert.CheckOf(older).String())
	})
}

package dashboard

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestNotificationsBeginWithTheRecipients(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, dir, sessions := filesStage(t)
		must(t, os.MkdirAll(filepath.Join(dir, "alert.d"), 0o755))
		must(t, os.WriteFile(filepath.Join(dir, "alert.d", "ann@example.com"), nil, 0o644))
		must(t, s.bus.PutContribution(t.Context(), events.Contribution{Node: "n0", Time: time.Now(), Recipients: []events.Recipient{
			{Address: "ann@example.com", Edited: time.Now()}, {Address: "bob@example.com", Edited: time.Now()}, {Address: "ntfy/phone", Edited: time.Now()},
		}}))
		time.Sleep(time.Second)
		if page := s.with("/notices", sessions[access.Admin]).body; strings.Contains(page, "None.") || strings.Contains(page, "last 7 days</small>") {
			t.Errorf("there are empty cards:\n%s", page)
		}
		o := opening(shop, "refused")
		for _, d := range []events.Delivery{
			{Notice: "1", Recipient: "ann@example.com", Outcome: events.Sent, Answer: "250 queued"},
			{Notice: "2", Recipient: "ann@example.com", Outcome: events.Failed, Answer: "550 no such user"},
			{Notice: "3", Recipient: "ntfy/phone", Outcome: events.Sent, Answer: "Xk29aQ7"},
		} {
			time.Sleep(time.Second)
			d.Outage, d.Event, d.Check, d.Time, d.Attempts, d.By = o.Outage, o.Event, o.Check, time.Now(), 1, "n0"
			must(t, s.bus.PutDelivery(t.Context(), d))
		}
		for role, want := range map[access.Role][3]int{access.Viewer: {0, 0, 0}, access.Operator: {3, 0, 0}, access.Admin: {3, 1, 1}} {
			page := s.with("/notices", sessions[role]).body
			inOrder(t, page, "ann@example.com", "Not delivered", "550 no such user", "bob@example.com", "No notification", "ntfy/phone", "Last notified",
				`id="failed"`, `id="sent"`, "250 queued")
			got := [3]int{strings.Count(page, ">Test<"), strings.Count(page, ">Edit<"), strings.Count(page, ">Remove<")}
			if got != want || strings.Contains(page, "Xk29aQ7") {
				t.Errorf("%s has Test, Edit and Remove %v times, or a message's id:\n%s", role, got, page)
			}
		}
	})
}

// A person's steps are listed, but without a file in alert.d no outage reaches her.
func TestStepsAloneNotifyNobody(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		ann := events.Person{Name: "ann", Role: events.Viewer, Steps: []events.PersonStep{{To: "ann@example.com"}}, Edited: time.Now()}
		must(t, s.bus.PutContribution(t.Context(), events.Contribution{Node: "n0", Time: time.Now(), Logins: events.Logins{People: []events.Person{ann}}}))
		s.until("/notices", "ann@example.com", "Nobody is notified of outages")
	})
}

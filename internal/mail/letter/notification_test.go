package letter

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// goldenNotifications lists what a channel gets; the name is that of the file.
func goldenNotifications() map[string]events.Notification {
	o := Options{Now: decided.Add(time.Second), Page: "https://monitor.example.com"}
	after := o
	after.Now = decided.Add(3 * time.Hour)
	to := func(i Item) Item { i.Recipient = "slack/ops"; return i }
	down := to(Item{Notice: noticeOf(opened(osakaDown, parisUp, tokyoDown)), Attempt: 1})
	down.Runbook = "https://wiki.example.com/www"
	up := to(Item{Notice: noticeOf(closed(down.Outage, 2*time.Hour, parisUp)), Attempt: 1})
	again := to(Item{Notice: remarked(down.Outage, events.Reminded, time.Hour), Attempt: 1})
	overtaken := down
	overtaken.Closed = decided.Add(time.Hour)
	began := to(Item{Notice: troubleNotice(troubleOf(events.TroubleKey{Kind: events.TroubleNode, Node: "fra"}, events.Began, 1, "not heard for 1 min")), Attempt: 1})
	several := slices.Concat(storm(2), ends(storm(3)[2:], 4*time.Second))
	first := map[string]string{down.Outage.Outage: "1712.0001", began.Trouble.Trouble: "1712.0002", several[2].Outage.Outage: "1712.0003"}
	return map[string]events.Notification{
		"channel-opened":    Notify([]Item{down}, o, nil),
		"channel-closed":    Notify([]Item{up}, after, first),
		"channel-reminded":  Notify([]Item{again}, after, first),
		"channel-late":      Notify([]Item{down, up}, after, nil),
		"channel-overtaken": Notify([]Item{overtaken}, after, nil),
		"channel-several":   Notify(several, o, first),
		"channel-bulletin":  Notify([]Item{to(Item{Notice: bulletinNotice(digest), Attempt: 1})}, after, nil),
		"channel-trouble":   Notify([]Item{began}, after, first),
		"channel-trial":     NotifyTrial(Trial{ID: trial.ID, Recipient: "slack/ops", Node: trial.Node, By: trial.By}, o),
	}
}

// TestGoldenNotifications is TestGolden for channels.
func TestGoldenNotifications(t *testing.T) {
	for name, n := range goldenNotifications() {
		t.Run(name, func(t *testing.T) {
			var got bytes.Buffer
			enc := json.NewEncoder(&got)
			enc.SetEscapeHTML(false)
			enc.SetIndent("", "  ")
			if err := enc.Encode(n); err != nil {
				t.Fatal(err)
			}
			file := filepath.Join("testdata", name+".json")
			if *rewrite {
				if err := os.WriteFile(file, got.Bytes(), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			want, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			if got.String() != string(want) {
				t.Errorf("notification differs from %s; got:\n%s", file, &got)
			}
		})
	}
}

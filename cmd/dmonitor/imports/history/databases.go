package history

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/sqlite"
)

// Kuma reads the heartbeats with which Uptime Kuma notified people.
func Kuma(db *sqlite.DB, since time.Time) ([]Alarm, error) {
	names, c := map[string]string{}, newCollector()
	err := errors.Join(
		db.Rows("monitor", func(r sqlite.Row) error {
			names[r.Text("id")] = r.Text("name")
			return nil
		}),
		db.Rows("heartbeat", func(r sqlite.Row) error {
			if r.Int("important") != 1 {
				return nil
			}
			at, err := parseTime(r.Text("time"))
			if err != nil {
				return err
			}
			name := names[r.Text("monitor_id")]
			switch r.Int("status") {
			case 0:
				c.problem(name, at, r.Text("msg"), false)
			case 1:
				c.recovery(name, at)
			}
			return nil
		}),
	)
	return c.since(since), err
}

// Gatus reads the changes of state that Gatus stores in its database: the last 50 or so of each endpoint.
func Gatus(db *sqlite.DB, since time.Time) ([]Alarm, error) {
	names, c := map[string]string{}, newCollector()
	err := errors.Join(
		db.Rows("endpoints", func(r sqlite.Row) error {
			names[r.Text("endpoint_id")] = strings.TrimPrefix(r.Text("endpoint_group")+"/"+r.Text("endpoint_name"), "/")
			return nil
		}),
		db.Rows("endpoint_events", func(r sqlite.Row) error {
			at, err := parseTime(r.Text("event_timestamp"))
			if err != nil {
				return err
			}
			name := names[r.Text("endpoint_id")]
			switch r.Text("event_type") {
			case "UNHEALTHY":
				c.problem(name, at, "", false)
			case "HEALTHY":
				c.recovery(name, at)
			}
			return nil
		}),
	)
	return c.since(since), err
}

// parseTime reads a time as databases have it: in UTC, unless it has an offset.
func parseTime(s string) (time.Time, error) {
	s, _, _ = strings.Cut(s, " m=") // of Go's monotonic clock
	for _, layout := range []string{"2006-01-02 15:04:05", "2006-01-02T15:04:05", "2006-01-02 15:04:05 -0700 MST", "2006-01-02 15:04:05-07:00", time.RFC3339} {
		if t, err := time.Parse(layout, s); err == nil {
			return t, nil
		}
	}
	return time.Time{}, fmt.Errorf("%.40q is no time", s)
}

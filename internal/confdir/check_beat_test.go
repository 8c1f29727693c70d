package confdir

import (
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestHeartbeatFiles(t *testing.T) {
	const id = "5bf66975-d4c7-4bf5-bcc8-b8d8a82ea278"
	for text, want := range map[string]string{
		"expect: daily 03:00":         "1m0s --expect=daily 03:00 Europe/Berlin --grace=1h0m0s --runtime=1h0m0s --failures=1",
		"expect: every 7d\ngrace: 1d": "1m0s --expect=every 168h0m0s --grace=24h0m0s --runtime=24h0m0s --failures=1",
		"expect: every 5s\nid: " + id: "5s --expect=every 5s --grace=5s --runtime=5s --failures=1 --id=" + beat.HashID(id),
		"expect: cron */5 * * * * UTC\nfailures: 2\nruntime: 1h\ninterval: 2m": "2m0s --expect=cron */5 * * * * UTC --grace=5m0s --runtime=1h0m0s --failures=2",
		"expect: every 5s\nmethods: [post, GET]":                               "5s --expect=every 5s --grace=5s --runtime=5s --failures=1 --methods=GET,POST",

		"expect: every 5m\nmethods: [PUT]":    `f:2: methods: "PUT" is not GET, HEAD or POST`,
		"grace: 1h\nexpect: */5 * * * *":      "f:2: expect: YAML can't read a value that starts with * or @; write cron before it",
		"expect: daily 3":                     `f:1: expect: "3" is not a time of day such as 03:00; write for example`,
		"expect: every 5m\ngrace: 10":         `f:2: grace: "10" has no unit`,
		"expect: every 5m\nfailures: 0":       `f:2: failures: "0" is not a number of runs; write 1 to 20`,
		"expect: every 5m\nid: short":         "f:2: id: 5 characters can be guessed",
		"expect: every 5m\nid: https://x/abc": "f:2: id: want letters, digits",
		"expect: every 5m\nplugin: ssh":       "f:2: plugin: a heartbeat check runs nothing",
		"interval: 5m\ngrace: 1h":             "f:2: grace: only a heartbeat check has it",
	} {
		d, problems := parseCheck("f", []byte(text), events.Check{Host: "db", Test: "backup"}, Defaults{Zone: "Europe/Berlin"}, time.Unix(1e9, 0))
		got := d.Interval.String() + " " + strings.Join(d.Args, " ")
		if len(problems) > 0 {
			got = problems[0].String()
		} else if _, err := beat.SpecOf(d.Run); err != nil || !beat.Is(d.Run) {
			t.Errorf("%s: %s: %v", text, d.Plugin, err)
		}
		if !strings.HasPrefix(got, want) {
			t.Errorf("%s\ngot  %s\nwant %s", text, got, want)
		}
	}
}

func TestHeartbeatInAGroup(t *testing.T) {
	s, problems := Read(fstest.MapFS{
		"groups.d/db/hosts":  {Data: []byte("db1\ndb2\n")},
		"groups.d/db/backup": {Data: []byte("expect: daily 03:00\n")},
		"groups.d/db/export": {Data: []byte("expect: daily 03:00\nid: 0123456789\n")},
	}, Defaults{})
	if len(s.Checks) != 2 || !beat.Is(s.Checks[1].Run) || len(problems) != 1 || !strings.Contains(problems[0].String(), "the same address") {
		t.Errorf("%+v\n%v", s.Checks, problems)
	}
}

package editor

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var settingCheck = events.Check{Host: "www.example.com", Test: "ping"}

var settingCases = []struct{ name, text, key, line, want string }{
	{"an empty file", "", "interval", "interval: 5m\n", "interval: 5m\n"},
	{"a new key comes last", "url: /", "interval", "interval: 5m\n", "url: /\ninterval: 5m\n"},
	{"comments stay", "# a\ninterval: 1m\n\n# b\nurl: / # c\n", "interval", "interval: 5m\n", "# a\ninterval: 5m\n\n# b\nurl: / # c\n"},
	{"no line removes the key", "url: /\r\ninterval: 1m\r\n", "interval", "", "url: /\n"},
	{"a list of lines", "recipients:\n- a@example.com\n- b@example.com\nurl: /\n", "recipients", "recipients: none\n", "recipients: none\nurl: /\n"},
	{"a key in a body is none", "url: /\nbody: |\n  interval: 1m\n", "interval", "interval: 5m\n", "url: /\nbody: |\n  interval: 1m\ninterval: 5m\n"},
	{"a heartbeat check", "expect: every 1h\n", "interval", "interval: 5m\n", "expect: every 1h\ninterval: 5m\n"},
	{"JSON", `{"interval": "1m", "url": "/", "assert": ["$.a == \"b\""]}`, "interval", "interval: 5m\n", "interval: 5m\nurl: /\nassert:\n- $.a == \"b\"\n"},
	{"empty JSON", `{}`, "interval", "interval: 5m\n", "interval: 5m\n"},
	{"other keys in the same line are not lost", "{interval: 1m, url: /}", "interval", "interval: 5m\n", ""},
}

func TestWithSetting(t *testing.T) {
	t.Parallel()
	for _, c := range settingCases {
		got, err := new(Editor).withSetting(settingCheck, c.text, c.key, c.line)
		if got != c.want || (err != nil) != (c.want == "") {
			t.Errorf("%s: got %q, %v; want %q", c.name, got, err, c.want)
		}
	}
}

// If the edited file can be saved, it has the new interval, and tests what it tested before.
func FuzzWithSetting(f *testing.F) {
	for _, c := range settingCases {
		f.Add(c.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		before, problems := confdir.ParseCheckText(settingCheck, []byte(text), confdir.Defaults{})
		if len(problems) > 0 {
			return
		}
		edited, err := new(Editor).withSetting(settingCheck, text, "interval", "interval: 7m\n")
		after, problems := confdir.ParseCheckText(settingCheck, []byte(edited), confdir.Defaults{})
		if err != nil || len(problems) > 0 {
			return
		}
		before.Interval = events.Millis(7 * time.Minute)
		before.Timeout = after.Timeout
		if !after.Equal(&before.Definition) {
			t.Errorf("%q becomes %q", text, edited)
		}
	})
}

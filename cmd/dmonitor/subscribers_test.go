package main

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
)

func TestPrintSubscribers(t *testing.T) {
	t.Parallel()
	now := time.Now()
	list := subscriber.List{{Address: "amy@example.com", Since: now}, {Address: "gone@example.com", Aside: subscriber.Aside{Time: now, Reply: "550\nunknown"}}}
	var out strings.Builder
	printSubscribers(&out, &subscriber.Overview{PerMinute: 30, Counts: subscriber.Tally{Waiting: 2000}})
	printSubscribers(&out, &subscriber.Overview{
		Page: "shop", PerMinute: 30, Counts: subscriber.Tally{Waiting: 2000}, Subscribers: list.Listed(),
		Failure: subscriber.Failure{Since: now, Text: "535 wrong password", Remedy: "correct it"},
	})
	for _, want := range []string{`2000 mails. That takes about 1 h 7 min`, `mails.\nThe .*535 wrong password\n  correct it`, `REASON\ngone@example.com .* 550 unknown\n$`} {
		if !regexp.MustCompile(want).MatchString(out.String()) {
			t.Errorf("%swant %s", &out, want)
		}
	}
}

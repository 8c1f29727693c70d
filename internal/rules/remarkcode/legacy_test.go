package remarkcode

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A remark without a code is read by the words that releases have stored. With a code, no words count.
func TestOldWordsAndNonsense(t *testing.T) {
	const wait = 5 * time.Minute
	read := func(r events.Remark) [4]bool {
		return [...]bool{IsFirst(&r), IsSMS(&r), SaysWait(&r, wait, Plain), SaysWait(&r, wait, WithEarlier)}
	}
	for _, c := range []struct {
		released, code string
		wait           time.Duration
		want           [4]bool
	}{
		{"nobody was notified before: db is behind gw, which is down", "first", 0, [4]bool{0: true}},
		{"replied by SMS", "sms", 0, [4]bool{1: true}},
		{"it has to last 5 min (for)", "plain", wait, [4]bool{2: true}},
		{"it has to last 5 min (for), together with the outages just before it", "with_earlier", wait, [4]bool{3: true}},
		{"it has to last 10 min (for)", "plain", 2 * wait, [4]bool{}},
		{"it is still down, and nobody has acknowledged it", "plain", 0, [4]bool{}},
	} {
		if got := read(events.Remark{Reason: c.released}); got != c.want {
			t.Errorf("%q: got %v, want %v", c.released, got, c.want)
		}
		if got := read(events.Remark{Reason: "nonsense", Code: c.code, For: events.Millis(c.wait)}); got != c.want {
			t.Errorf("the fields of %q: got %v, want %v", c.released, got, c.want)
		}
		if got := read(events.Remark{Reason: c.released, Code: Plain}); got != [4]bool{} {
			t.Errorf("a person writes %q: got %v", c.released, got)
		}
	}
}

package confdir

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestWarningsMayBeHours(t *testing.T) {
	t.Parallel()
	for text, windows := range map[string]int{
		"warnings: now": 0,
		"warnings: mon-fri 08:00 to 18:00 Europe/Berlin":         1,
		"warnings: daily 08:00 to 18:00":                         1,
		"warnings: [mon-fri 08:00 to 18:00, sat 10:00 to 12:00]": 2,
	} {
		r, problems := parseRecipient("f", []byte(text), "ann@example.com", "UTC", time.Now())
		if len(problems) > 0 || r.Warnings != events.WarningsNow || len(r.WarningHours) != windows || len(r.When) > 0 {
			t.Errorf("%s: %+v, %v", text, r, problems)
		}
	}
	for text, want := range map[string]string{
		"warnings: []":                     "f:1: warnings: the list is empty; write now",
		"warnings: mornings":               "or hours such as mon-fri 08:00",
		"warnings: mon-fri 08:00 to 28:00": "f:1: warnings: ",
	} {
		if _, problems := parseRecipient("f", []byte(text), "ann@example.com", "UTC", time.Now()); !strings.Contains(fmt.Sprint(problems), want) {
			t.Errorf("%s: %v, want %q", text, problems, want)
		}
	}
}

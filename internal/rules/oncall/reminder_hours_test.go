package oncall

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Short shifts with short breaks are one turn, with one reminder.
func TestRemindersOfShortShifts(t *testing.T) {
	t.Parallel()
	office := weekly("ann@x.example", "bob@x.example")
	office.Only = []events.Window{{Days: events.Weekdays()[1:6], At: "09:00", For: events.Millis(8 * time.Hour), Zone: office.Zone}}
	halves := weekly("ann@x.example", "bob@x.example")
	halves.First, halves.Days, halves.Hours = "2026-11-16", 1, 12
	ann := events.Recipient{Address: "ann@x.example", TurnReminder: events.Millis(24 * time.Hour)}
	for want, turn := range map[string]events.Turn{
		"from Mon 16 Nov 09:00 to Fri 20 Nov 17:00 (Europe/Berlin).\nOthers are on call in between, 4 times.": office,
		"from Mon 16 Nov 09:00 to Mon 16 Nov 21:00 (Europe/Berlin).\nMany more shifts follow":                 halves,
	} {
		rota := events.Rota{Name: "ops", Zone: turn.Zone, Turns: []events.Turn{turn}}
		c := events.Merge([]events.Contribution{{Rotas: []events.Rota{rota}, Recipients: []events.Recipient{ann}}})
		texts := map[string]string{}
		for now := at(t, "2026-11-14 00:00"); now.Before(at(t, "2026-11-23 00:00")); now = now.Add(6 * time.Hour) {
			due, _ := Reminders(c, now)
			for _, r := range due {
				texts[r.Key] = r.Text
			}
		}
		for _, text := range texts {
			if !strings.Contains(text, want) {
				t.Errorf("%s\nwant %s", text, want)
			}
		}
		if len(texts) != 1 {
			t.Errorf("%d reminders, want one %s", len(texts), want)
		}
	}
}

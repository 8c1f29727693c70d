package alert_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestExcess(t *testing.T) {
	t.Parallel()
	var h alert.History
	now, names := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC), []string{}
	message := func(stream, name string, hours int) alert.Message {
		names = append(names, name)
		return alert.Message{Stream: stream, Seq: uint64(len(names) - 1), Size: 1, Stored: now.Add(-time.Duration(hours) * time.Hour)}
	}
	event := func(sender, id string, hours int, all ...events.Event) {
		for _, e := range all {
			h.Event(&events.Outage{Outage: id, Event: e, ReportedBy: sender, Alert: &events.Alert{}}, message("O", id+" "+string(e), hours))
		}
	}
	event("quiet", "q", 99, events.Opened, events.Closed)
	event("loud", "open", 98, events.Opened)
	for i, age := range []int{9, 8, 0, 0} {
		event("loud", fmt.Sprint("l", i), age, events.Opened, events.Closed)
	}
	h.Delivery(&events.Delivery{Outage: "l0", Recipient: "ann"}, message("D", "l0 to ann", 9))
	for i, to := range []string{"ann", "ann", "bob", "ann", "ann"} {
		id := fmt.Sprint("reminder ", i)
		h.Remark(&events.Remark{Outage: "open", ID: id, Kind: events.Reminded}, message("R", id, 50))
		h.Delivery(&events.Delivery{Outage: "open", Remark: id, Recipient: to}, message("D", id+" to "+to, 50))
	}
	for room, want := range map[int]string{
		10: `[] false`,
		8:  `["reminder 1" "reminder 1 to ann" "reminder 3" "reminder 3 to ann" "l0 opened" "l0 closed" "l0 to ann"] false`,
		4:  `["reminder 1" "reminder 1 to ann" "reminder 3" "reminder 3 to ann" "l0 opened" "l0 closed" "l0 to ann" "l1 opened" "l1 closed"] true`,
	} {
		remove, more := h.Excess(map[string]alert.Share{"O": {Messages: room, Bytes: 100}}, now)
		var gone []string
		for _, m := range remove {
			gone = append(gone, names[m.Seq])
		}
		if got := fmt.Sprintf("%q %t", gone, more); got != want {
			t.Errorf("room for %d events: got %s, want %s", room, got, want)
		}
	}
}

package alert_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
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
		10: `[] []`,
		8:  `["reminder 1" "reminder 1 to ann" "reminder 3" "reminder 3 to ann" "l0 opened" "l0 closed" "l0 to ann"] []`,
		4:  `["reminder 1" "reminder 1 to ann" "reminder 3" "reminder 3 to ann" "l0 opened" "l0 closed" "l0 to ann" "l1 opened" "l1 closed"] [loud]`,
	} {
		remove, full := h.Excess(map[string]alert.Share{"O": {Messages: room, Bytes: 100}}, now)
		var gone []string
		for _, m := range remove {
			gone = append(gone, names[m.Seq])
		}
		if got := fmt.Sprintf("%q %s", gone, full); got != want {
			t.Errorf("room for %d events: got %s, want %s", room, got, want)
		}
	}
}

func TestWhatOpenAlertsHoldCounts(t *testing.T) {
	t.Parallel()
	var h alert.History
	now, seq := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC), uint64(0)
	add := func(sender, id string, recipients int, all ...events.Event) {
		message := func(stream string) alert.Message {
			seq++
			return alert.Message{Stream: stream, Seq: seq, Size: 1, Stored: now.Add(-48 * time.Hour)}
		}
		for _, e := range all {
			h.Event(&events.Outage{Outage: id, Event: e, ReportedBy: sender, Alert: &events.Alert{}}, message("O"))
		}
		for i := range recipients {
			h.Delivery(&events.Delivery{Outage: id, Recipient: fmt.Sprint(i)}, message("D"))
		}
	}
	add("quiet", "q", 2, events.Opened)
	add("loud", "open", 10, events.Opened)
	add("loud", "over", 3, events.Opened, events.Closed)
	for room, want := range map[int]string{15: "0 []", 12: "5 []", 11: "5 [loud]"} {
		remove, full := h.Excess(map[string]alert.Share{"D": {Messages: room, Bytes: 100}}, now)
		if got := fmt.Sprint(len(remove), full); got != want {
			t.Errorf("room for %d deliveries: got %s, want %s", room, got, want)
		}
	}
}

func TestPruningIsDue(t *testing.T) {
	t.Parallel()
	now, shares := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC), map[string]alert.Share{"D": {Messages: 80, Bytes: 1000}}
	level := func(messages, bytes int, last uint64) map[string]alert.Level {
		return map[string]alert.Level{"D": {Share: alert.Share{Messages: messages, Bytes: bytes}, Last: last}}
	}
	ago := func(d time.Duration, left bool) alert.Pruning {
		return alert.Pruning{At: now.Add(-d), Levels: level(90, 0, 500), Left: left}
	}
	for name, c := range map[string]struct {
		last alert.Pruning
		now  map[string]alert.Level
		want bool
	}{
		"a start, with little":       {alert.Pruning{}, level(80, 1000, 900), false},
		"a start, with many":         {alert.Pruning{}, level(81, 0, 81), true},
		"a start, with large ones":   {alert.Pruning{}, level(2, 1001, 2), true},
		"it has hardly grown":        {ago(23*time.Hour, false), level(99, 0, 509), false},
		"it has grown":               {ago(time.Minute, false), level(100, 0, 510), true},
		"a day has passed":           {ago(24*time.Hour, false), level(90, 0, 500), true},
		"too much was left just now": {ago(9*time.Minute, true), level(90, 0, 500), false},
		"a limit may have to end":    {ago(10*time.Minute, true), level(0, 0, 500), true},
	} {
		if got := c.last.Due(c.now, shares, now); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

// The shares also limit bytes. What has ended stays for an hour, and alerts of people count together.
func TestWhoseMessagesGoAndWhen(t *testing.T) {
	t.Parallel()
	var h alert.History
	for seq, by := range []string{"ann", "bob", "prom"} {
		o := events.Outage{Outage: by, Event: events.Closed, ReportedBy: by, Alert: &events.Alert{Manual: by != "prom"}}
		h.Event(&o, alert.Message{Stream: "O", Seq: uint64(seq), Size: 10 + seq, Stored: start})
	}
	for _, c := range []struct {
		bytes int
		age   time.Duration
		want  string
	}{
		{33, time.Hour, "[] []"},
		{32, time.Hour, "[0] []"},
		{22, time.Hour, "[0 2] []"},
		{32, time.Hour - 1, "[] [(people)]"},
		{1, time.Hour - 1, "[] [(people) prom]"},
	} {
		remove, full := h.Excess(map[string]alert.Share{"O": {Messages: 100, Bytes: c.bytes}}, start.Add(c.age))
		var gone []uint64
		for _, m := range remove {
			gone = append(gone, m.Seq)
		}
		if got := fmt.Sprint(gone, full); got != c.want {
			t.Errorf("%d bytes after %v: got %s, want %s", c.bytes, c.age, got, c.want)
		}
	}
}

func TestAnOpenAlertKeepsItsFirstAndLastReminder(t *testing.T) {
	t.Parallel()
	var h alert.History
	h.Event(&events.Outage{Outage: "o", Event: events.Opened}, alert.Message{Stream: "O", Stored: start})
	for seq, kind := range []events.RemarkKind{events.Acknowledged, events.Reminded, events.Reminded, events.Reminded} {
		h.Remark(&events.Remark{Outage: "o", ID: fmt.Sprint(seq), Kind: kind}, alert.Message{Stream: "R", Seq: uint64(seq), Stored: start})
	}
	remove, _ := h.Excess(map[string]alert.Share{"R": {Messages: 1, Bytes: 100}}, start.Add(time.Hour))
	if len(remove) != 1 || remove[0].Seq != 2 {
		t.Errorf("it removes %+v", remove)
	}
}

func TestAnOpenAlertKeepsEachRecipientsFirstAndLastDelivery(t *testing.T) {
	t.Parallel()
	var h alert.History
	h.Event(&events.Outage{Outage: "o", Event: events.Opened}, alert.Message{Stream: "O", Stored: start})
	for seq, to := range []string{"ann", "bob", "bob", "bob", "ann"} {
		id := fmt.Sprint(seq)
		h.Remark(&events.Remark{Outage: "o", ID: id, Kind: events.Reminded}, alert.Message{Stream: "R", Seq: uint64(seq), Stored: start})
		h.Delivery(&events.Delivery{Outage: "o", Remark: id, Recipient: to}, alert.Message{Stream: "D", Seq: uint64(seq), Stored: start})
	}
	for _, room := range []int{4, 1} {
		remove, full := h.Excess(map[string]alert.Share{"D": {Messages: room, Bytes: 100}}, start.Add(time.Hour))
		if len(remove) != 2 || remove[0].Seq != 2 || (len(full) > 0) != (room < 4) {
			t.Errorf("with room for %d, it removes %+v; full: %v", room, remove, full)
		}
	}
}

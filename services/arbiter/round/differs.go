package round

import (
	"bytes"
	"fmt"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Differs returns the first difference between a replay and what was stored: the round, and the event in the log that it led to,
// or nil if it led to none. It is empty if both are the same, apart from the reason: another release may word it differently.
func (o Outcome) Differs(stored events.Round, event []byte) string {
	stored.Tape = ""
	if o.Round == nil {
		return fmt.Sprintf("then %s (%s), and now it does not end", stored.Verdict, stored.Reason)
	}
	if o.Round.Verdict != stored.Verdict {
		return fmt.Sprintf("then %s (%s), and now %s (%s)", stored.Verdict, stored.Reason, o.Round.Verdict, o.Round.Reason)
	}
	again := *o.Round
	again.Reason = stored.Reason
	was, err := events.Encode(&stored)
	if err != nil {
		return err.Error()
	}
	is, err := events.Encode(&again)
	if err != nil {
		return err.Error()
	}
	if d := firstDifference(was, is); d != "" {
		return "its round has " + d
	}
	if o.Outage == nil {
		return ""
	}
	proposed := *o.Outage
	if then, err := events.Decode[events.Outage](proposed.Subject(), event); err == nil {
		// These are no part of the decision. They follow from other checks, and from the nodes' versions.
		proposed.Where = then.Where
		proposed.Format = then.Format
		proposed.Reason = then.Reason
	}
	if is, err = events.Encode(&proposed); err != nil {
		return err.Error()
	}
	if d := firstDifference(event, is); d != "" {
		return "its event has " + d
	}
	return ""
}

// firstDifference returns the first field that differs between two messages; empty if none does.
func firstDifference(was, is []byte) string {
	if bytes.Equal(was, is) {
		return ""
	}
	at := 0
	for at < min(len(was), len(is)) && was[at] == is[at] {
		at++
	}
	from := bytes.LastIndexAny(was[:at], ",{[") + 1
	field := func(b []byte) string {
		b = b[from:]
		if end := bytes.IndexAny(b, ",}]"); end >= 0 {
			b = b[:end]
		}
		return events.CleanText(string(b), 200)
	}
	return fmt.Sprintf("%s then, and now %s", field(was), field(is))
}

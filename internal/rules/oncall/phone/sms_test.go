package phone

import (
	"strings"
	"testing"
	"time"
)

// An SMS that has left Twilio is never stuck, because many carriers confirm nothing.
func TestSMSStatus(t *testing.T) {
	for s, want := range map[SMSStatus]string{
		"accepted": "stuck", "queued": "stuck", "sending": "stuck", "sent": "",
		"delivered": "arrived", "read": "arrived", "failed": "failed", "undelivered": "failed", "canceled": "failed",
	} {
		if s.Stuck(stuckAfter) != (want == "stuck") || s.Arrived() != (want == "arrived") || s.Failed() != (want == "failed") {
			t.Errorf("%s isn't only %q", s, want)
		}
		if s.Stuck(stuckAfter - 1) {
			t.Errorf("%s is stuck too early", s)
		}
	}
}

// The sender asks often at first. The other nodes ask seldom, and all ask more seldom as the SMS ages.
func TestAskAfter(t *testing.T) {
	for age, want := range map[time.Duration]struct{ sender, other int }{
		10 * time.Second: {1, 15}, 11 * time.Second: {5, 15}, 2 * time.Minute: {5, 15}, 10 * time.Minute: {15, 15}, 11 * time.Minute: {120, 120},
	} {
		if sender, other := AskAfter(age, true), AskAfter(age, false); sender != want.sender || other != want.other {
			t.Errorf("after %v: the sender waits %d beats, and another node %d; want %v", age, sender, other, want)
		}
	}
}

func TestUndeliveredExplainsTheErrorsThatItKnows(t *testing.T) {
	for code, want := range map[int]string{30005: "(error 30005: the number doesn't exist)", 30008: "(error 30008)"} {
		if got := Undelivered(code, "twilio/ann"); !strings.HasPrefix(got, undelivered) || !strings.Contains(got, want) {
			t.Errorf("%q lacks %q", got, want)
		}
	}
}

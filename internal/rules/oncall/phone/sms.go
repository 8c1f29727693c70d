package phone

import (
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/trait"
)

// Twilio accepts an SMS at once, and learns later what the carrier has done with it. The SMS counts as sent meanwhile. Its delivery has
// Twilio's name for it, so every node can ask for the verdict.

// SMSChannel is the name of the channel that sends SMS.
const SMSChannel = trait.SMSChannel

// SMSStatus is what Twilio says about an SMS.
type SMSStatus string

// Failed reports whether the SMS will never arrive.
func (s SMSStatus) Failed() bool { return s == "failed" || s == "undelivered" || s == "canceled" }

// Arrived reports whether the carrier has confirmed the SMS. Many never do, so the status sent is no failure.
func (s SMSStatus) Arrived() bool { return s == "delivered" || s == "read" }

// Stuck reports whether an SMS still hasn't left Twilio when a node has watched it for so many beats. It may yet arrive, but nobody should
// wait for that.
func (s SMSStatus) Stuck(beats int) bool {
	atTwilio := s == "accepted" || s == "queued" || s == "sending"
	return atTwilio && beats >= stuckAfter
}

// stuckAfter is three minutes. An account may send only one SMS a second, so a storm takes a while.
const stuckAfter = 180

// VerdictWithin is for how long after an SMS nodes ask for its verdict.
const VerdictWithin = time.Hour

// AskAfter returns how many beats a node waits before it asks for the verdict on an SMS of some age. Most verdicts come within seconds. The
// other nodes ask only because the sender may have died.
func AskAfter(age time.Duration, sender bool) (beats int) {
	switch {
	case age > 10*time.Minute:
		return 120
	case !sender, age > 2*time.Minute:
		return 15
	case age > 10*time.Second:
		return 5
	default:
		return 1
	}
}

const undelivered = "Twilio accepted the SMS, but could not deliver it"

// smsErrors are the reasons that somebody can do something about.
var smsErrors = map[int]string{
	30003: "the phone is off, or has no signal", 30004: "the number blocks it", 30005: "the number doesn't exist", 30006: "the number is a landline",
	30007: "the carrier has filtered it", 30034: "the sender isn't registered",
}

// Undelivered returns the outcome of an SMS that has failed with one of Twilio's error codes.
func Undelivered(code int, recipient string) string {
	reason := fmt.Sprintf("error %d", code)
	if known := smsErrors[code]; known != "" {
		reason += ": " + known
	}
	return fmt.Sprintf("%s (%s); see its console, and check from and to in alert.d/%s", undelivered, reason, recipient)
}

// NeverLeft is the outcome of an SMS that is stuck.
const NeverLeft = undelivered + " (it is still in Twilio's queue after three minutes); see its console"

package delivery

import (
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Releases up to 1.0 stored deliveries without a code. These are their sentences.

func codeByWords(d *events.Delivery) Code {
	needless := strings.HasPrefix(d.Answer, "not sent separately")
	switch {
	case strings.HasPrefix(d.Answer, "notified without a majority"):
		return CodeByTurn
	case needless && strings.HasSuffix(d.Answer, " said that it had ended"):
		return CodeOvertaken
	case needless:
		return CodeNeedless
	case d.Answer == "no call: the phone rings only while something is down and not acknowledged":
		return CodeNoCall
	case strings.HasSuffix(d.Answer, ", and the outage has ended meanwhile"):
		return CodeUnproven
	case d.Outcome == events.Sent:
		return CodePlain
	case strings.HasPrefix(d.Answer, "the recipient was removed from the configuration"):
		return CodeRemoved
	case d.Answer == "Twilio accepted the SMS, but could not deliver it (it is still in Twilio's queue after three minutes); see its console":
		return CodeNeverLeft
	case strings.HasPrefix(d.Answer, "Twilio accepted the SMS, but could not deliver it"):
		return CodeUndelivered
	default:
		return CodePlain
	}
}

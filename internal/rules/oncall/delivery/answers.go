package delivery

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// AnswerByTurn returns the answer of a notice that a mailer has sent without a majority.
func AnswerByTurn(by string, at time.Time) Answer {
	return Answer{CodeByTurn, "notified without a majority by " + by + " at " + at.UTC().Format(time.RFC3339)}
}

// OfLoneNode returns the deliveries as a single node stores them: it blames its disk, and not a majority. Only the code says ByTurn then.
func OfLoneNode(all []events.Delivery) []events.Delivery {
	all = slices.Clone(all)
	for i := range all {
		if ByTurn(&all[i]) {
			SetAnswer(&all[i], Answer{CodeByTurn, "notified while the disk stored nothing"})
		}
	}
	return all
}

// AnswerNeedless returns the answer of a notice that needs no message of its own.
func AnswerNeedless(why string) Answer { return Answer{CodeNeedless, "not sent separately: " + why} }

// AnswerOvertaken returns the answer of a notice whose story is over, as some other notification has said.
func AnswerOvertaken(by string) Answer {
	return Answer{CodeOvertaken, "not sent separately: " + by + " said that it had ended"}
}

// AnswerRemoved returns the answer of a notice whose recipient has no file any more.
func AnswerRemoved() Answer {
	return Answer{CodeRemoved, "the recipient was removed from the configuration"}
}

// AnswerNoCall returns the answer of a notice for which no phone rings.
func AnswerNoCall() Answer { return Answer{CodeNoCall, phone.NoCall} }

// AnswerOfCall returns the answer of a need that ends with this step.
func AnswerOfCall(s *phone.Step, n *phone.Need) Answer {
	if s.Unproven(n) {
		return Answer{CodeUnproven, s.Outcome(n)}
	}
	return Answer{CodePlain, s.Outcome(n)}
}

// AnswerUndelivered returns the answer of an SMS that has failed with one of Twilio's errors.
func AnswerUndelivered(twilioError int, recipient string) Answer {
	return Answer{CodeUndelivered, phone.Undelivered(twilioError, recipient)}
}

// AnswerNeverLeft returns the answer of an SMS that is stuck.
func AnswerNeverLeft() Answer { return Answer{CodeNeverLeft, phone.NeverLeft} }

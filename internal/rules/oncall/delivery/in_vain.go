package delivery

import (
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// inVainNames are the values of the field InVain. They are stored, and other people's programs read them. They must not change.
var inVainNames = [...]string{
	phone.NotInVain:      "no",
	phone.Unanswered:     "unanswered",
	phone.Unacknowledged: "unacknowledged",
	phone.NotRepeated:    "not_repeated",
}

// SetInVain writes into the delivery of a failed call whether the phone has rung in vain. It leaves every other delivery as it is.
func SetInVain(d *events.Delivery, how phone.InVain) {
	if isFailedCall(d) {
		d.InVain = inVainNames[how]
	}
}

// InVain returns whether a notification has failed because a phone rang in vain. An earlier release may have stored it without the field.
// Only then do the words of the answer decide.
func InVain(d *events.Delivery) phone.InVain {
	if !isFailedCall(d) {
		return phone.NotInVain
	}
	if d.InVain == "" {
		return phone.InVainByWords(d.Answer)
	}
	for how, name := range inVainNames {
		if name == d.InVain {
			return phone.InVain(how)
		}
	}
	return phone.Unanswered // A newer mailer knows a further way to ring in vain.
}

func isFailedCall(d *events.Delivery) bool { return d.Outcome != events.Sent && IsCall(d) }

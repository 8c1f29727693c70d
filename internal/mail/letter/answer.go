package letter

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// maxAnswers is how many outages of a letter have an address of their own, if there is none for all.
const maxAnswers = 10

func buttonForAll(outages int, address string) fact {
	return fact{fmt.Sprintf("Acknowledge all %d", outages), address}
}

// mayAnswer reports whether the recipient may acknowledge an outage.
func (o Options) mayAnswer(ev *events.Outage) bool { return o.MayAnswer == nil || o.MayAnswer(ev) }

// hers returns the lines whose outages the recipient may acknowledge.
func (o Options) hers(lines []*outageLine) []*outageLine {
	return slices.DeleteFunc(slices.Clone(lines), func(x *outageLine) bool { return x.opened != nil && !o.mayAnswer(x.opened) })
}

// answer returns the token that acknowledges the outage of a notice; empty if there is none, or nothing to acknowledge.
func (o Options) answer(n events.Notice) string {
	if o.Answer == nil || n.Trouble != nil || n.Bulletin != nil || n.Outage.Event != events.Opened || ackCommand(n.Outage) == "" {
		return ""
	}
	if !o.mayAnswer(&n.Outage) {
		return ""
	}
	return o.Answer(n)
}

// answerPage returns the address at which a token acknowledges an outage; empty without a page or a token.
func (o Options) answerPage(token string) string {
	if o.Page == "" || token == "" {
		return ""
	}
	address := strings.TrimSuffix(o.Page, "/") + "/ack/" + token
	if o.Query != nil {
		address += "?" + o.Query(token)
	}
	return address
}

// named returns the outages that the action of a letter is for: those of its lines and, with them, the others of its host. alone says
// that the letter has one notice. Then it names no others if it is a reminder. If it is the first news of its host, it doesn't wait until
// a list is stored: the later outages have letters of their own.
func (o Options) named(lines []*outageLine, alone bool) (all []events.Notice) {
	for _, x := range lines {
		if x.answerable() {
			all = append(all, *x.notice)
		}
	}
	if o.Host == nil || len(all) == 0 || alone && (all[0].Remark != nil || o.Host.beginsWith(all[0])) {
		return all
	}
	own := map[string]bool{}
	for _, x := range lines {
		own[x.outage] = true
	}
	for _, x := range o.Host.Down {
		if !own[x.Outage] && !x.Acknowledged && len(all) < events.MaxBundled { // A longer list can't be stored.
			other := all[0]
			other.Outage.Outage, other.Outage.Test = x.Outage, x.Test
			other.Outage.Host = cmp.Or(x.Host, other.Outage.Host)
			all = append(all, other)
		}
	}
	return all
}

// answerAll returns the token that acknowledges all outages that a letter names, and how many these are. It returns none for a single one,
// and none without a majority, because the nodes have to store the list.
func (o Options) answerAll(lines []*outageLine, alone bool) (token string, outages int) {
	all := o.named(lines, alone)
	for _, x := range o.earlier(lines) {
		if len(all) < events.MaxBundled {
			other := all[0]
			other.Outage.Outage = x.Outage
			other.Outage.Check = x.Check
			all = append(all, other)
		}
	}
	all = slices.DeleteFunc(all, func(n events.Notice) bool { return !o.mayAnswer(&n.Outage) })
	if o.Answer == nil || len(all) < 2 || o.Uncommitted != "" || o.Page == "" && !o.Channel {
		return "", 0
	}
	return o.Answer(all...), len(all)
}

// answers returns the address that acknowledges all outages of a letter about many, or else one for each, and the words before them.
func answers(lines []*outageLine, o Options) (ask string, out []fact, forAll bool) {
	if token, outages := o.answerAll(lines, false); o.answerPage(token) != "" {
		return "To acknowledge these outages and stop their reminders:", []fact{buttonForAll(outages, o.answerPage(token))}, true
	}
	for _, x := range lines {
		if to := o.answerPage(x.answer(o)); to != "" && len(out) < maxAnswers {
			out = append(out, fact{x.name, to})
		}
	}
	return "To acknowledge an outage and stop its reminders:", out, false
}

// offerAnswer says how to acknowledge the outage of a letter with one notice, with the others that it names.
func (v *view) offerAnswer(n events.Notice, o Options) {
	if !o.mayAnswer(&n.Outage) {
		return
	}
	token, outages := o.answerAll(linesOf([]Item{{Notice: n}}), true)
	if token == "" {
		token, outages = o.answer(n), 0
	}
	v.Ack, v.AckPage, v.AckAll = ackCommand(n.Outage), o.answerPage(token), outages
}

// answerable reports whether the outage of a line is open, and nobody has acknowledged it. A flapping check may be up.
func (x *outageLine) answerable() bool {
	return x.notice != nil && !x.hasEnded() && x.closed == nil && x.ended.IsZero() && x.acknowledged == nil && ackCommand(*x.opened) != ""
}

// answer returns the token that acknowledges the outage of a line; empty if there is none.
func (x *outageLine) answer(o Options) string {
	if !x.answerable() {
		return ""
	}
	return o.answer(*x.notice)
}

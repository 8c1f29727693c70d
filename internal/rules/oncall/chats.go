package oncall

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/trait"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// isMereChat reports whether an address is a chat on which nobody relies to be woken: it is no person's step, and has no turn in a rota.
func isMereChat(c events.Catalog, address string) bool {
	traits := trait.OfRecipient(address)
	isChat := traits.Shared && !traits.Machine && !traits.Incidents
	if !isChat || len(Owners(c, address)) > 0 {
		return false
	}
	return !slices.ContainsFunc(UsedRotas(&c), func(rota string) bool { return MayBeOnCall(c, events.RotaChannel+"/"+rota, address) })
}

// operatorsHearWithin is how long it may take until the operators are notified of a recipient that fails. The arbiters wait five minutes,
// and up to ten more if they have just reported another recipient.
const operatorsHearWithin = 20 * time.Minute

// FailingChats has the chats that fail and are nobody's step, by the key of their problem. If somebody archives such a chat, a
// notification to an operator is enough, and the service outside needn't wake the team.
type FailingChats map[string]*failingChat

type failingChat struct {
	since         time.Time
	operatorKnows bool
}

// SpareHeartbeat gives the code ChatFails to the problems of chats of which an operator was notified, or is about to be.
func (all FailingChats) SpareHeartbeat(found map[string]events.Problem, c events.Catalog, operatorKnows func(chat string) bool, now time.Time) {
	maps.DeleteFunc(all, func(key string, _ *failingChat) bool { return !found[key].Urgent })
	for key, p := range found {
		if !p.Urgent || !isMereChat(c, p.Recipient) {
			continue
		}
		if all[key] == nil {
			all[key] = &failingChat{since: now}
		}
		chat := all[key]
		if now.Sub(chat.since) >= operatorsHearWithin && !chat.operatorKnows {
			chat.operatorKnows = operatorKnows(p.Recipient)
		}
		works := func(operator string) bool { return !fails(found, operator) }
		aboutToKnow := now.Sub(chat.since) < operatorsHearWithin && slices.ContainsFunc(HumanOperators(c, now), works)
		if chat.operatorKnows || aboutToKnow {
			p.Code = string(problem.ChatFails)
			found[key] = p
		}
	}
}

// HumanOperators returns the addresses of the operators at a moment, without those that a program reads.
func HumanOperators(c events.Catalog, at time.Time) []string {
	return slices.DeleteFunc(All(c, OperatorSettings(c), at), IsMachine)
}

// fails reports whether one of the problems keeps a recipient from being notified.
func fails(found map[string]events.Problem, recipient string) bool {
	for _, p := range found {
		if p.Urgent && strings.EqualFold(p.Recipient, recipient) {
			return true
		}
	}
	return false
}

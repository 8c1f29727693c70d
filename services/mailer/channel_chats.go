package mailer

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/problem"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/reach"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/oncall"
)

// operatorsHearWithin is how long it may take until the operators are notified of a recipient that fails. The arbiters wait five minutes,
// and up to ten more if they have just reported another recipient.
const operatorsHearWithin = 20 * time.Minute

// failingChats has the chats that fail and are nobody's step, by the key of their problem. If somebody archives such a chat, a
// notification to an operator is enough, and the service outside needn't wake the team.
type failingChats map[string]*failingChat

type failingChat struct {
	since         time.Time
	operatorKnows bool
}

// spareHeartbeat gives the code ChatFails to the problems of chats of which an operator was notified, or is about to be.
func (all failingChats) spareHeartbeat(found map[string]events.Problem, c events.Catalog, operatorKnows func(chat string) bool, now time.Time) {
	maps.DeleteFunc(all, func(key string, _ *failingChat) bool { return !found[key].Urgent })
	for key, p := range found {
		if !p.Urgent || !reach.IsMereChat(c, p.Recipient) {
			continue
		}
		if all[key] == nil {
			all[key] = &failingChat{since: now}
		}
		chat := all[key]
		if now.Sub(chat.since) >= operatorsHearWithin && !chat.operatorKnows {
			chat.operatorKnows = operatorKnows(p.Recipient)
		}
		works := func(operator string) bool { return !found[problemKey(operator)].Urgent }
		aboutToKnow := now.Sub(chat.since) < operatorsHearWithin && slices.ContainsFunc(humanOperators(c, now), works)
		if chat.operatorKnows || aboutToKnow {
			p.Code = string(problem.ChatFails)
			found[key] = p
		}
	}
}

// humanOperators returns the addresses of the operators at a moment, without those that a program reads.
func humanOperators(c events.Catalog, at time.Time) []string {
	return slices.DeleteFunc(oncall.All(c, oncall.OperatorSettings(c), at), reach.IsMachine)
}

// operatorKnows reports whether the logs prove that an operator was notified of a recipient that fails.
func (m *Mailer) operatorKnows(ctx context.Context, c events.Catalog, recipient string) bool {
	ctx, cancel := context.WithTimeout(ctx, channelWatch)
	defer cancel()
	last, err := m.bus.LastTroubles(ctx)
	t := last[events.TroubleKey{Kind: events.TroubleReach}]
	if err != nil || !slices.Contains(t.Recipients, recipient) {
		return false
	}
	return slices.ContainsFunc(humanOperators(c, t.Time), func(operator string) bool {
		d, err := m.bus.FindDelivery(ctx, events.TroubleNoticeID(t.ID, operator))
		if err != nil || d == nil {
			return false
		}
		return d.Outcome == events.Sent && delivery.Reached(d)
	})
}

package arbiter

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

const (
	// unreachedEvery is how often the arbiter asks the nodes whom they can't notify.
	unreachedEvery = 30 * time.Second
	// unreachedAfter is how long a recipient must be out of reach before the operators are notified.
	unreachedAfter = 5 * time.Minute
	// shownReason is how many bytes of a reason a notification has.
	shownReason = 600
)

// watchRecipients reports to the state machine who can't be notified, which certificates fail, which senders are refused, which
// nodes keep dying or are too old, and which files have mistakes.
func (a *Arbiter) watchRecipients(ctx context.Context) {
	for sleep.For(ctx, unreachedEvery) {
		all, err := a.bus.AskHealth(ctx)
		if err == nil && len(all) > 0 {
			a.putTrouble(ctx, trouble.Unreached{Recipients: unreached(all, time.Now())})
			a.putTrouble(ctx, trouble.Uncertified{Problems: uncertified(all)})
			a.putTrouble(ctx, trouble.RefusedSenders{Problems: refusedSenders(all, time.Now())})
			a.putTrouble(ctx, trouble.Answered{All: all})
			a.putTrouble(ctx, trouble.Mistakes{All: all})
		}
	}
}

// unreached returns who has been out of reach for long enough, each with the reason.
func unreached(all []events.Health, now time.Time) map[string]trouble.Quote {
	out := map[string]trouble.Quote{}
	for _, h := range all {
		for _, p := range h.Problems {
			if _, known := out[p.Recipient]; p.Recipient != "" && !known && now.Sub(p.Since) >= unreachedAfter {
				out[p.Recipient] = trouble.Quote{Reason: whyUnreached(h.Node, p), Of: troublecode.Fingerprint(p)}
			}
		}
	}
	return out
}

// whyUnreached returns the reason for the operators. If all mail is about to stop, this may be the last that they get, so it has the remedy.
func whyUnreached(node string, p events.Problem) string {
	reason := "node " + node + " reports: " + p.Text
	if p.Recipient != events.EverybodyByMail || p.Remedy == "" {
		return reason
	}
	remedy := ". " + events.Cut(p.Remedy, shownReason/2)
	return strings.TrimSuffix(events.Cut(reason, shownReason-len(remedy)), ".") + remedy
}

// uncertified returns the problems with certificates. All nodes report the same ones.
func uncertified(all []events.Health) (out []events.Problem) {
	for _, h := range all {
		for _, p := range h.Problems {
			if p.Kind == problem.KindCertificate && !slices.ContainsFunc(out, func(q events.Problem) bool { return problem.Same(p, q) }) {
				out = append(out, p)
			}
		}
	}
	return out
}

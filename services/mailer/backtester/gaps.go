package backtester

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A gap names checks, senders and labels, but never a setting's value: arguments may have a password. There is at most one gap of each kind.

// mostNamed is how many checks or senders a gap names.
const mostNamed = 3

// finding is a check, a sender or a file to which a kind of gap applies.
type finding struct{ name, file string }

// gaps returns what a history can't say about a proposed configuration.
func gaps(h *backtest.History, inForce, proposed *events.Catalog) (all []backtest.Gap) {
	add := func(format string, found []finding) {
		if len(found) > 0 {
			all = append(all, backtest.Gap{Text: fmt.Sprintf(format, listed(found)), File: found[0].file})
		}
	}
	if h.Pruned {
		all = append(all, backtest.Gap{Text: "some alerts of that time are no longer stored, because there were too many"})
	}
	add("a trial takes every message to arrive, and has only outages, so it can't judge %s", untriedSettings(inForce, proposed))
	add("nobody has a turn yet, while the trial acts as if the turns had begun: %s", notBegun(inForce, proposed, h.Until))
	add("an edited line only begins or ends later, so it wasn't tried in full: %s", changedFuture(inForce, proposed, h.Until))
	add("the end of an outage is seen up to an interval late, so some may have been shorter than for: %s", tooCoarse(h, inForce, proposed))
	added, changed := changedChecks(inForce, proposed)
	add("the outages of a new check are unknown: %s", added)
	add("another condition may have had other outages; the stored ones were used: %s", changed)
	for _, kind := range senderGaps {
		var found []finding
		for _, name := range slices.Sorted(maps.Keys(proposed.Inbound)) {
			s := senderChange{history: h, after: proposed.Inbound[name]}
			s.before, s.existed = inForce.Inbound[name]
			if kind.applies(&s) {
				found = append(found, finding{name, "inbound.d/" + name})
			}
		}
		add(kind.format, found)
	}
	return all
}

func listed(found []finding) string {
	var names []string
	for _, f := range found {
		names = append(names, f.name)
	}
	return phrase.Few(names, mostNamed)
}

// changedChecks returns the checks that are new, and those that may fail at other times than before.
func changedChecks(inForce, proposed *events.Catalog) (added, changed []finding) {
	all := proposed.Definitions()
	for i := range all {
		after := &all[i]
		before, existed := inForce.Checks[after.Check]
		if !existed {
			added = append(added, finding{after.Check.String(), setting.FileOf(after)})
		} else if what := changedCondition(&before, after); what != "" {
			changed = append(changed, finding{fmt.Sprintf("%s (%s)", after.Check, what), setting.FileOf(after)})
		}
	}
	return added, changed
}

// changedCondition names the settings that differ, of those that decide when a check is down.
func changedCondition(a, b *events.Definition) string {
	var names []string
	for _, setting := range []struct {
		name string
		same bool
	}{
		{"what it checks", a.Plugin == b.Plugin && slices.Equal(a.Args, b.Args)}, // The settings of web and heartbeat checks are arguments, too.
		{"interval", a.Interval == b.Interval},
		{"timeout", a.Timeout == b.Timeout},
		{"agree", a.Agree == b.Agree},
		{"nodes", slices.Equal(slices.Sorted(slices.Values(a.Nodes)), slices.Sorted(slices.Values(b.Nodes)))},
		{"sites", a.Sites == b.Sites},
	} {
		if !setting.same {
			names = append(names, setting.name)
		}
	}
	return strings.Join(names, ", ")
}

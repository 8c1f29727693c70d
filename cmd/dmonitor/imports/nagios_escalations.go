package imports

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// escalation takes the place of a check's own contacts and interval, for some of its notifications.
type escalation struct {
	source      *tree
	first, last uint64        // numbers of notifications; last is 0 if it has no end
	interval    time.Duration // 0: no further notification
	hasInterval bool          // otherwise the check's own interval counts
	states      states
	hours       *period
}

// escalationsOf returns the escalations of a check that notifies of these states.
func (n *nagios) escalationsOf(c *check, wanted states) (all []escalation) {
	for _, x := range n.escalations[c.name] {
		e := escalation{source: x, states: wanted.and(nagiosStates(x.str("escalation_options"))), hours: n.hoursIn(x.str("escalation_period"))}
		if e.hours != nil && e.hours.never {
			continue
		}
		e.first, _ = strconv.ParseUint(x.str("first_notification"), 10, 16)
		e.last, _ = strconv.ParseUint(x.str("last_notification"), 10, 16)
		e.hasInterval = x.has("notification_interval") && !strings.HasPrefix(x.str("notification_interval"), "-")
		if e.hasInterval {
			e.interval = c.seconds(x.get("notification_interval"), n.unit())
		}
		all = append(all, e)
	}
	return all
}

// begins returns the time from a check's first notification to the first one of e. Reached is false if Nagios stops notifying before that.
func (e escalation) begins(all []escalation, own time.Duration) (wait time.Duration, reached bool) {
	all = slices.DeleteFunc(slices.Clone(all), func(o escalation) bool {
		if e.states.outages { // An escalation of warnings doesn't hurry or delay an outage.
			return !o.states.outages
		}
		return !o.states.warnings
	})
	for number := uint64(1); number < e.first; number++ {
		interval := intervalAfter(number, all, own)
		if interval == 0 {
			return 0, false
		}
		wait += min(interval, 24*time.Hour)
	}
	return wait, true
}

// intervalAfter returns the time from a notification to the next one; 0 if none follows. Nagios takes the shortest interval of the
// escalations that apply, or else the check's own. If an escalation applies only in some hours, the earlier time is the safe one.
func intervalAfter(number uint64, all []escalation, own time.Duration) time.Duration {
	var always, sometimes []time.Duration
	for _, e := range all {
		applies := e.first <= number && number <= cmp.Or(e.last, number)
		switch {
		case !applies || !e.hasInterval:
		case e.hours == nil:
			always = append(always, e.interval)
		case e.interval > 0:
			sometimes = append(sometimes, e.interval)
		}
	}
	usual := own
	if len(always) > 0 {
		usual = slices.Min(always)
	}
	if len(sometimes) == 0 {
		return usual
	}
	shortest := slices.Min(sometimes)
	return min(cmp.Or(usual, shortest), shortest)
}

package imports

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Other tools repeat a failed check some times before they notify anybody. The time from the first failure to the last attempt becomes the
// key for. The key retries keeps its default: its tries are over within seconds, so they would not outlast a restart.

// What the tools do if their files don't say.
const (
	gatusThreshold  = 3
	gatusSuccesses  = 2
	upptimeAttempts = 3
	icingaAttempts  = 3
	icingaRetry     = time.Minute
)

// How long the tools try again that have no setting for it.
const (
	robotRetrying   = 30 * time.Second
	upptimeRetrying = 12 * time.Second // three tests, with pauses of 2 s and 10 s
	upptimeTests    = 3
)

// longestRetrying is far above events.MaxFor, and keeps sums of such times from overflowing.
const longestRetrying = 365 * 24 * time.Hour

// retrying returns how long some retries take that are a pause apart.
func retrying(retries int, pause time.Duration) time.Duration {
	seconds := float64(max(retries, 0)) * pause.Seconds()
	return time.Duration(min(seconds, longestRetrying.Seconds()) * float64(time.Second)).Round(time.Second)
}

// number returns a whole number; 0 if there is none. One that can't be read becomes a note.
func (t *tree) number() int {
	n, err := strconv.ParseInt(t.text, 10, 32)
	if t.text != "" && err != nil {
		t.refuse()
		return 0
	}
	return int(n)
}

// untilHard returns how long a host or a service stays in a soft state.
func (n *nagios) untilHard(c *check, x *tree) time.Duration {
	pause := n.unit()
	for _, key := range []string{"retry_check_interval", "retry_interval"} { // The first is the name in Nagios 2.
		if x.has(key) {
			pause = c.seconds(x.get(key), n.unit())
		}
	}
	return retrying(x.get("max_check_attempts").number()-1, pause)
}

// unit returns the time in which Nagios counts its intervals.
func (n *nagios) unit() time.Duration { return cmp.Or(n.IntervalLength, time.Minute) }

// untilHard returns how long a host or a service stays in a soft state.
func (*icinga) untilHard(c *check, x *item) time.Duration {
	attempts := cmp.Or(x.get("max_check_attempts").number(), icingaAttempts)
	return retrying(attempts-1, cmp.Or(c.seconds(x.get("retry_interval"), time.Second), icingaRetry))
}

// untilDown returns how long a monitor is pending.
func (*kuma) untilDown(c *check, m *tree) time.Duration {
	pause := cmp.Or(c.seconds(m.get("retry_interval"), time.Second), c.interval, defaultInterval)
	wait := retrying(m.get("maxretries").number(), pause)
	if wait > 0 && m.str("type") == "json-query" && m.get("retry_only_on_status_code_failure").true() {
		c.differs(`Kuma tried again only after a wrong status; dmonitor would wait after any failure, so the file has no "for"`)
		return 0
	}
	return wait
}

// untilTriggered returns how long Gatus sees failures before it sends an alert. A heartbeat check counts failures instead.
func (*gatus) untilTriggered(c *check, alert, defaults *tree) time.Duration {
	if c.heartbeat {
		return 0
	}
	return retrying(failureThreshold(alert, defaults)-1, cmp.Or(c.interval, defaultInterval))
}

// failureThreshold returns after how many failures in a row Gatus sends an alert.
func failureThreshold(alert, defaults *tree) int {
	threshold := cmp.Or(alert.get("failure-threshold").number(), defaults.get("failure-threshold").number())
	if threshold <= 0 {
		return gatusThreshold
	}
	return threshold
}

// noteResolving notes how the end of an alert was quieter in Gatus.
func (*gatus) noteResolving(c *check, alert, defaults *tree) {
	successes := cmp.Or(alert.get("success-threshold").number(), defaults.get("success-threshold").number(), gatusSuccesses)
	if successes != 1 {
		c.louder(noiseSuccesses)
	}
	resolved := &tree{text: firstOf([]*tree{alert, defaults}, "send-on-resolved")}
	if !resolved.true() {
		c.louder(noiseRecovery)
	}
}

// untilDown returns how long Upptime pauses between its attempts. Within each test, it repeats a request or a connection that gets no
// answer, after 1 s, 2 s, 4 s and so on. Only the default number of those counts, because a longer for would also delay a wrong status.
func (*upptime) untilDown(c *check, s *tree) time.Duration {
	attempts := upptimeAttempts
	if s.has("maxRetries") {
		attempts = min(max(s.get("maxRetries").number(), 1), upptimeAttempts)
	}
	triesOnce := s.str("type") == "globalping" || slices.Contains([]string{"ws", "ssl"}, s.str("check"))
	if triesOnce {
		return upptimeRetrying
	}
	c.louder(noiseNoAnswer)
	pauses := time.Second<<(attempts-1) - time.Second
	return upptimeRetrying + upptimeTests*pauses
}

// waitForFirst makes a check wait as long as its first alert took. The delays of its recipients, which counted from the first failure,
// then count from the end of that wait.
func (c *check) waitForFirst() {
	if len(c.triggered) == 0 {
		return
	}
	c.wait = slices.Min(c.triggered)
	for address, n := range c.to {
		n.after -= c.wait
		c.to[address] = n
	}
}

// waitWith sets the wait of a check that is about to stand for another one, too. One that notified nobody has no say.
func (c *check) waitWith(o *check) {
	switch {
	case c.muted && !o.muted:
		c.wait = o.wait
	case c.muted == o.muted && c.wait != o.wait:
		c.louder(noiseShortest)
		c.wait = min(c.wait, o.wait)
	}
}

// validWait returns the value of the key for; 0 if the file has no such line.
func (c *check) validWait() time.Duration {
	if c.muted || c.heartbeat {
		return 0
	}
	return min(c.wait, events.MaxFor)
}

// reportWait counts a check that waits, and notes if it does so for less time than before.
func (d *draft) reportWait(c *check) {
	if c.validWait() == 0 {
		return
	}
	d.left("check", d.tool+` tried again before it notified anybody, so the file has "for". Several nodes confirm each failure, so less may do`)
	if c.wait > events.MaxFor {
		d.addDifference(c.where, c.name, `%s tried again for %s before it notified anybody; "for" is at most %s`,
			d.tool, confdir.Duration(c.wait), confdir.Duration(events.MaxFor))
	}
}

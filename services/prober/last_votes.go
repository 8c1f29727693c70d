package prober

import (
	"maps"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// maxLastVotes bounds the checks whose latest vote is stored, some 200 bytes each.
	maxLastVotes = 1 << 16
	// schedulerGrace is how late a job may be before its check is removed: as long as another scheduler takes to take over.
	schedulerGrace = 10 * time.Second
)

// lastVotes holds this node's latest vote on each check. It is a prometheus.Collector that makes the metrics on request, so
// thousands of checks cost only their place in a map. A check that is no longer scheduled is removed.
type lastVotes struct {
	mu     sync.Mutex // guards what follows
	checks map[events.Check]lastVote
}

type lastVote struct {
	status      events.Status // empty: no result yet
	interval    time.Duration // of its jobs
	until       time.Time     // the next job arrives before that
	due         time.Time     // of its latest job
	failed      time.Time     // when it last voted DOWN
	failedTries int           // since the first job
	unsettled   int           // so many more results may start a round
	starter     *starter      // the latest of those, until a round begins for it
}

// settledAfter is how many results may start a round after a check has changed. If a round ends too soon, the next result starts another.
const settledAfter = 5

// starter is a result that may start a round.
type starter struct {
	id   string
	sent time.Time
}

var (
	checkUp = prometheus.NewDesc("dmonitor_check_up",
		"1 if this node's latest result of the check is up, 0 if down. Missing while this node abstains: see dmonitor_check_abstained. "+
			"This is one node's view; an outage needs the agreement of several.", []string{"host", "test"}, nil)
	checkAbstained = prometheus.NewDesc("dmonitor_check_abstained",
		"1 if this node's latest result doesn't say whether the check is up or down. Missing otherwise.", []string{"host", "test"}, nil)
	checkFailedTries = prometheus.NewDesc("dmonitor_check_failed_tries_total",
		"Tries of the check that failed on this node, also if a retry worked. Missing until the first one.", []string{"host", "test"}, nil)
)

// recordRequest records that this node runs a check at this interval. Two jobs in a row may be missing, because a
// confirmation replaces a job that waits.
func (l *lastVotes) recordRequest(c events.Check, interval time.Duration, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.checks == nil {
		l.checks = map[events.Check]lastVote{}
	}
	last, known := l.checks[c]
	if !known && len(l.checks) >= maxLastVotes {
		return
	}
	last.until = now.Add(2*interval + schedulerGrace)
	last.interval = interval
	l.checks[c] = last
}

// interval returns how often this node runs a check; 0 if it gets no jobs for it.
func (l *lastVotes) interval(c events.Check) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.checks[c].interval
}

// recordStatus records the status of a result, and returns its urgency: that of news, unless the one before it had the same.
func (l *lastVotes) recordStatus(c events.Check, s events.Status) urgency {
	l.mu.Lock()
	defer l.mu.Unlock()
	last, known := l.checks[c]
	if !known {
		return news
	}
	if s.Vote() == events.Down {
		last.failed = time.Now()
		l.checks[c] = last
	}
	switch {
	case last.status != s:
		if last.status != "" {
			last.unsettled = settledAfter
		}
		last.status = s
		l.checks[c] = last
		return news
	case last.interval >= seldom:
		return unhurried
	}
	return repeated
}

// recordFailedTries counts the failed tries of a result, whether it is sent or not.
func (l *lastVotes) recordFailedTries(r *events.Result) {
	if r.FailedTries == 0 {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if last, known := l.checks[r.Check]; known {
		last.failedTries += r.FailedTries
		l.checks[r.Check] = last
	}
}

// recordSent records that a result leaves this node now, if it may start a round. A recovery may start one, too.
func (l *lastVotes) recordSent(r *events.Result) {
	l.mu.Lock()
	defer l.mu.Unlock()
	last, known := l.checks[r.Check]
	if !known || r.FailedTries == 0 && last.unsettled == 0 {
		return
	}
	last.unsettled = max(last.unsettled-1, 0)
	last.starter = &starter{r.ID, time.Now()}
	l.checks[r.Check] = last
}

// takeStarter returns when this node sent the result that has started a round. Several arbiters ask for each round, and only the first counts.
func (l *lastVotes) takeStarter(c events.Check, round string) (sent time.Time, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	last := l.checks[c]
	if last.starter == nil || last.starter.id != round {
		return time.Time{}, false
	}
	sent = last.starter.sent
	last.starter = nil
	l.checks[c] = last
	return sent, true
}

// removeStale removes the checks that are no longer scheduled.
func (l *lastVotes) removeStale(now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for c, last := range l.checks {
		if now.After(last.until) {
			delete(l.checks, c)
		}
	}
}

// Describe implements prometheus.Collector.
func (l *lastVotes) Describe(ch chan<- *prometheus.Desc) {
	ch <- checkUp
	ch <- checkAbstained
	ch <- checkFailedTries
}

// Collect implements prometheus.Collector.
func (l *lastVotes) Collect(ch chan<- prometheus.Metric) {
	l.mu.Lock()
	checks := maps.Clone(l.checks) // Results wait for this lock, and a collector may be slow.
	l.mu.Unlock()
	for c, last := range checks {
		if last.status == "" {
			continue
		}
		desc, value := checkUp, 1.0
		switch last.status.Vote() {
		case events.Up:
		case events.Down:
			value = 0
		case events.None:
			desc = checkAbstained
		}
		ch <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, value, c.Host, c.Test)
		if last.failedTries > 0 {
			ch <- prometheus.MustNewConstMetric(checkFailedTries, prometheus.CounterValue, float64(last.failedTries), c.Host, c.Test)
		}
	}
}

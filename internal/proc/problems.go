package proc

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Problems is the list of this process's current problems. Every part reports to it, and every view reads the same list: an
// urgent problem stops the heartbeat unless only a chat fails, and fails /readyz unless it is events.ProblemUnheard or its row in the
// table of problems says otherwise; all of them appear in `dmonitor status`, on the page and in the metric dmonitor_problems. It is
// safe for concurrent use.
type Problems struct {
	mu  sync.Mutex
	all map[string]events.Problem // by the key of the part that reported it

	notes []func() string // see Note
}

func newProblems(r prometheus.Registerer) *Problems {
	p := &Problems{all: map[string]events.Problem{}}
	r.MustRegister(&problemsCollector{p, prometheus.NewDesc("dmonitor_problems",
		"Problems of this process itself, by kind; most urgent ones also stop the outgoing heartbeat.", []string{"kind", "urgent"}, nil)})
	return p
}

// Report adds a problem, or replaces the one with the same key. A problem that is reported again keeps the time at which it was
// first reported, unless Since is set.
func (p *Problems) Report(key string, problem events.Problem) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if problem.Since.IsZero() {
		problem.Since = time.Now()
		if before, ok := p.all[key]; ok {
			problem.Since = before.Since
		}
	}
	p.all[key] = problem
}

// Resolve removes the problem with this key, if there is one.
func (p *Problems) Resolve(key string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.all, key)
}

// List returns the problems: the urgent ones first, then by kind and key.
func (p *Problems) List() []events.Problem {
	p.mu.Lock()
	defer p.mu.Unlock()
	var h events.Health
	for _, key := range slices.Sorted(maps.Keys(p.all)) {
		h.Problems = append(h.Problems, p.all[key])
	}
	h.Tidy()
	return h.Problems
}

// HasBacklog reports whether notifications are behind. Work that can wait then leaves the CPU to them.
func (p *Problems) HasBacklog() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, one := range p.all {
		if one.Kind == problem.KindBacklog {
			return true
		}
	}
	return false
}

// problemsCollector counts the problems on request.
type problemsCollector struct {
	problems *Problems
	desc     *prometheus.Desc
}

// Describe implements prometheus.Collector.
func (c *problemsCollector) Describe(out chan<- *prometheus.Desc) { out <- c.desc }

// Collect implements prometheus.Collector.
func (c *problemsCollector) Collect(out chan<- prometheus.Metric) {
	type label struct {
		kind   string
		urgent bool
	}
	count := map[label]int{}
	for _, p := range c.problems.List() {
		count[label{p.Kind, p.Urgent}]++
	}
	for l, n := range count {
		urgent := "false"
		if l.urgent {
			urgent = "true"
		}
		out <- prometheus.MustNewConstMetric(c.desc, prometheus.GaugeValue, float64(n), l.kind, urgent)
	}
}

// Note adds a line to /readyz about something that stops notifications on purpose, and so is no problem. An empty line is left out.
func (p *Problems) Note(line func() string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.notes = append(p.notes, line)
}

// noted returns those lines.
func (p *Problems) noted() (text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, note := range p.notes {
		if line := note(); line != "" {
			text += line + "\n"
		}
	}
	return text
}

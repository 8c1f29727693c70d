package events

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"slices"
	"strings"
	"time"
)

// Period is the length of time that a summary covers.
type Period string

// The periods, in UTC.
const (
	Hour Period = "hour"
	Day  Period = "day"
)

// Periods lists every period.
var Periods = []Period{Hour, Day}

func (p Period) validate() error { return oneOf("period", p, Periods) }

// Length returns the duration of a period.
func (p Period) Length() time.Duration {
	if p == Day {
		return 24 * time.Hour
	}
	return time.Hour
}

// MaxSlots is how many slots the response times of a node are counted in at most.
const MaxSlots = 256

// SummaryParts is how many messages the summaries of one hour or day are split into. With one message per check, the log would be ten
// times as large and as slow to read. With a single message, reading one check would mean reading all.
const SummaryParts = 64

// SummaryPart returns the part that contains a check, from 0 to SummaryParts-1.
func SummaryPart(c Check) int {
	h := fnv.New32a()
	_, _ = h.Write([]byte(c.String())) // Write never fails.
	return int(h.Sum32() % SummaryParts)
}

// Summaries has the statistics of some checks for one hour or day. On the bus it is compressed (Content-Encoding: gzip).
type Summaries struct {
	V      int       `json:"v"`
	Period Period    `json:"period"`
	Part   int       `json:"part"`   // SummaryPart of each check
	From   time.Time `json:"from"`   // when the period began
	Checks []Summary `json:"checks"` // sorted by host, then test
}

// Subject returns the subject under which the summaries are stored.
func (s *Summaries) Subject() string { return SummarySubject(s.Period, s.Part) }

// Validate returns an error if a field breaks the rules.
func (s *Summaries) Validate() error {
	if err := s.Period.validate(); err != nil {
		return err
	}
	if s.Part < 0 || s.Part >= SummaryParts {
		return fmt.Errorf("part %d: want 0 to %d", s.Part, SummaryParts-1)
	}
	for i := range s.Checks {
		c := &s.Checks[i]
		if err := c.Validate(); err != nil {
			return fmt.Errorf("summary of %s: %w", c.Check, err)
		}
		if c.Period != s.Period || !c.From.Equal(s.From) || SummaryPart(c.Check) != s.Part {
			return fmt.Errorf("summary of %s: the %s of %v doesn't belong in part %d of the %s of %v", c.Check, c.Period, c.From, s.Part, s.Period, s.From)
		}
		if i > 0 && s.Checks[i-1].Check.Compare(c.Check) >= 0 {
			return fmt.Errorf("summary of %s after that of %s: want each once, sorted", c.Check, s.Checks[i-1].Check)
		}
	}
	return validateTime("from", s.From)
}

func (s *Summaries) tidy() {
	s.From, s.Checks = stamp(s.From), neverNull(slices.Clone(s.Checks))
	for i := range s.Checks {
		s.Checks[i].tidy()
	}
	slices.SortFunc(s.Checks, func(a, b Summary) int { return a.Check.Compare(b.Check) })
}

func (s *Summaries) version() *int                 { return &s.V }
func (s *Summaries) belongsOn(subject string) bool { return subject == s.Subject() }

// Summary has the statistics of one check for one hour or day. The five times add up to the part of the period in which the arbiter
// was running.
type Summary struct {
	Period Period `json:"period"`
	Check
	From     time.Time     `json:"from"` // when the period began
	Up       Millis        `json:"up_ms"`
	Down     Millis        `json:"down_ms"`               // an outage was open, outside silences and maintenance windows
	Silenced Millis        `json:"silenced_ms,omitempty"` // an outage was open during a silence or a maintenance window
	Blind    Millis        `json:"blind_ms,omitempty"`    // too few sites could run the check
	Unseen   Millis        `json:"unseen_ms,omitempty"`   // the check was not configured, or had no result yet
	Nodes    []NodeSummary `json:"nodes"`                 // sorted by node
	By       string        `json:"by"`                    // the arbiter

	First     time.Time  `json:"first,omitzero"`      // the first moment that counted, if it is later than From
	Downtimes []Downtime `json:"downtimes,omitempty"` // when it was down or silenced, the oldest first; see AllDowntimes

	Values []ValueSummary `json:"values,omitempty"` // of the performance data, in the plugin's order
	Phases PhaseSummary   `json:"phases,omitzero"`
}

// NodeSummary has the results of one node in a Summary. The response times are those of results that count as up.
type NodeSummary struct {
	Node string `json:"node"`
	Up   int    `json:"up"`   // results that count as up
	Down int    `json:"down"` // results that count as down
	None int    `json:"none"` // results without a vote
	Min  Millis `json:"min_ms,omitempty"`
	P50  Millis `json:"p50_ms,omitempty"`
	P95  Millis `json:"p95_ms,omitempty"`
	Max  Millis `json:"max_ms,omitempty"`
	// Slots and Counts say how many response times are in which slot. They are needed to add up hours to a day.
	Slots  []int `json:"slots,omitempty"`
	Counts []int `json:"counts,omitempty"`
}

// Validate returns an error if a field breaks the rules.
func (s *Summary) Validate() error {
	if err := cmp.Or(s.Period.validate(), s.Check.Validate()); err != nil {
		return err
	}
	if s.From.IsZero() || !s.From.Equal(s.From.UTC().Truncate(s.Period.Length())) {
		return fmt.Errorf("from %v: no %s begins then", s.From, s.Period)
	}
	for _, d := range []Millis{s.Up, s.Down, s.Silenced, s.Blind, s.Unseen} {
		if d < 0 || d.Duration() > s.Period.Length() {
			return fmt.Errorf("%v in one %s", d, s.Period)
		}
	}
	if len(s.Nodes) > MaxVotes {
		return fmt.Errorf("nodes: %d of them, at most %d are allowed", len(s.Nodes), MaxVotes)
	}
	for i := range s.Nodes {
		if err := s.Nodes[i].validate(); err != nil {
			return err
		}
		if i > 0 && s.Nodes[i-1].Node >= s.Nodes[i].Node {
			return fmt.Errorf("nodes: %s after %s: want each once, sorted", s.Nodes[i].Node, s.Nodes[i-1].Node)
		}
	}
	until := s.From.Add(s.Period.Length())
	if !s.First.IsZero() && (s.First.Before(s.From) || s.First.After(until)) {
		return fmt.Errorf("first %v: want a moment in the %s", s.First, s.Period)
	}
	return cmp.Or(validateDowntimes(s.Downtimes, s.From, until), validateValues(s.Values), s.Phases.validate(),
		validateTime("from", s.From), validateText("by", s.By, maxShortText))
}

func (n *NodeSummary) validate() error {
	if err := ValidateNode(n.Node); err != nil {
		return err
	}
	if n.Up < 0 || n.Down < 0 || n.None < 0 {
		return fmt.Errorf("node %s: negative number of results", n.Node)
	}
	if n.Min < 0 || n.Min > n.P50 || n.P50 > n.P95 || n.P95 > n.Max || n.Max > maxMillis {
		return fmt.Errorf("node %s: response times min %v, p50 %v, p95 %v, max %v: want them ascending", n.Node, n.Min, n.P50, n.P95, n.Max)
	}
	if len(n.Slots) != len(n.Counts) || len(n.Slots) > MaxSlots {
		return fmt.Errorf("node %s: %d slots with %d counts, want as many, at most %d", n.Node, len(n.Slots), len(n.Counts), MaxSlots)
	}
	for i, c := range n.Counts {
		if c < 1 || i > 0 && n.Slots[i-1] >= n.Slots[i] {
			return fmt.Errorf("node %s: slot %d with count %d after slot %d: want ascending slots and counts above 0", n.Node, n.Slots[i], c, n.Slots[max(i-1, 0)])
		}
	}
	return nil
}

func (s *Summary) tidy() {
	s.From, s.By = stamp(s.From), CleanText(s.By, maxShortText)
	for _, d := range []*Millis{&s.Up, &s.Down, &s.Silenced, &s.Blind, &s.Unseen} {
		*d = d.round()
	}
	s.First, s.Downtimes, s.Values = stamp(s.First), tidyDowntimes(s.Downtimes), tidyValues(s.Values)
	s.Phases.tidy()
	s.Nodes = neverNull(slices.Clone(s.Nodes))
	slices.SortFunc(s.Nodes, func(a, b NodeSummary) int { return strings.Compare(a.Node, b.Node) })
	for i := range s.Nodes {
		n := &s.Nodes[i]
		n.Min, n.P50, n.P95, n.Max = n.Min.round(), n.P50.round(), n.P95.round(), n.Max.round()
		n.Slots, n.Counts = omitEmpty(n.Slots), omitEmpty(n.Counts)
	}
}

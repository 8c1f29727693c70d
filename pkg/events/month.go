package events

import (
	"fmt"
	"slices"
	"strconv"
	"time"
)

// RecordMonth is the kind of Month: how available the checks were in a month.
const RecordMonth RecordKind = "month"

// Limits of the totals of a month.
const (
	MonthParts      = 8  // messages that the totals of one month are split into
	MaxMonthOutages = 20 // outages that are listed for each check
	MaxMonthPieces  = 64 // of each check
)

// monthLayout is how a month is written, such as 2026-11.
const monthLayout = "2006-01"

// MonthOf returns the month of a moment, in UTC, as 2026-11.
func MonthOf(t time.Time) string { return t.UTC().Format(monthLayout) }

// MonthBounds returns when a month such as 2026-11 begins and ends, in UTC.
func MonthBounds(month string) (from, to time.Time, err error) {
	from, err = time.Parse(monthLayout, month)
	if err != nil || from.Year() < 1 {
		return time.Time{}, time.Time{}, fmt.Errorf("month %q: want a year and a month, such as 2026-11", Excerpt(month))
	}
	return from, from.AddDate(0, 1, 0), nil
}

// MonthPart returns the part that contains a check, from 0 to MonthParts-1.
func MonthPart(c Check) int { return SummaryPart(c) % MonthParts }

// MonthSubject returns the subject under which a part of a month is stored.
func MonthSubject(month string, part int) string {
	return RecordSubject(RecordMonth, month+"-part"+strconv.Itoa(part))
}

// Month says how available some checks were in one month. It is written once, after the month, and never changed: the logs from which
// it was computed forget the month later. On the bus it is compressed (Content-Encoding: gzip).
type Month struct {
	V      int          `json:"v"`
	Month  string       `json:"month"`  // such as 2026-11, in UTC
	Part   int          `json:"part"`   // MonthPart of each check
	Checks []MonthTotal `json:"checks"` // sorted by host, then test
	By     string       `json:"by"`     // the mailer that wrote it
}

// MonthTotal has the figures of one check for one month. The five times add up to the part of the month in which the check existed.
type MonthTotal struct {
	Check
	Target      float64       `json:"target,omitempty"` // at the end of the month
	Up          Millis        `json:"up_ms"`
	Down        Millis        `json:"down_ms"`
	Silenced    Millis        `json:"silenced_ms,omitempty"`    // down during a silence or a maintenance window
	Blind       Millis        `json:"blind_ms,omitempty"`       // too few sites could run the check
	Unmonitored Millis        `json:"unmonitored_ms,omitempty"` // no result counted
	Outages     int           `json:"outages,omitempty"`
	Longest     []MonthOutage `json:"longest,omitempty"` // the longest outages, at most MaxMonthOutages, the oldest first

	Downtimes []Downtime `json:"downtimes,omitempty"` // when it was down or silenced, the oldest first; older versions stored none

	Pieces []MonthPiece `json:"pieces,omitempty"` // if its host joined or left a group in the month; older versions stored none
}

// MonthPiece has the times of a check in a part of the month in which its host neither joined nor left a group.
type MonthPiece struct {
	From     time.Time `json:"from"`
	Until    time.Time `json:"until"`
	Up       Millis    `json:"up_ms,omitempty"`
	Down     Millis    `json:"down_ms,omitempty"`
	Silenced Millis    `json:"silenced_ms,omitempty"`
	Blind    Millis    `json:"blind_ms,omitempty"`
}

// MonthOutage is an outage, as far as it lay in the month.
type MonthOutage struct {
	From  time.Time `json:"from"`
	Until time.Time `json:"until"`
}

// Subject returns the subject under which the totals are stored.
func (m *Month) Subject() string { return MonthSubject(m.Month, m.Part) }

// Validate returns an error if a field breaks the rules.
func (m *Month) Validate() error {
	from, to, err := MonthBounds(m.Month)
	if err != nil {
		return err
	}
	if m.Part < 0 || m.Part >= MonthParts {
		return fmt.Errorf("part %d: want 0 to %d", m.Part, MonthParts-1)
	}
	for i := range m.Checks {
		c := &m.Checks[i]
		if err := c.validate(from, to); err != nil {
			return fmt.Errorf("totals of %s: %w", c.Check, err)
		}
		if MonthPart(c.Check) != m.Part {
			return fmt.Errorf("totals of %s: don't belong in part %d", c.Check, m.Part)
		}
		if i > 0 && m.Checks[i-1].Check.Compare(c.Check) >= 0 {
			return fmt.Errorf("totals of %s after those of %s: want each once, sorted", c.Check, m.Checks[i-1].Check)
		}
	}
	return validateText("by", m.By, maxShortText)
}

func (t *MonthTotal) validate(from, to time.Time) error {
	if err := t.Check.Validate(); err != nil {
		return err
	}
	if t.Target < 0 || t.Target > 100 {
		return fmt.Errorf("target %v: want a percentage up to 100", t.Target)
	}
	for _, d := range []Millis{t.Up, t.Down, t.Silenced, t.Blind, t.Unmonitored} {
		if d < 0 || d.Duration() > to.Sub(from) {
			return fmt.Errorf("%v in one month", d)
		}
	}
	if len(t.Longest) > MaxMonthOutages || len(t.Longest) > t.Outages {
		return fmt.Errorf("outages: %d listed of %d, at most %d are allowed", len(t.Longest), t.Outages, MaxMonthOutages)
	}
	for _, o := range t.Longest {
		if o.From.Before(from) || o.Until.Before(o.From) || o.Until.After(to) {
			return fmt.Errorf("outage from %v until %v: want two moments in the month, the earlier first", o.From, o.Until)
		}
	}
	if len(t.Pieces) > MaxMonthPieces {
		return fmt.Errorf("pieces: %d of them, at most %d are allowed", len(t.Pieces), MaxMonthPieces)
	}
	for _, p := range t.Pieces {
		if min(p.Up, p.Down, p.Silenced, p.Blind) < 0 {
			return fmt.Errorf("piece from %v: a negative time", p.From)
		}
	}
	return validateDowntimes(t.Downtimes, from, to)
}

func (m *Month) tidy() {
	m.By, m.Checks = CleanText(m.By, maxShortText), neverNull(slices.Clone(m.Checks))
	for i := range m.Checks {
		t := &m.Checks[i]
		for _, d := range []*Millis{&t.Up, &t.Down, &t.Silenced, &t.Blind, &t.Unmonitored} {
			*d = d.round()
		}
		t.Longest, t.Downtimes = omitEmpty(slices.Clone(t.Longest)), tidyDowntimes(t.Downtimes)
		t.Pieces = omitEmpty(t.Pieces)
		for j := range t.Longest {
			t.Longest[j] = MonthOutage{From: stamp(t.Longest[j].From), Until: stamp(t.Longest[j].Until)}
		}
	}
	slices.SortFunc(m.Checks, func(a, b MonthTotal) int { return a.Check.Compare(b.Check) })
}

func (m *Month) version() *int                 { return &m.V }
func (m *Month) belongsOn(subject string) bool { return subject == m.Subject() }

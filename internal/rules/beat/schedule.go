package beat

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits of a schedule.
const (
	MinPeriod = 5 * time.Second
	MaxPeriod = 366 * 24 * time.Hour
	maxText   = 1000
	maxEarly  = 2 * time.Minute
)

// Schedule says when a job runs. Nobody changes it after ParseSchedule.
type Schedule struct {
	text   string
	period time.Duration
	cal    *calendar // nil: the period counts from the last beat
}

// Due is the time of one run. Last is later than At if the run may come at either time, as in the hour that the clocks repeat.
type Due struct {
	At   time.Time `json:"at"`
	Last time.Time `json:"last"`
}

// ParseSchedule reads the value of the key expect. zone is the time zone for a text that names none; empty: UTC. It also reads the cron
// lines of other schedulers, if they have only one meaning.
func ParseSchedule(text, zone string) (*Schedule, error) {
	s, err := parseOwn(text, zone)
	if err == nil || len(text) > maxText || !startsAsCron.MatchString(strings.TrimSpace(text)) {
		return s, err
	}
	own, err := translateCron(text)
	if err != nil {
		return nil, err
	}
	return parseOwn(own, zone)
}

// parseOwn reads the schedules that nodes of every release know.
func parseOwn(text, zone string) (*Schedule, error) {
	words := strings.Fields(text)
	if len(text) > maxText {
		return nil, fmt.Errorf("%d bytes, at most %d are allowed", len(text), maxText)
	}
	if len(words) < 2 {
		return nil, fmt.Errorf("%q is not a schedule", events.Excerpt(text))
	}
	kind, words := words[0], words[1:]
	if kind == "every" {
		return parseEvery(strings.Join(words, " "))
	}
	parse := map[string]func([]string) (*calendar, error){"daily": parseDaily, "cron": parseCron, "calendar": parseCalendar}[kind]
	if parse == nil {
		return nil, fmt.Errorf("%q is not every, daily, cron or calendar", events.Excerpt(kind))
	}
	// Only a zone begins with a letter at the end, but for the weekday of cron, and a word that stands alone.
	if last := words[len(words)-1]; len(words) > 1 && isLetter(last[0]) && (kind != "cron" || len(words) != cronFields) {
		zone, words = last, words[:len(words)-1]
	}
	c, err := parse(words)
	if err != nil {
		return nil, err
	}
	if zone = cmp.Or(zone, "UTC"); strings.EqualFold(zone, "UTC") {
		zone = "UTC"
	}
	if c.loc, err = events.Location(zone); err != nil {
		return nil, err
	}
	s := &Schedule{text: kind + " " + strings.Join(words, " ") + " " + zone, period: c.shortest(), cal: c}
	if s.period < MinPeriod {
		return nil, fmt.Errorf("runs are %v apart, at least %v are needed", s.period, MinPeriod)
	}
	if s.Next(time.Date(firstYear, 1, 1, 0, 0, 0, 0, c.loc).Add(-time.Second)).At.IsZero() {
		return nil, errors.New("there is no such day")
	}
	return s, nil
}

func isLetter(b byte) bool { return 'a' <= b && b <= 'z' || 'A' <= b && b <= 'Z' }

func parseEvery(text string) (*Schedule, error) {
	period, err := time.ParseDuration(text)
	if err != nil {
		return nil, fmt.Errorf("%q is not a duration such as 5m", events.Excerpt(text))
	}
	if period < MinPeriod || period > MaxPeriod {
		return nil, fmt.Errorf("every %v: want 5s to 366d", period)
	}
	return &Schedule{text: "every " + period.String(), period: period}, nil
}

// String returns the schedule with its time zone, so that ParseSchedule reads the same on every node.
func (s *Schedule) String() string { return s.text }

// Words returns the schedule for people.
func (s *Schedule) Words() string {
	if s.cal == nil {
		return "every " + events.Span(s.period)
	}
	return s.text
}

// Period returns the shortest time between two runs. For times of day it is a day at most.
func (s *Schedule) Period() time.Duration { return s.period }

// Next returns the first run after a time; zero if there is none. A time that the clocks skip is left out, because only some
// schedulers make up for it.
func (s *Schedule) Next(after time.Time) Due {
	if s.cal == nil {
		return Due{after.Add(s.period), after.Add(s.period)}
	}
	return s.cal.next(after)
}

// early returns how long before its time a run may come.
func (s *Schedule) early() time.Duration { return min(maxEarly, s.period/4) }

// afterRun returns the run that follows one that has ended.
func (s *Schedule) afterRun(end Beat) Due {
	if s.cal == nil {
		return s.Next(end.Time)
	}
	return s.Next(moment.Later(end.Began().Add(s.early()), end.Time))
}

// afterGap returns the first run after a missed one that can't have fallen into a gap with this end.
func (s *Schedule) afterGap(missed Due, end time.Time) Due {
	after := moment.Later(missed.At, end.Add(s.early()))
	if s.cal != nil {
		return s.Next(after)
	}
	// The job keeps its rhythm, or begins a new one when it reaches a node again.
	at := missed.At.Add(after.Sub(missed.At).Truncate(s.period) + s.period)
	return Due{at, moment.Later(at, end.Add(s.period))}
}

// hoursOff returns by how many whole hours a run missed the nearest due time; 0 if it isn't a whole number.
func (s *Schedule) hoursOff(began time.Time) int {
	const slack, farthest = 5 * time.Minute, 14
	if s.cal == nil {
		return 0
	}
	for i := range 2*farthest + 1 {
		hours := (i + 1) / 2 * (i%2*2 - 1) // 0, 1, -1, 2, …
		meant := began.Add(-time.Duration(hours) * time.Hour)
		if due := s.Next(meant.Add(-slack)); !due.At.IsZero() && !due.At.After(meant.Add(s.early())) {
			return hours
		}
	}
	return 0
}

// in returns a time in the zone that people expect: that of the schedule, or else that of now.
func (s *Schedule) in(t, now time.Time) time.Time {
	if s.cal == nil {
		return t.In(now.Location())
	}
	return t.In(s.cal.loc)
}

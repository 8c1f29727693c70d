package beat

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits of a Spec.
const (
	MinGrace     = time.Second
	MaxFailures  = 20
	defaultGrace = time.Hour
)

// Spec is what a heartbeat check expects.
type Spec struct {
	Expect   *Schedule
	Grace    time.Duration // how late a run may be
	Runtime  time.Duration // the longest time from a start to its end
	Failures int           // failed runs in a row before the check is down
	ID       string        // HashID of the address that the file gives it; empty: none
	Methods  string        // the only HTTP methods that count, with commas between them; empty: all
}

// Is reports whether a run is that of a heartbeat check.
func Is(r events.Run) bool { return r.Plugin == events.BeatPlugin }

// Filled returns the spec with defaults for what isn't set.
func (s Spec) Filled() Spec {
	s.Grace = cmp.Or(s.Grace, min(s.Expect.Period(), defaultGrace))
	s.Runtime, s.Failures = cmp.Or(s.Runtime, s.Grace), cmp.Or(s.Failures, 1)
	return s
}

// Args returns the spec as the arguments of a run, so that it passes through nodes that know nothing about it.
func (s Spec) Args() []string {
	args := []string{
		"--expect=" + s.Expect.String(), "--grace=" + s.Grace.String(), "--runtime=" + s.Runtime.String(), "--failures=" + strconv.Itoa(s.Failures),
	}
	if s.ID != "" {
		args = append(args, "--id="+s.ID)
	}
	if s.Methods != "" {
		args = append(args, "--methods="+s.Methods)
	}
	return args
}

// Specs reads specs, and shares the schedules that are the same. Make it with Specs{}.
type Specs map[string]*Schedule

// SpecOf reads the arguments of a run.
func SpecOf(r events.Run) (Spec, error) { return Specs{}.Of(r) }

// WhilePaused returns what nodes must know of a check that is paused or switched off since a time.
func WhilePaused(r events.Run, since time.Time) events.OffCheck {
	var spec Spec
	if Is(r) {
		spec, _ = SpecOf(r) // If this version can't read it, the job keeps the address with its name.
	}
	return events.OffCheck{Check: r.Check, Edited: since, ID: spec.ID, Methods: spec.Methods}
}

// Of reads the arguments of a run. An unknown one is an error: it may change the verdict.
func (known Specs) Of(r events.Run) (s Spec, err error) {
	for _, arg := range r.Args {
		switch name, value, _ := strings.Cut(arg, "="); name {
		case "--expect":
			s.Expect = known[value]
			if s.Expect == nil {
				s.Expect, err = ParseSchedule(value, "")
				known[value] = s.Expect
			}
		case "--grace":
			s.Grace, err = time.ParseDuration(value)
		case "--runtime":
			s.Runtime, err = time.ParseDuration(value)
		case "--failures":
			s.Failures, err = strconv.Atoi(value)
		case "--id":
			s.ID = value
		case "--methods":
			s.Methods = value
		default:
			err = errors.New("this version of dmonitor doesn't know it")
		}
		if err != nil {
			return Spec{}, fmt.Errorf("setting %q: %w", events.Excerpt(arg), err)
		}
	}
	if s.Expect == nil {
		return Spec{}, errors.New("expect is missing")
	}
	s = s.Filled()
	if min(s.Grace, s.Runtime) < MinGrace || max(s.Grace, s.Runtime) > MaxPeriod || s.Failures < 1 || s.Failures > MaxFailures {
		return Spec{}, errors.New("grace, runtime or failures is out of range")
	}
	return s, nil
}

// Words returns the spec for people.
func (s Spec) Words() string {
	words := s.Expect.Words() + ", grace " + events.Span(s.Grace)
	if s.Runtime != s.Grace {
		words += ", runtime " + events.Span(s.Runtime)
	}
	if s.Failures > 1 {
		words += fmt.Sprintf(", down after %d failed runs", s.Failures)
	}
	if s.Methods != "" {
		words += ", only by " + strings.ReplaceAll(s.Methods, ",", " or ")
	}
	return words
}

// Deadline is a run that is expected, and when it is overdue.
type Deadline struct {
	Due time.Time `json:"due"`
	By  time.Time `json:"by"`
}

// Deadlines returns the next runs that a record expects, n at most. The first may be overdue; the others are in the future.
func (s Spec) Deadlines(r *Record, n int, now time.Time) (all []Deadline) {
	for due := s.firstDue(r); !due.At.IsZero() && len(all) < n; due = s.Expect.Next(moment.Later(due.At, now)) {
		_, by := s.window(r, due)
		all = append(all, Deadline{s.Expect.in(due.At, now), s.Expect.in(by, now)})
		if s.Expect.cal == nil {
			break // The next one counts from a beat that hasn't come yet.
		}
	}
	return all
}

// firstDue returns the first run that has not ended.
func (s Spec) firstDue(r *Record) Due {
	due := s.Expect.Next(r.Since)
	if end, ok := r.last(Kind.ends); ok {
		if after := s.Expect.afterRun(end); after.At.IsZero() || after.At.After(due.At) {
			return after
		}
	}
	return due
}

// window returns from when to when the beat of a run may arrive. A run that has started in time gets its whole runtime.
func (s Spec) window(r *Record, due Due) (from, by time.Time) {
	latest := due.Last.Add(s.Grace)
	from, by = due.At.Add(-s.Expect.early()), latest
	for _, b := range r.Beats {
		if b.Kind == Start && !b.Time.After(latest) {
			by = moment.Later(by, b.Time.Add(s.Runtime))
		}
	}
	return from, by
}

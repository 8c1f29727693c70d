// Package others decides when a node tries the other addresses of a name, and remembers how that went. It is pure.
//
// A plugin stays with the first address that accepts its connection. If the check fails there, the name's other addresses may work. So the node
// runs the check once more, for each address. That run is a survey. It has no result, and only adds evidence to the check's next failures.
// The caller asks for one only if the plugin has said that it is harmless.
//
// Guarantees:
//
//   - A survey counts for ten minutes, and only for an address that failed in it, too. Otherwise a host that had recovered meanwhile would
//     look like one with a single broken address.
//   - It stops counting when a run contradicts it, or when the check is changed.
//   - A check that keeps failing is surveyed every eight minutes. One that was changed or has worked since may be surveyed after a minute.
//   - A survey that could try no other address isn't renewed, until the check or the name's addresses change, or the check has worked.
//   - At most four surveys run at once, and after a burst one starts each second. None waits: the check's next failure asks again.
package others

import (
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	countsFor  = 10 * time.Minute // as long as package cause calls evidence recent
	renewAfter = 8 * time.Minute  // sooner, so that the failures of a long outage have no gap
	leastPause = time.Minute

	maxRunning = 4
	startEvery = time.Second
)

// EachAddress is the option that makes an included plugin run once for each address.
const EachAddress = "--each-address"

// State is what a node knows. The zero value is ready.
type State struct {
	surveys map[events.Check]*survey
	running int
	paid    time.Time // the starts so far have used up the time until then
}

// survey is the latest one of a check.
type survey struct {
	run     events.Run
	cause   *events.Probe // of the run that it followed
	started time.Time
	asked   time.Time // the latest failure that wanted a survey; it is forgotten countsFor after that
	running bool
	worked  bool             // the check has worked since it started
	futile  bool             // it could try only the address that had failed
	found   []events.Attempt // sorted by address; nil if nothing counts
	foundAt time.Time
}

// Result takes the probe of a run. It returns the probe with the other addresses that a survey has tried, and doesn't change p.
func (s *State) Result(run events.Run, p *events.Probe, now time.Time) *events.Probe {
	v := s.surveys[run.Check]
	if v == nil || v.found == nil || p == nil {
		return p
	}
	if !sameCall(v.run, run) || now.Sub(v.foundAt) > countsFor || v.contradicts(p) {
		v.found = nil
	}
	if !failedAfterConnecting(p) || !v.failedAt(p.Address) {
		return p
	}
	more := *p
	more.Others = slices.Clone(p.Others)
	for _, a := range v.found {
		if slices.Contains(p.Named, a.Address) && !tried(p, a.Address) {
			more.Others = append(more.Others, a)
		}
	}
	return &more
}

// Start reports whether a run with this probe of its own is followed by a survey. If so, the caller runs it and calls Done.
func (s *State) Start(run events.Run, p *events.Probe, now time.Time) bool {
	if !Wanted(run, p) {
		return false
	}
	v := s.surveys[run.Check]
	if v != nil {
		v.asked = now
	}
	tooSoon := v != nil && !v.isDue(run, p, now)
	if tooSoon || !s.hasRoom(now) {
		return false
	}
	next := &survey{run: run, cause: p, started: now, asked: now, running: true}
	if v != nil && sameCall(v.run, run) {
		next.found, next.foundAt = v.found, v.foundAt
	}
	if s.surveys == nil {
		s.surveys = map[events.Check]*survey{}
	}
	maps.DeleteFunc(s.surveys, func(_ events.Check, old *survey) bool { return !old.running && now.Sub(old.asked) > countsFor })
	s.surveys[run.Check] = next
	s.running++
	if s.paid.Before(now) {
		s.paid = now
	}
	s.paid = s.paid.Add(startEvery)
	return true
}

// Done takes the probe of a survey; nil if it has none that can be trusted.
func (s *State) Done(check events.Check, p *events.Probe) {
	v := s.surveys[check]
	s.running--
	v.running = false
	if p != nil {
		v.found, v.foundAt = attempts(p), v.started
		v.futile = len(v.found) == 1 && v.found[0].Address == v.cause.Address
	}
}

// Worked takes the news that a run of a check was up.
func (s *State) Worked(check events.Check) {
	if v := s.surveys[check]; v != nil {
		v.worked = true
	}
}

// IsUsableAt reports whether a survey still counts at the next job of a check with this interval. It is 0 if no job will come.
func IsUsableAt(interval time.Duration) bool { return interval > 0 && interval <= countsFor }

// Wanted reports whether a run has failed at an address that it reached, and has left other addresses untried.
func Wanted(run events.Run, p *events.Probe) bool {
	if !failedAfterConnecting(p) {
		return false
	}
	someUntried := slices.ContainsFunc(p.Named, func(a netip.Addr) bool { return !tried(p, a) })
	return someUntried && len(run.Args) < events.MaxArgs
}

// SurveyOf returns the run for a check's survey. It keeps the secrets, and the limits of an editor's check.
func SurveyOf(run events.Run) events.Run {
	run, secrets := run.Unwrap()
	run.Args = append(slices.Clone(run.Args), EachAddress) // Without other arguments, an included plugin finds the host in its environment.
	return run.WithSecrets(secrets)
}

func (s *State) hasRoom(now time.Time) bool {
	return s.running < maxRunning && s.paid.Sub(now) <= (maxRunning-1)*startEvery
}

// isDue reports whether a failed run is worth another survey.
func (v *survey) isDue(run events.Run, p *events.Probe, now time.Time) bool {
	age := now.Sub(v.started)
	failsAnew := v.worked && !v.failedAt(p.Address)
	switch {
	case v.running:
		return false
	case failsAnew || !sameCall(v.run, run):
		return age >= leastPause
	case v.futile && !v.worked && slices.Equal(v.cause.Named, p.Named):
		return false
	}
	return age >= renewAfter
}

func (v *survey) failedAt(a netip.Addr) bool {
	return slices.ContainsFunc(v.found, func(f events.Attempt) bool { return f.Address == a && f.Failed != "" })
}

// contradicts reports whether an address works in a run and has failed in the survey, or the other way round.
func (v *survey) contradicts(p *events.Probe) bool {
	for _, seen := range attempts(p) {
		differs := func(f events.Attempt) bool {
			return f.Address == seen.Address && (f.Failed == "") != (seen.Failed == "")
		}
		if slices.ContainsFunc(v.found, differs) {
			return true
		}
	}
	return false
}

// attempts returns how a run went at each address of its host.
func attempts(p *events.Probe) []events.Attempt {
	all := slices.Clone(p.Others)
	if p.Address.IsValid() && !p.Elsewhere {
		all = append(all, events.Attempt{Address: p.Address, Failed: p.Failed, Fault: p.Fault})
	}
	slices.SortFunc(all, func(a, b events.Attempt) int { return a.Address.Compare(b.Address) })
	return all
}

func failedAfterConnecting(p *events.Probe) bool {
	if p == nil || p.Elsewhere || !p.Address.IsValid() {
		return false
	}
	return p.Failed == events.PhaseTLS || p.Failed == events.PhaseAnswer
}

func tried(p *events.Probe, a netip.Addr) bool {
	return a == p.Address || slices.ContainsFunc(p.Others, func(o events.Attempt) bool { return o.Address == a })
}

func sameCall(a, b events.Run) bool { return a.Plugin == b.Plugin && slices.Equal(a.Args, b.Args) }

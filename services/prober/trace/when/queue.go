package when

import (
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	maxRunning = 4
	// A Linux router sends each node six ICMP messages at once, and then one a second. Faster traces would find it silent.
	burst = 4
	pace  = time.Second
	// So a trace that misses a router is repeated, alone and after a rest. If that misses it too, others are believed for a while.
	rest       = 2 * pace
	missingFor = time.Minute

	maxJobs    = 64
	maxSharing = 256              // checks of one job
	staleAfter = 30 * time.Second // of waiting
	freshFor   = 10 * time.Second // after its start, a trace serves further checks
)

// Job is one trace.
type Job struct {
	Target
	RoundTrip time.Duration // to the host, when it last answered; 0 if it doesn't answer now
	Routers   int           // on the usual path

	checks       []events.Check // that wait for it; none if it is only for the usual path
	repeats      bool           // all of them had a trace before
	asked, began time.Time
	trace        *events.Trace // nil until it is done
	first        *events.Trace // what it found before it was repeated
	missed       netip.Addr    // the router that was silent then
}

// Step is what to do now.
type Step struct {
	Start   []*Job         // call Done for each
	Publish []events.Trace // without the node's name
	Dropped int            // requests that found no room or waited too long
	Wake    time.Duration  // if not 0, call Tick after this time
}

type queue struct {
	jobs    []*Job // waiting, running and fresh ones, oldest first
	running int
	paid    time.Time // when the traces so far would have started at their pace
	step    Step

	alone   *Job                     // the running one, if no other may start
	ended   time.Time                // the latest trace
	missing map[netip.Addr]time.Time // when a repetition missed a router that has not answered since
}

// request lets a check share a job with the same target, or else queues the new one.
func (s *State) request(name events.Check, job *Job, repeats bool, now time.Time) {
	s.expire(now)
	i := slices.IndexFunc(s.jobs, func(j *Job) bool { return j.Target == job.Target })
	switch {
	case i < 0 && len(s.jobs) < maxJobs:
		job.checks, job.repeats, job.asked = []events.Check{name}, repeats, now
		s.jobs = append(s.jobs, job)
	case i < 0, len(s.jobs[i].checks) >= maxSharing:
		s.drop(name)
	case s.jobs[i].trace != nil:
		s.publish(name, s.jobs[i])
	case !slices.Contains(s.jobs[i].checks, name):
		j := s.jobs[i]
		j.checks, j.repeats = append(j.checks, name), j.repeats && repeats
	}
}

// Tick starts what may start now.
func (s *State) Tick(now time.Time) Step {
	s.expire(now)
	for j := s.nextJob(); j != nil && s.running < maxRunning && s.alone == nil; j = s.nextJob() {
		wait, alone := s.paid.Sub(now.Add((burst-1)*pace)), j.first != nil && s.missing[j.missed].IsZero()
		if alone && s.running > 0 {
			break
		}
		if alone {
			wait = max(wait, s.ended.Add(rest).Sub(now))
		}
		if wait > 0 {
			s.step.Wake = wait
			break
		}
		s.start(j, now)
		if alone {
			s.alone = j
		}
	}
	step := s.step
	s.step = Step{}
	return step
}

// nextJob returns the job whose turn it is, or nil: first those that have missed a router, and then the first traces of checks.
func (s *State) nextJob() (next *Job) {
	for _, j := range s.jobs {
		switch {
		case !j.began.IsZero():
		case j.first != nil:
			return j
		case next == nil || next.repeats && !j.repeats:
			next = j
		}
	}
	return next
}

func (s *State) start(j *Job, now time.Time) {
	if s.paid.Before(now) {
		s.paid = now
	}
	s.paid, j.began = s.paid.Add(pace), now
	s.running++
	s.step.Start = append(s.step.Start, j)
}

// Done takes the hops, the end and the echo that a job found; nil if it failed. If it reached the host, the hops include the silent ones
// at the end.
func (s *State) Done(j *Job, found *events.Trace, now time.Time) Step {
	s.running--
	s.alone, s.ended = nil, now
	if found == nil {
		s.jobs = slices.DeleteFunc(s.jobs, func(other *Job) bool { return other == j })
		return s.Tick(now)
	}
	if found = s.believe(j, found, now); found == nil {
		return s.Tick(now)
	}
	j.trace = &events.Trace{
		Time: j.began, Address: j.Address, Port: j.Port, End: found.End, Echo: found.Echo,
		Hops: found.Hops[:answering(found.Hops)], Usual: s.usual(j.Target),
	}
	if j.Port == 0 {
		j.trace.Transport = events.TransportICMP
	}
	if found.End.Reached() {
		s.storePath(j, found)
	}
	for _, name := range j.checks {
		s.publish(name, j)
	}
	j.checks = nil
	return s.Tick(now)
}

// believe returns what a job has found, or nil if it has queued the job again.
func (s *State) believe(j *Job, found *events.Trace, now time.Time) *events.Trace {
	for _, h := range found.Hops {
		delete(s.missing, h.Address)
	}
	if j.first != nil && found.End == events.TraceSilent && answering(j.first.Hops) > answering(found.Hops) {
		found = &events.Trace{End: found.End, Echo: found.Echo, Hops: j.first.Hops}
	}
	switch missed := s.missedRouter(j.Target, found); {
	case !missed.IsValid() || len(j.checks) == 0 || !s.missing[missed].IsZero():
	case j.first == nil:
		j.first, j.missed, j.asked, j.began = found, missed, now, time.Time{}
		return nil
	case s.missing == nil:
		s.missing = map[netip.Addr]time.Time{missed: now}
	default:
		s.missing[missed] = now
	}
	return found
}

// missedRouter returns the first router of the usual path behind the end of a silent trace; zero if there is none.
func (s *State) missedRouter(t Target, found *events.Trace) netip.Addr {
	if u := s.usual(t); u != nil && found.End == events.TraceSilent {
		for _, h := range u.Hops[min(answering(found.Hops), len(u.Hops)):] {
			if h.Address.IsValid() {
				return h.Address
			}
		}
	}
	return netip.Addr{}
}

func (s *State) publish(name events.Check, j *Job) {
	t := *j.trace
	t.Check = name
	s.step.Publish = append(s.step.Publish, t)
	c := s.checks[name]
	if c == nil {
		return
	}
	c.covered = c.covered && !t.End.Reached()
	if c.unreached && (t.Echo == events.EchoAnswered || t.End == events.TraceRefused) {
		c.pause = min(c.pause, alivePause)
	}
}

func (s *State) drop(name events.Check) {
	s.step.Dropped++
	if c := s.checks[name]; c != nil {
		c.covered = false
	}
}

// expire removes the jobs that have waited too long, and those that are no longer fresh.
func (s *State) expire(now time.Time) {
	maps.DeleteFunc(s.missing, func(_ netip.Addr, at time.Time) bool { return now.Sub(at) > missingFor })
	s.jobs = slices.DeleteFunc(s.jobs, func(j *Job) bool {
		if j.began.IsZero() && now.Sub(j.asked) > staleAfter {
			for _, name := range j.checks {
				s.drop(name)
			}
			return true
		}
		return j.trace != nil && now.Sub(j.began) > freshFor
	})
}

// contradict removes a fresh trace if a later run has found the opposite.
func (s *State) contradict(t Target, unreached bool) {
	s.jobs = slices.DeleteFunc(s.jobs, func(j *Job) bool { return j.Target == t && j.trace != nil && j.trace.End.Reached() == unreached })
}

// answering returns the number of hops up to the last one that answered.
func answering(hops []events.Hop) int {
	n := len(hops)
	for n > 0 && !hops[n-1].Address.IsValid() {
		n--
	}
	return n
}

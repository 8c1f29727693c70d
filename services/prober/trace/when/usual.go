package when

import (
	"net/netip"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	maxPaths      = 1 << 14
	renewAfter    = 24 * time.Hour
	retryAfter    = time.Hour   // a trace that didn't reach the host
	recoveryPause = time.Minute // after the last usual path, so that a host that flaps isn't traced each time
	// usualPace is the time between two traces of usual paths, after a burst.
	usualPace = 5 * time.Second
	sshPort   = 22
)

// pathKey has the kind of the packets, because a firewall may stop pings and let TCP through.
type pathKey struct {
	address netip.Addr
	pings   bool
}

func (t Target) key() pathKey { return pathKey{t.Address, t.Port == 0} }

// path is the usual path to an address.
type path struct {
	routers   []byte // of each: the length of its address, and the address
	echo      events.Echo
	time      time.Time // zero: no trace has reached the address
	due, seen time.Time
}

// notePath notes that a check has used its address, and reports whether the check should trace the usual path. A check of ssh leaves
// that to the address's other checks for one interval, because firewalls count the attempts on its port.
func (s *State) notePath(c *check, recovered bool, now time.Time) bool {
	p := s.paths[c.target.key()]
	if p == nil {
		if len(s.paths) >= maxPaths {
			return false
		}
		p = &path{}
		s.paths[c.target.key()] = p
	}
	p.seen = now
	if recovered {
		p.due = p.time.Add(recoveryPause)
	}
	due, waited := !c.unreached && !now.Before(p.due), c.waited
	c.waited = due
	return due && (waited || c.target.Port != sshPort)
}

// startUsual starts the trace of a usual path, unless that would use the room for the traces of a fault. Then a later result does.
func (s *State) startUsual(c *check, now time.Time) {
	if s.alone != nil || s.nextJob() != nil {
		return
	}
	if s.running >= maxRunning-1 || s.paid.Sub(now) > (burst-2)*pace || s.usualPaid.Sub(now) > 2*burst*usualPace {
		return
	}
	if s.usualPaid.Before(now) {
		s.usualPaid = now
	}
	s.usualPaid = s.usualPaid.Add(usualPace)
	s.paths[c.target.key()].due = now.Add(retryAfter)
	s.start(s.newJob(c), now)
}

func (s *State) newJob(c *check) *Job {
	j := &Job{Target: c.target}
	if !c.unreached {
		j.RoundTrip = c.roundTrip
	}
	if u := s.usual(c.target); u != nil {
		j.Routers = len(u.Hops)
	}
	return j
}

func (s *State) storePath(j *Job, found *events.Trace) {
	p := s.paths[j.key()]
	if p == nil {
		return
	}
	p.routers, p.echo, p.time, p.due = nil, found.Echo, j.began, j.began.Add(renewAfter)
	for _, h := range found.Hops {
		address := h.Address.AsSlice()
		p.routers = append(append(p.routers, byte(len(address))), address...)
	}
}

// usual returns the usual path to a target; nil if none is known.
func (s *State) usual(t Target) *events.Usual {
	p := s.paths[t.key()]
	if p == nil || p.time.IsZero() {
		return nil
	}
	u := &events.Usual{Time: p.time, Echo: p.echo}
	for rest := p.routers; len(rest) > 0; rest = rest[1+rest[0]:] {
		address, _ := netip.AddrFromSlice(rest[1 : 1+rest[0]])
		u.Hops = append(u.Hops, events.Hop{Address: address})
	}
	return u
}

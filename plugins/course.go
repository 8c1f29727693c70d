package plugins

import (
	"errors"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"
)

// phase is a part of a run.
type phase int

// The phases, in their order.
const (
	phaseName phase = iota
	phaseConnect
	phaseTLS
	phaseAnswer
	phaseBody // the part of a web server's answer that follows its headers
	phases
)

// times is how long the host took in each phase. A phase that began has at least a nanosecond.
type times [phases]time.Duration

// course records how a run went: where it connected, how long the host took, and what broke. tryHost and handshake fill it, and so
// does each connection from dial. A plugin only adds the error that ends a conversation, with note.
type course struct {
	mu      sync.Mutex // libraries connect and read from goroutines of their own
	took    times
	first   *leg // the first one to the target; nil until there is one
	last    *leg
	stopped bool // the result is known, so what follows is a goodbye
}

// leg is the part of a run from one lookup of a name to the next. A redirect begins a new one.
type leg struct {
	service
	elsewhere bool         // it leads to another server than the check's
	addrs     []netip.Addr // the one that answered, or all that were tried in vain; sorted
	answered  bool
	host      string     // the name of that other server, if the run came to it from the target
	spoken    bool       // the server has sent something in the phase of an answer
	conn      *timedConn // the first one; a later one is only a second try at TLS
	lookup    *lookup    // nil if the host is an address

	ending            // at the address that answered, or else at the first of those that got furthest
	expired  expiry   // with faultExpired
	status   uint16   // the code of the answer that made the run fail
	lost     bool     // packets were lost
	others   []ending // the other addresses that were tried to the end
	noted    bool     // an error has ended the phase, even if it shows no fault
	unplaced bool     // if the run fails here, no phase is to blame

	reply *failedReply // nil unless a web server has sent an error status
}

// service is what a plugin talks to on a host.
type service struct {
	transport string // empty: TCP
	port      uint16
}

// The transports besides TCP.
const (
	udpTransport  = "udp"
	icmpTransport = "icmp"
)

// ending is how far a run got at one address.
type ending struct {
	addr  netip.Addr
	phase phase
	fault fault // empty if nothing broke, or if it is unclear how
	works bool  // only for other addresses: the run succeeded there
}

// heard reports whether the address gave any answer, even if only a refusal.
func (e ending) heard() bool { return e.phase > phaseConnect || e.fault == faultRefused }

// noteAttempts begins a leg with the result of a search and of its attempts. The error says why there was no address to try.
func noteAttempts[T any](s *search, to service, won *attempt[T], failed []attempt[T], err error) {
	l := &leg{service: to, answered: won != nil, lookup: s.lookup}
	all := slices.Clone(failed)
	slices.SortFunc(all, func(a, b attempt[T]) int { return a.began.Compare(b.began) })
	for _, a := range all {
		l.addrs = append(l.addrs, a.addr)
		if e, theirs := attemptEnding(a.addr, to, a.err); theirs {
			l.others = append(l.others, e)
		}
	}
	slices.SortFunc(l.addrs, netip.Addr.Compare)
	began, ended := time.Now(), time.Now()
	if len(all) > 0 {
		began = all[0].began
	}
	switch name, noName := errors.AsType[nameError](err); {
	case won != nil:
		l.addrs, l.ending, ended = []netip.Addr{won.addr}, ending{addr: won.addr, phase: phaseAnswer}, won.began.Add(won.took)
		if won.began.Before(began) {
			began = won.began
		}
	case noName:
		l.fault = name.fault
	case len(l.others) > 0:
		i := max(slices.IndexFunc(l.others, ending.heard), 0) // Dead IPv6 must not hide what IPv4 says.
		l.ending = l.others[i]
		l.others = slices.Delete(l.others, i, i+1)
	default:
		l.unplaced = true
	}
	took := times{phaseName: s.took(began)}
	if len(l.addrs) > 0 {
		took[phaseConnect] = max(ended.Sub(began), 1)
	}
	s.call.addLeg(s.host, l, took)
}

// addLeg begins a leg to a host.
func (c *call) addLeg(host string, l *leg, took times) {
	k := &c.course
	k.mu.Lock()
	defer k.mu.Unlock()
	target := c.isTarget(host)
	l.elsewhere = c.elsewhere || !target && (k.first == nil || host != k.first.addr.String())
	ledOn := l.elsewhere && !c.elsewhere && k.first != nil
	if ledOn && validHost(host) == nil {
		l.host = strings.TrimSuffix(host, ".")
	}
	if l.lookup == nil && k.first != nil { // A plugin may return to its target by the address.
		l.lookup = k.first.lookup
	}
	k.last = l
	if k.first == nil && target {
		k.first = l
	}
	for p, d := range took {
		k.took[p] += d
	}
}

// change calls do with the last leg, if there is one.
func (k *course) change(do func(*leg)) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.last != nil {
		do(k.last)
	}
}

// begin begins a phase of the last leg.
func (k *course) begin(p phase) {
	k.change(func(l *leg) {
		l.phase, l.fault, l.noted = p, "", false
		k.took[p]++
	})
}

// note stores the error with which the current phase failed.
func (k *course) note(err error) {
	k.change(func(l *leg) {
		if k.stopped {
			return
		}
		l.noted = true
		l.fault, l.expired = faultOf(err)
		if aboutTLS(err) { // With TLS 1.3, a server refuses a client only after the handshake.
			l.phase = phaseTLS
		}
	})
}

// noteStatus stores the code of an answer that makes the run fail. If something else about an answer is wrong, its code is no evidence.
func (k *course) noteStatus(code int) {
	k.change(func(l *leg) { l.status = uint16(min(max(code, 0), maxStatus)) })
}

// maxStatus is the highest code with three digits.
const maxStatus = 999

// noteNoMessage stores that the conversation has worked, and that no message at all has come in time.
func (k *course) noteNoMessage() {
	k.change(func(l *leg) { l.fault, l.noted = faultNoMessage, true })
}

// hideHost forgets the name of the last leg's host if hide masks a part of it.
func (k *course) hideHost(hide func(string) string) {
	k.change(func(l *leg) {
		if hide(l.host) != l.host {
			l.host = ""
		}
	})
}

// noteCertificate stores what is wrong with a certificate that was checked after the handshake, and reports whether anything is.
func (k *course) noteCertificate(f findings, now time.Time) bool {
	how, expired := f.fault(now)
	wrong := how != "" || f.trust != nil || now.Before(f.begins)
	if wrong {
		k.change(func(l *leg) { l.phase, l.fault, l.expired = phaseTLS, how, expired })
	}
	return wrong
}

// noteReplies stores that an address answered some pings, their round trip, and whether others were lost. A limit may still fail the run, but
// no phase has failed.
func (k *course) noteReplies(from netip.Addr, trip time.Duration, lost bool) {
	k.change(func(l *leg) {
		if l.fault != "" { // That address answered none.
			l.others = slices.Insert(l.others, 0, l.ending)
		}
		l.ending, l.unplaced, k.took[phaseConnect] = ending{addr: from}, true, trip
		l.lost = lost
	})
}

// add adds time to the current phase of a leg, unless the run has left that leg.
func (k *course) add(l *leg, d time.Duration) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if l == k.last && !k.stopped {
		k.took[l.phase] += d
	}
}

// rewind takes back the times of an attempt that doesn't count.
func (k *course) rewind(before times) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.took = before
}

// hear notes that bytes have arrived.
func (k *course) hear() {
	k.change(func(l *leg) { l.spoken = l.spoken || l.phase >= phaseAnswer && !k.stopped })
}

// stop ends the recording.
func (k *course) stop() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.stopped = true
}

// now returns the times so far, and the last leg.
func (k *course) now() (times, *leg) {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.took, k.last
}

// resume makes an earlier leg the last one again, because it decides the result.
func (k *course) resume(l *leg) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.last = l
}

// reach returns the addresses of the first leg to the target, and whether one of them answered.
func (k *course) reach() (addrs []netip.Addr, answered bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.first == nil {
		return nil, false
	}
	return k.first.addrs, k.first.answered
}

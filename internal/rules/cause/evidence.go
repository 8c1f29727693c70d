package cause

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// recent is how long an observation stands for the present. Nodes repeat the ping of a trace more often, if it is answered.
const recent = 10 * time.Minute

// Evidence is what is known about a check that fails. All its times are by one clock.
type Evidence struct {
	Test    string
	Votes   []events.NodeVote // the latest of each node that runs the check, sorted by node; a pending one has no status
	Agree   int               // how many nodes an outage needs
	Since   time.Time         // since when the check fails as it does now; zero: since the first of the votes
	Results []Result          // of all checks of the host, including this one, in any order; also earlier ones
	Traces  []events.Trace    // the latest of each node
	Watched time.Time         // since when the caller has collected results; zero: all the time
}

// Result is a node's result of one of the host's checks.
type Result struct {
	Test string
	events.NodeVote
	Worked   netip.Addr // the address with which the check last worked on this node; zero: unknown
	WorkedAt time.Time
}

// facts is the evidence, sorted by what it can prove.
type facts struct {
	Evidence
	until time.Time // the check is known to have failed from Since until then

	failing []events.NodeVote // each has a probe that says how
	working []events.NodeVote // between two failures
	up      []string          // their names, and those of such nodes whose address is unknown
	pending []string
	doubt   bool // a node works, but maybe only since the recovery, or with an unknown address; or it may work with another one
	unclear bool // a node fails in an unknown phase, or not at the host

	addresses []netip.Addr // that fail, sorted
	signs     []sign
	paths     []path
}

func sift(e Evidence) *facts {
	e.Votes = slices.Clone(e.Votes)
	f := &facts{Evidence: e}
	for i, v := range e.Votes {
		e.Votes[i] = failureFirst(v)
		if v.Vote == events.Down && e.Since.IsZero() && (f.Since.IsZero() || FailedAt(v).Before(f.Since)) {
			f.Since = FailedAt(v)
		}
	}
	for _, v := range e.Votes {
		switch {
		case v.Status == "" || v.Time.Before(f.Since) || v.Vote == events.Up && started(v).Before(f.Since):
			f.pending = append(f.pending, v.Node)
		case v.Vote != events.Down || v.Probe == nil || hurried(v):
		case v.Probe.Elsewhere || v.Probe.Failed == "":
			f.unclear, f.until = true, moment.Later(f.until, started(v))
		default:
			f.failing, f.until = append(f.failing, v), moment.Later(f.until, lastTried(v))
			f.addresses = append(f.addresses, addresses(v, true)...)
		}
	}
	f.addresses = distinct(f.addresses)
	for _, v := range e.Votes {
		if v.Vote == events.Up && !slices.Contains(f.pending, v.Node) {
			f.addWorking(v)
		}
	}
	f.doubt = f.doubt || slices.ContainsFunc(e.Results, f.awaitsOtherAddress)
	f.signs, f.paths = f.findSigns(), f.findPaths()
	return f
}

// awaitsOtherAddress reports whether a result is that of a pending node which uses another address than the failing ones. That one may work.
func (f *facts) awaitsOtherAddress(r Result) bool {
	return r.Test == f.Test && slices.Contains(f.pending, r.Node) && r.Worked.IsValid() && len(f.addresses) > 0 &&
		!slices.Contains(f.addresses, r.Worked)
}

// failureFirst returns a DOWN vote whose probe is about an address that failed, and if possible about one that was reached. The probe of a
// check that needs all of a host's addresses may be about any of them.
func failureFirst(v events.NodeVote) events.NodeVote {
	if v.Vote != events.Down || v.Probe == nil || v.Probe.Failed != "" && !v.Probe.Unreached() {
		return v
	}
	i := slices.IndexFunc(v.Probe.Others, func(a events.Attempt) bool {
		return a.Failed != "" && !(&events.Probe{Failed: a.Failed, Fault: a.Fault}).Unreached()
	})
	if i < 0 && v.Probe.Failed == "" {
		i = slices.IndexFunc(v.Probe.Others, func(a events.Attempt) bool { return a.Failed != "" })
	}
	if i >= 0 {
		p, failed := *v.Probe, v.Probe.Others[i]
		p.Others = slices.Clone(p.Others)
		p.Others[i] = events.Attempt{Address: p.Address, Failed: p.Failed, Fault: p.Fault}
		p.Address, p.Failed, p.Fault = failed.Address, failed.Failed, failed.Fault
		p.Connect, p.TLS, p.Answer = v.Elapsed, v.Elapsed, v.Elapsed // It may have taken the whole run.
		v.Probe = &p
	}
	return v
}

// addWorking adds a node whose latest vote is UP. If that vote is too new to count, an earlier one may do.
func (f *facts) addWorking(v events.NodeVote) {
	for _, r := range f.Results {
		if r.Test == f.Test && r.Node == v.Node && r.Vote == events.Up && !f.ranDuring(v) {
			v = r.NodeVote
		}
	}
	if f.ranDuring(v) {
		f.up = append(f.up, v.Node)
	}
	if p := v.Probe; f.ranDuring(v) && p != nil && !p.Elsewhere && p.Address.IsValid() {
		f.working = append(f.working, v)
	} else {
		f.doubt = true
	}
}

// during reports whether the check failed both before and after a moment.
func (f *facts) during(t time.Time) bool { return !t.Before(f.Since) && !t.After(f.until) }

// ranDuring reports whether a whole run lies between two failures. One that waits for the host may succeed only with the recovery.
func (f *facts) ranDuring(v events.NodeVote) bool { return f.during(started(v)) && f.during(v.Time) }

// outdated reports whether the check has gone on failing for long after a moment.
func (f *facts) outdated(t time.Time) bool { return f.until.Sub(t) > recent }

func started(v events.NodeVote) time.Time { return v.Time.Add(-v.Elapsed.Duration()) }

// FailedAt returns the first moment at which a DOWN vote proves that the check failed.
func FailedAt(v events.NodeVote) time.Time {
	if v.Probe.Unreached() {
		return v.Time.Add(-v.Probe.Connect.Duration())
	}
	return v.Time
}

// lastTried returns the last such moment. A node repeats a packet that gets no answer, but at ever longer intervals. A connection that hangs
// may have hung since its start.
func lastTried(v events.NodeVote) time.Time {
	if v.Probe.Unreached() {
		return v.Time.Add(-v.Probe.Connect.Duration() / 2)
	}
	return started(v)
}

// hurried reports whether a phase timed out although it had only a small part of the run: the node is overloaded, or an earlier phase was slow.
func hurried(v events.NodeVote) bool {
	p := v.Probe
	i := slices.Index([]events.Phase{events.PhaseName, events.PhaseConnect, events.PhaseTLS, events.PhaseAnswer}, p.Failed)
	late := p.Fault == events.FaultTimeout || p.Fault == events.FaultStalled
	return late && i >= 0 && [...]events.Millis{p.Name, p.Connect, p.TLS, p.Answer}[i] < v.Elapsed/3
}

// addresses returns those that failed in a run, or those that worked.
func addresses(v events.NodeVote, failed bool) (all []netip.Addr) {
	if p := v.Probe; p.Address.IsValid() && (p.Failed != "") == failed {
		all = append(all, p.Address)
	}
	for _, a := range v.Probe.Others {
		if a.Address.IsValid() && (a.Failed != "") == failed {
			all = append(all, a.Address)
		}
	}
	return all
}

func distinct(all []netip.Addr) []netip.Addr {
	slices.SortFunc(all, netip.Addr.Compare)
	return slices.Compact(all)
}

// all reports whether the probes of all failing nodes fit.
func (f *facts) all(fits func(*events.Probe) bool) bool {
	return !slices.ContainsFunc(f.failing, func(v events.NodeVote) bool { return !fits(v.Probe) })
}

func (f *facts) failIn(phase events.Phase) bool {
	return f.all(func(p *events.Probe) bool { return p.Failed == phase })
}

func (f *facts) unreached() bool { return f.all((*events.Probe).Unreached) }

// fault returns the fault of all failing nodes; empty if they differ.
func (f *facts) fault() events.Fault {
	if first := f.failing[0].Probe.Fault; f.all(func(p *events.Probe) bool { return p.Fault == first }) {
		return first
	}
	return ""
}

func (f *facts) fails(node string) bool {
	return slices.ContainsFunc(f.failing, func(v events.NodeVote) bool { return v.Node == node })
}

// Symptom returns how a vote failed, in a form to compare; empty if it doesn't say. A host that is off causes timeouts and "unreachable" in
// turns, so those are one symptom.
func Symptom(v events.NodeVote) string {
	v = failureFirst(v)
	switch p := v.Probe; {
	case v.Vote != events.Down || p == nil || hurried(v):
		return ""
	case p.Elsewhere:
		return "elsewhere"
	case p.Unreached():
		return "unreached"
	default:
		return string(p.Failed) + "/" + string(p.Fault)
	}
}

// worthKeeping returns the results that may count when later ones have replaced them: of each check and node the newest good one between two
// failures, and the first one after the last failure.
func (f *facts) worthKeeping() []Result {
	keep := slices.DeleteFunc(slices.Clone(f.Results), func(r Result) bool {
		return started(r.NodeVote).Before(f.Since) || r.Test == f.Test && r.Vote != events.Up || r.Test != f.Test && !r.answered()
	})
	distance := func(r Result) time.Duration { return r.Time.Sub(f.until) }
	group := func(a, b Result) int {
		late := func(r Result) time.Duration { return min(max(distance(r), 0), 1) }
		return cmp.Or(cmp.Compare(a.Test, b.Test), cmp.Compare(a.Node, b.Node), cmp.Compare(late(a), late(b)))
	}
	slices.SortFunc(keep, func(a, b Result) int { return cmp.Or(group(a, b), cmp.Compare(distance(a).Abs(), distance(b).Abs())) })
	return append([]Result(nil), slices.CompactFunc(keep, func(a, b Result) bool { return group(a, b) == 0 })...)
}

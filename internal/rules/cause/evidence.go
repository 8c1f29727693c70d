package cause

import (
	"net/netip"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// recent is how long an observation stands for the present. Nodes repeat the ping of a trace more often, if it is answered.
const recent = 10 * time.Minute

// lag is how long a result may take to reach an arbiter. A run seems to have begun later by that much.
const lag = 5 * time.Second

// Evidence is what is known about a check that fails. All its times are by one clock.
type Evidence struct {
	Test    string
	Votes   []events.NodeVote // the latest of each node that runs the check, sorted by node; a pending one has no status
	Agree   int               // how many nodes an outage needs
	Since   time.Time         // since when the check fails as it does now; zero: since the first of the votes
	Known   time.Time         // when the first result with that failure arrived; zero: at Since
	Tried   []Tried           // see AddTried
	Results []Result          // of all checks of the host, including this one, in any order; also earlier ones
	Traces  []events.Trace    // the latest of each node
	Watched time.Time         // since when the caller has collected results; zero: all the time
	Alone   string            // the node, if the cluster has no other one. Sentences then leave its name out.
}

// Result is a node's result of one of the host's checks.
type Result struct {
	Test string
	events.NodeVote
	Worked   netip.Addr // the address with which the check last worked on this node; zero: unknown
	WorkedAt time.Time
	Pool     netip.Prefix // the network in which the check has lately worked with changing addresses; zero if they don't rotate
	Lossless time.Time    // of a ping check: until when it is known to have lost no pings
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
	unclear bool // a node fails in an unknown phase, or not at the host that the rules speak of

	otherHost string       // the rules speak of this host; empty: of the check's own
	addresses []netip.Addr // that fail, sorted
	answerNow []netip.Addr // that have worked in the run of a failing or working vote
	move      *move        // nil unless the name has lost the address that worked
	signs     []sign
	paths     []path

	midSentence bool // what is said about the nodes follows a comma
}

func sift(e Evidence) *facts {
	asSent := e.Votes
	e.Votes = slices.Clone(e.Votes)
	f := &facts{Evidence: e}
	for i, v := range e.Votes {
		e.Votes[i] = failureFirst(v)
		if v.Vote == events.Down && e.Since.IsZero() && (f.Since.IsZero() || FailedAt(v).Before(f.Since)) {
			f.Since = FailedAt(v)
		}
	}
	f.Known = moment.Later(f.Known, f.Since)
	f.otherHost = f.findOtherHost()
	if f.otherHost != "" {
		f.turnToOtherHost()
	}
	for i, v := range f.Votes {
		switch {
		case f.isPending(v):
			f.pending = append(f.pending, v.Node)
		case v.Vote != events.Down || v.Probe == nil || hurried(v):
		case v.Probe.Elsewhere || v.Probe.Failed == "":
			f.unclear = true
			f.until = moment.Later(f.until, started(v))
		default:
			f.answerNow = append(f.answerNow, answeredInRun(asSent[i])...)
			v = f.withTried(v)
			f.failing = append(f.failing, v)
			f.until = moment.Later(f.until, lastTried(v))
			f.addresses = append(f.addresses, addresses(v, true)...)
		}
	}
	f.addresses = distinct(f.addresses)
	f.move = f.findMove()
	for _, v := range e.Votes {
		if v.Vote == events.Up && !slices.Contains(f.pending, v.Node) {
			f.addWorking(v)
		}
	}
	f.doubt = f.doubt || slices.ContainsFunc(f.Results, f.awaitsOtherAddress)
	f.signs = f.findSigns()
	f.paths = f.findPaths()
	return f
}

// isPending reports whether a node has said nothing about this failure.
func (f *facts) isPending(v events.NodeVote) bool {
	workedBefore := v.Vote == events.Up && started(v).Before(f.Known)
	return v.Status == "" || v.Time.Before(f.Since) || workedBefore
}

// followsFailure reports whether another check's run began when this one was known to have failed. Its result may have been under way for a
// while. A ping that was answered just before a cable was cut would then seem to be answered after the cut.
func (f *facts) followsFailure(r Result) bool {
	return !started(r.NodeVote).Before(moment.Later(f.Known, f.Since.Add(lag)))
}

// awaitsOtherAddress reports whether a result is that of a pending node which uses another address than the failing ones. That one may work.
func (f *facts) awaitsOtherAddress(r Result) bool {
	if r.Test != f.Test || !slices.Contains(f.pending, r.Node) || !r.Worked.IsValid() || len(f.addresses) == 0 {
		return false
	}
	sameAsFailing := slices.ContainsFunc(f.failing, func(v events.NodeVote) bool { return f.ownResult(v.Node).Worked == r.Worked })
	return !sameAsFailing && !slices.Contains(f.addresses, r.Worked)
}

// failureFirst returns a DOWN vote whose probe is about an address that failed, and if possible about one that was reached. The probe of a
// check that needs all of a host's addresses may be about any of them.
func failureFirst(v events.NodeVote) events.NodeVote {
	if v.Vote != events.Down || v.Probe == nil || v.Probe.Failed != "" && !v.Probe.Unreached() {
		return v
	}
	if v.Probe.Host != "" { // The other addresses may be those of the check's own host.
		return v
	}
	if v.Probe.Failed == "" && doorOf(v.Probe) == ping { // A ping check needs only one address, so a limit has failed it.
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
		p.Lost = false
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
	knownAddress := v.Probe != nil && !v.Probe.Elsewhere && v.Probe.Address.IsValid()
	if f.ranDuring(v) && knownAddress && f.otherHost == "" {
		f.working = append(f.working, v)
		f.answerNow = append(f.answerNow, answeredInRun(v)...)
	} else {
		f.doubt = true
	}
}

// during reports whether the check failed both before and after a moment.
func (f *facts) during(t time.Time) bool { return !t.Before(f.Since) && !t.After(f.until) }

// ranDuring reports whether a whole run lies between two failures. One that waits for the host may succeed only with the recovery.
func (f *facts) ranDuring(v events.NodeVote) bool {
	return !started(v).Before(f.Known) && f.during(v.Time)
}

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

// failBy reports whether each failing node has one of some faults.
func (f *facts) failBy(faults ...events.Fault) bool {
	return f.all(func(p *events.Probe) bool { return slices.Contains(faults, p.Fault) })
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
	case p.Host != "":
		return "elsewhere/" + symptomOf(p.Failed, p.Fault)
	case p.Elsewhere:
		return "elsewhere"
	default:
		return symptomOf(p.Failed, p.Fault)
	}
}

func symptomOf(phase events.Phase, fault events.Fault) string {
	if (&events.Probe{Failed: phase, Fault: fault}).Unreached() {
		return "unreached"
	}
	return string(phase) + "/" + string(fault)
}

package cause

import (
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// maxTried is how many outcomes are remembered for a check. Some names have a new address at each lookup.
const maxTried = 64

// Tried is how a node's failing run went with one address. A prober seldom tries a name's other addresses, so a result may lack them.
type Tried struct {
	Node string
	Time time.Time
	events.Attempt
}

// AddTried returns a list, oldest first, with the outcomes of a vote. They replace the node's earlier ones, and those that they contradict.
func AddTried(all []Tried, v events.NodeVote) []Tried {
	if v.Probe == nil || v.Probe.Elsewhere || v.Vote == events.None {
		return all
	}
	all = slices.Clone(all)
	for _, a := range attempts(v.Probe) {
		all = slices.DeleteFunc(all, func(t Tried) bool {
			contradicted := (t.Failed == "") != (a.Failed == "")
			return t.Address == a.Address && (t.Node == v.Node || contradicted)
		})
		if v.Vote == events.Down {
			all = append(all, Tried{Node: v.Node, Time: v.Time, Attempt: a})
		}
	}
	return all[max(len(all)-maxTried, 0):]
}

// withTried returns a failing vote with what its node has recently found out in this failure about the name's other addresses.
func (f *facts) withTried(v events.NodeVote) events.NodeVote {
	p := *v.Probe
	if !p.Address.IsValid() {
		return v
	}
	p.Others = slices.Clone(p.Others)
	for _, t := range f.Tried {
		thisFailure := t.Node == v.Node && !t.Time.Before(f.Since)
		stillNamed := len(p.Named) == 0 || slices.Contains(p.Named, t.Address)
		triedAgain := slices.ContainsFunc(attempts(&p), func(a events.Attempt) bool { return a.Address == t.Address })
		fresh := v.Time.Sub(t.Time) <= recent
		if thisFailure && fresh && stillNamed && !triedAgain {
			p.Others = append(p.Others, t.Attempt)
		}
	}
	v.Probe = &p
	return v
}

// attempts returns how a run went with each address that it names.
func attempts(p *events.Probe) []events.Attempt {
	all := append([]events.Attempt{{Address: p.Address, Failed: p.Failed, Fault: p.Fault}}, p.Others...)
	return slices.DeleteFunc(all, func(a events.Attempt) bool { return !a.Address.IsValid() })
}

// addresses returns those that failed in a run, or those that worked.
func addresses(v events.NodeVote, failed bool) (all []netip.Addr) {
	for _, a := range attempts(v.Probe) {
		if (a.Failed != "") == failed {
			all = append(all, a.Address)
		}
	}
	return all
}

func among(all []netip.Addr) func(netip.Addr) bool {
	return func(a netip.Addr) bool { return slices.Contains(all, a) }
}

func (f *facts) workingAddresses() (all []netip.Addr) {
	for _, v := range slices.Concat(f.failing, f.working) {
		all = append(all, addresses(v, false)...)
	}
	return distinct(all)
}

// answeredInRun returns the addresses that are known to have worked in a vote's own run. If the run failed after it had connected, the prober
// may have added what it found in the background, minutes ago.
func answeredInRun(v events.NodeVote) []netip.Addr {
	if v.Probe.Failed == events.PhaseTLS || v.Probe.Failed == events.PhaseAnswer {
		return nil
	}
	return addresses(v, false)
}

// answeredEarlier reports whether no vote shows that a working address still answers. It may have died since it was tried.
func (f *facts) answeredEarlier(a netip.Addr) bool { return !slices.Contains(f.answerNow, a) }

// named returns the addresses that the failing nodes get for the name, as far as they say.
func (f *facts) named() (all []netip.Addr) {
	for _, v := range f.failing {
		all = append(all, v.Probe.Named...)
	}
	return distinct(all)
}

// addressesFail returns "192.0.2.7 fails".
func (f *facts) addressesFail() string { return subject(texts(f.addresses), "fails", "fail") }

func otherAddressWorks(f *facts) string {
	good := f.workingAddresses()
	worksAndFails := slices.ContainsFunc(good, among(f.addresses))
	allKnown := f.all(func(p *events.Probe) bool { return p.Address.IsValid() })
	if len(good) == 0 || worksAndFails || !allKnown {
		return ""
	}
	answer := subject(texts(good), "answers", "answer")
	oneNodeCompared := slices.ContainsFunc(f.failing, func(v events.NodeVote) bool { return len(addresses(v, false)) > 0 })
	mayBeOnTheWay := f.unreached() && !f.anyPath(atLast) && !f.anyPath(rejected) && len(f.answering()) == 0
	untried := slices.DeleteFunc(f.named(), among(slices.Concat(good, f.addresses)))
	var text string
	switch {
	case f.doubt, !oneNodeCompared && mayBeOnTheWay:
		return ""
	case !oneNodeCompared:
		text = fmt.Sprintf("%s for %s; %s %s.", f.addressesFail(), phrase.ShortList(nodesOf(f.failing), maxListed), answer, phrase.ShortList(nodesOf(f.working), maxListed))
	case slices.ContainsFunc(good, f.answeredEarlier):
		text = fmt.Sprintf("%s; %s last tried, which may be minutes ago.", f.addressesFail(),
			subject(texts(good), "answered when it was", "answered when they were"))
	case len(untried) > 0:
		text = fmt.Sprintf("%s; %s.", f.addressesFail(), answer)
	default:
		text = fmt.Sprintf("Only %s; %s.", f.addressesFail(), answer)
	}
	if status := f.status(); status != "" {
		if f.soundsHealthy() {
			status += ", but not the expected answer"
		}
		text += " " + subject(texts(f.observedAt()), "returns", "return") + " " + status + "."
	}
	clause := *f
	clause.midSentence = true
	if fault := clause.handshakeFault(); fault != "" {
		text += " At " + phrase.ShortList(texts(f.observedAt()), maxListed) + ", " + fault
	}
	return text
}

// observedAt returns the addresses that the phases and faults of the failing votes are about.
func (f *facts) observedAt() (all []netip.Addr) {
	for _, v := range f.failing {
		if v.Probe.Address.IsValid() {
			all = append(all, v.Probe.Address)
		}
	}
	return distinct(all)
}

// failAlike reports whether each node has seen one fault at all addresses that fail for it.
func (f *facts) failAlike() bool {
	return f.all(func(p *events.Probe) bool {
		return !slices.ContainsFunc(p.Others, func(a events.Attempt) bool {
			return a.Failed != "" && symptomOf(a.Failed, a.Fault) != symptomOf(p.Failed, p.Fault)
		})
	})
}

// whichAddress returns a sentence that names the addresses that fail; nothing if no other address of the name is known.
func (f *facts) whichAddress() string {
	if len(f.observedAt()) == 0 {
		return ""
	}
	rest := slices.DeleteFunc(slices.Clone(f.addresses), among(f.observedAt()))
	if len(rest) > 0 && !f.failAlike() {
		return fmt.Sprintf(" That is seen at %s; %s too.", phrase.ShortList(texts(f.observedAt()), maxListed), subject(texts(rest), "fails", "fail"))
	}
	failsAt := " The check fails at " + phrase.ShortList(texts(f.addresses), maxListed)
	worked := f.lastWorked()
	switch {
	case worked.IsValid() && !slices.Contains(slices.Concat(f.addresses, f.named()), worked):
		return failsAt + "; it last worked at " + worked.String() + "."
	case len(f.addresses) > 1:
		return failsAt + "."
	case len(f.named()) > 1:
		return failsAt + ", one of the name's addresses."
	default:
		return ""
	}
}

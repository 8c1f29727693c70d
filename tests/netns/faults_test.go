//go:build netns

package netns

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// fault is one host of a lab, what happens to it, and what dmonitor must say. In its expressions, {A} is the address and {B} the second one.
type fault struct {
	name      string
	plugin    string // empty: http
	address   string // empty: its own
	second    string // another address, for the plays and the port forward that need one; empty: its own
	v6        bool
	forwarded bool // the address is the last router's, which forwards port 80 to the second address
	pinged    bool // it has a ping check, too
	limited   bool // one ping of each run gets no answer, also before the fault
	deaf      bool // no router ever answers a trace to it
	neverUp   bool // its check is added when it has failed

	play       play
	at         string // the machine with the rule or the commands
	rule       string // of nftables, for packets to the server; a semicolon separates several
	back       bool   // the rule is for packets from the server instead
	start, end string // commands; %s is the address

	kind      events.WhereKind // empty: the fault is ambiguous, and dmonitor must say nothing
	says      string           // an expression for the sentence
	first     string           // for what it may say until all evidence is there; empty: the same
	firstKind events.WhereKind // of that first sentence; empty: the same
	untrue    string           // an expression for what no sentence may ever say, in any case of letters
	atOnce    bool             // the first mail has the sentence
	oneNode   bool             // there is no outage
	shares    string           // the address or router that it has in common with other faults of its lab
	crowd     int              // the number of these hosts that must be found; 0: that depends on the traces

	outage string // its id, once it is seen
	told   string // the latest sentence
	last   string // the sentence just before the fault was mended
}

func (f *fault) host() string      { return f.name + ".example.com" }
func (f *fault) test() string      { return cmp.Or(f.plugin, "http") }
func (f *fault) recipient() string { return f.name + "@example.com" }

// server returns the address at which the packets arrive.
func (f *fault) server() string {
	if f.forwarded {
		return f.second
	}
	return f.address
}

// matches reports whether a sentence fits one of the fault's expressions. None fits an empty expression.
func (f *fault) matches(expression, sentence string) bool {
	addresses := strings.NewReplacer("{A}", regexp.QuoteMeta(f.address)+`\b`, "{B}", regexp.QuoteMeta(f.second)+`\b`)
	return expression != "" && regexp.MustCompile(addresses.Replace(expression)).MatchString(sentence)
}

// isExplainedBy reports whether a conclusion is the one that the fault must get in the end.
func (f *fault) isExplainedBy(w *events.Where) bool {
	return w != nil && w.Kind == f.kind && f.matches(f.says, w.Text)
}

// pair is two causes that the nodes can't tell apart. So both get the same sentence, and it may say nothing that is untrue of either.
type pair struct {
	kind      events.WhereKind
	says      string // a cause's own says is how its sentence goes on
	first     string
	firstKind events.WhereKind
	atOnce    bool
	causes    [2]fault
}

func (p pair) faults() (both []fault) {
	for _, f := range p.causes {
		f.kind = p.kind
		f.says = p.says + f.says
		f.first = p.first
		f.firstKind = p.firstKind
		f.atOnce = p.atOnce
		f.untrue = p.causes[0].untrue + "|" + p.causes[1].untrue
		both = append(both, f)
	}
	return both
}

// plan is what breaks in one lab.
type plan struct {
	name    string
	traced  bool // the faults begin when the nodes know the usual paths
	singles []fault
	pairs   []pair
}

// faults returns copies, which the lab may change.
func (p plan) faults() (all []*fault) {
	for _, f := range p.singles {
		all = append(all, &f)
	}
	for _, two := range p.pairs {
		for _, f := range two.faults() {
			all = append(all, &f)
		}
	}
	return all
}

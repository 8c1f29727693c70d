package cause

import (
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// rule returns a sentence, or nothing if it doesn't fit.
type rule struct {
	kind events.WhereKind
	says func(*facts) string
}

// rules is read from the top, and the first row that returns a sentence counts. If the name has moved, or another host fails, Locate says that first.
var rules = []rule{
	{events.WhereName, nameFails},            // the failing nodes can't look up the name
	{events.WhereAddress, otherAddressWorks}, // some addresses fail, and others work
	{events.WherePath, othersGetThrough},     // the same address works for other nodes
	{events.WherePath, tracesEndEarly},       // the traces end before the host's last router, or in a loop
	{events.WherePath, packetsLost},          // the check times out, and packets are lost
	{events.WhereHost, nothingAnswers},       // the last router misses the host, or more than this check has fallen silent
	{events.WherePort, portRefused},          // the port is refused
	{events.WherePort, portSilent},           // the address answers the failing nodes, but not on this port
	{events.WherePort, otherHostSilent},      // the target of a redirect gives no answer
	{events.WherePort, hangsUp},              // the connection is closed without a byte of TLS
	{events.WhereTLS, handshakeFails},        // the nodes connect, and TLS fails
	{events.WhereApplication, answerFails},   // the nodes connect, and get no answer or a wrong one
}

// Finding is what follows from the evidence.
type Finding struct {
	Where      *events.Where      // nil if the evidence allows no conclusion
	Symptom    string             // how the nodes fail, and which of them work, in a form to compare; empty if that isn't known now
	Since      time.Time          // since when
	Partial    bool               // a vote is pending, or the arbiter hears fewer nodes than an outage needs
	Recovering bool               // the host has answered since the last failure, or a trace has reached it
	Refuted    []events.WhereKind // the kinds against which the evidence speaks, if no rule fits
	Keep       []Result           // to be added to the next evidence about the check

	// Unjudged has the beginnings of sentences that rest on what this arbiter may have missed, because it has started later.
	Unjudged []string

	Address netip.Addr // at which all nodes fail, if there is a conclusion
	Router  netip.Addr // behind which the host is out of reach, if there is a conclusion
}

// Locate says where a check breaks.
func Locate(e Evidence) Finding {
	if e.Alone != "" {
		return locateAlone(e)
	}
	f := sift(e)
	found := Finding{
		Symptom: f.symptom(), Since: f.Since, Partial: f.lacksVotes(), Keep: f.worthKeeping(),
		Recovering: f.anyPath(reached) || len(f.signsThat(func(s sign) bool { return s.late })) > 0,
	}
	if len(f.failing) == 0 || f.unclear {
		return found
	}
	found.Unjudged = f.unjudged()
	kind, text := f.firstRule()
	if text == "" {
		found.Refuted = f.refuted()
	}
	switch {
	case f.move != nil:
		kind = events.WhereName
		text = strings.TrimSpace(nameMoved(f) + " " + text)
	case text == "":
		return found
	case kind != events.WhereAddress && f.otherHost == "":
		text += f.whichAddress()
	}
	found.Where = &events.Where{Kind: kind, Text: text, Evidence: f.lines()}
	if f.otherHost != "" {
		found.Where.Text = "The check fails at another host, " + f.otherHost + ". " + text
		return found // The check's own host doesn't have that address, so it shares it with nobody.
	}
	if first := f.failing[0].Probe.Address; f.all(func(p *events.Probe) bool { return p.Address == first }) {
		found.Address = first
	}
	if kind == events.WherePath || kind == events.WhereHost {
		found.Router = f.router()
	}
	return found
}

func (f *facts) firstRule() (kind events.WhereKind, text string) {
	for _, r := range rules {
		if text := r.says(f); text != "" {
			return r.kind, text
		}
	}
	return "", ""
}

// unjudged returns Finding.Unjudged.
func (f *facts) unjudged() (beginnings []string) {
	if f.move != nil || len(f.addresses) == 0 {
		return nil
	}
	if !f.comparesAddresses() {
		beginnings = append(beginnings, leadsTo(distinct(slices.Concat(f.named(), f.addresses))))
	}
	mayHaveMissedOthers := len(f.workingAddresses()) == 0 && !f.outdated(f.Watched)
	if mayHaveMissedOthers && len(f.named()) != 1 {
		beginnings = append(beginnings, "Only "+f.addressesFail()+"; ", f.addressesFail()+"; ")
	}
	return beginnings
}

func (f *facts) lacksVotes() bool { return len(f.pending) > 0 || len(f.Votes) < f.Agree }

// refuted returns the kinds of earlier conclusions that can't stay. Only claims about the host, the name and its addresses can become false while
// the votes and the traces stay the same. Evidence that is merely missing, as after a restart, refutes nothing for a while.
func (f *facts) refuted() (kinds []events.WhereKind) {
	watchedLong := f.outdated(moment.Later(f.Since, f.Watched))
	if watchedLong && len(f.workingAddresses()) == 0 {
		kinds = append(kinds, events.WhereAddress)
	}
	unproven := f.unreached() && watchedLong
	if len(f.answering()) == 0 && (unproven || len(f.signsThat(sign.silent)) > 0) {
		kinds = append(kinds, events.WherePort)
	}
	stopped := slices.ContainsFunc(f.paths, func(p path) bool { return p.reach == short || p.End == events.TraceProhibited })
	if stopped || f.anyPath(circling) || len(f.signsThat(sign.alive)) > 0 {
		kinds = append(kinds, events.WhereHost)
	}
	if f.move == nil && f.comparesAddresses() {
		kinds = append(kinds, events.WhereName)
	}
	return kinds
}

func (f *facts) symptom() string {
	var all []string
	for _, v := range f.Votes {
		switch s := Symptom(v); {
		case slices.Contains(f.pending, v.Node):
		case v.Vote == events.Up && !slices.Contains(f.up, v.Node):
			return "" // It may be the recovery.
		case s != "":
			all = append(all, s)
		}
	}
	if len(all) == 0 {
		return ""
	}
	slices.Sort(all)
	return strings.Join(append(slices.Compact(all), f.up...), " ")
}

// nowhere reports whether the check works for no node. Otherwise the fault may be that of the failing nodes, or of one server among many.
func (f *facts) nowhere() bool { return len(f.workingAddresses()) == 0 && !f.doubt }

package cause

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// MaxTraces is how many nodes' traces a diagnosis has at most.
const MaxTraces = 12

// Diagnosis is what is stored about where an outage breaks, or a check that is down for one node only.
type Diagnosis struct {
	events.Check
	Outage string         `json:"outage,omitempty"` // empty: the check is down for too few nodes
	Time   time.Time      `json:"time"`             // when it last changed
	Where  *events.Where  `json:"where,omitempty"`  // nil if the evidence allows no conclusion
	Traces []events.Trace `json:"traces,omitempty"` // one for each node, sorted by node
	Reply  *Reply         `json:"reply,omitempty"`  // from the beginning of an outage

	Symptom string    `json:"symptom,omitempty"` // of the Finding that Where is from; only for arbiters
	Since   time.Time `json:"since,omitzero"`    // of the same
	Earlier *Stage    `json:"earlier,omitempty"` // for Ended
}

// Opened returns the diagnosis that an opened event has.
func Opened(o *events.Outage) Diagnosis {
	found := Locate(Evidence{Test: o.Test, Votes: o.Votes})
	return Diagnosis{Check: o.Check, Outage: o.Outage, Time: o.Time, Where: o.Where, Symptom: found.Symptom, Since: found.Since}
}

// Revise returns the diagnosis with a new finding and its traces, and reports whether the conclusion or a path has changed. Whoever found it
// may know less than the last writer, or may see the beginning of the recovery. So a conclusion gives way only to a better one, or to
// evidence against it.
func (d Diagnosis) Revise(found Finding, traces []events.Trace, now time.Time) (next Diagnosis, changed bool) {
	next = d
	knownSymptom := found.Symptom != ""
	sameFault := knownSymptom && found.Symptom == d.Symptom
	otherFault := knownSymptom && found.Symptom != d.Symptom
	// While votes are missing, a new symptom may be that of one node only. That is too little to give up a conclusion.
	mayReplace := !found.Partial || d.Where == nil
	if otherFault && mayReplace {
		next.Where = found.Where
		next.Symptom = found.Symptom
		next.Since = found.Since
	}

	for _, t := range traces {
		next.Traces = AddTrace(next.Traces, t, found.Since)
	}
	next.Traces = tracesSince(next.Traces, next.Since) // The paths of an earlier fault would contradict the sentence.
	pathChanged := !slices.EqualFunc(d.Traces, next.Traces, samePath)

	if sameFault {
		next.Where = reconsidered(d.Where, found, pathChanged)
	}
	switch {
	case next.Symptom != d.Symptom:
		next.Earlier = d.earlierAfter(next.Since)
	case mayBeRecovery(kindOf(d.Where), kindOf(next.Where)):
		next.Earlier = d.earlierAfter(now)
	}
	changed = pathChanged || gist(d.Where) != gist(next.Where)
	if changed {
		next.Time = moment.Later(d.Time, now)
	}
	return next, changed
}

func kindOf(w *events.Where) events.WhereKind {
	if w == nil {
		return ""
	}
	return w.Kind
}

// tracesSince returns the traces from a moment on, and leaves the given list as it is. If it drops all of them, it returns nil.
func tracesSince(all []events.Trace, since time.Time) []events.Trace {
	earlier := func(t events.Trace) bool { return t.Time.Before(since) }
	if !slices.ContainsFunc(all, earlier) {
		return all
	}
	return append([]events.Trace(nil), slices.DeleteFunc(slices.Clone(all), earlier)...)
}

// reconsidered returns the conclusion after a finding with the same symptom; nil if there is none.
func reconsidered(old *events.Where, found Finding, pathChanged bool) *events.Where {
	begins := func(text string) bool { return old != nil && strings.HasPrefix(old.Text, text) }
	if slices.ContainsFunc(found.Unjudged, begins) {
		return old
	}
	if found.Where != nil {
		return better(old, found)
	}
	// If votes are missing or the host is coming back, the finding says too little about the fault to speak against a conclusion.
	if old == nil || found.Partial || found.Recovering {
		return old
	}
	refuted := slices.Contains(found.Refuted, old.Kind)
	lostItsTrace := pathChanged && slices.Contains(traceBound, old.Kind)
	if refuted || lostItsTrace {
		return nil
	}
	return old
}

// traceBound are the kinds that may rest on a trace as it was. The traces to a host that is off end silent and "unreachable" in turns.
var traceBound = []events.WhereKind{events.WhereAddress, events.WherePath, events.WherePort}

// better returns the better of two conclusions from the same symptom.
func better(old *events.Where, found Finding) *events.Where {
	w := found.Where
	if old == nil || old.Kind != w.Kind {
		return w
	}
	shared := w.Shared
	if s := old.Shared; s != nil && (shared == nil || shared.Hosts <= s.Hosts) &&
		(s.Address == found.Address.String() || s.Router == found.Router.String()) {
		shared = s // Some hosts are back, but they did fail together.
	}
	lacksVotes := found.Partial && w.Kind != events.WherePath
	saysLess := strings.HasPrefix(sentence(old), sentence(w)+" ")
	restRefuted := len(found.Refuted) > 0 && !found.Recovering
	if lacksVotes || saysLess && !restRefuted {
		w = old
	}
	return WithShared(w, shared)
}

var timing = regexp.MustCompile(` in \d+ ms| for \d+ s\b`)

// gist returns what a conclusion says, without timings.
func gist(w *events.Where) string {
	if w == nil {
		return ""
	}
	return string(w.Kind) + " " + timing.ReplaceAllString(w.Text, "")
}

// samePath reports whether two traces say the same. The routers on the way don't count, because they often differ from packet to packet.
func samePath(a, b events.Trace) bool {
	return a.Node == b.Node && a.Address == b.Address && a.End == b.End && a.Echo == b.Echo && lastRouter(a.Hops) == lastRouter(b.Hops) &&
		(a.Usual == nil) == (b.Usual == nil)
}

// AddTrace returns a list of traces, sorted by node, with t in place of its node's older one, unless that one says more.
func AddTrace(all []events.Trace, t events.Trace, since time.Time) []events.Trace {
	i, ok := slices.BinarySearchFunc(all, t.Node, func(t events.Trace, node string) int { return cmp.Compare(t.Node, node) })
	switch {
	case !ok && len(all) < MaxTraces:
		return slices.Insert(slices.Clone(all), i, t)
	case !ok:
		return all
	}
	kept, other := all[i], t
	if t.Time.After(kept.Time) && (kept.Time.Before(since) || !saysMore(kept, t)) {
		kept, other = t, kept
	}
	if kept.Usual == nil && kept.Address == other.Address { // The node has restarted.
		kept.Usual = other.Usual
	}
	all = slices.Clone(all)
	all[i] = kept
	return all
}

// saysMore reports whether a node's trace of a failure is worth more than its next one. People want to see the break and not the recovery,
// and a router that the node has just passed is not to blame.
func saysMore(t, next events.Trace) bool {
	return !t.End.Reached() && (next.End.Reached() || t.Echo == next.Echo && overtakes(t, next))
}

package why

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Diagnosed returns the outage whose diagnosis belongs to the answer; an empty one if the check is down for too few nodes now. It reports
// false if the answer needs no diagnosis.
func (e *Evidence) Diagnosed() (outage string, needed bool) { return choose(e).diagnosed() }

func (m *incident) diagnosed() (outage string, needed bool) {
	if outage = m.outage(); outage != "" {
		return outage, m.Alert == nil
	}
	return "", m.now() && len(m.failing(m.Now)) > 0
}

// failing returns the nodes whose last vote until a time was DOWN, sorted. For a node without one, its first later vote counts.
func (e *Evidence) failing(until time.Time) (nodes []string) {
	last := map[string]events.NodeVote{}
	for _, v := range e.Results {
		if _, known := last[v.Node]; v.Vote != events.None && (!known || !v.Time.After(until)) {
			last[v.Node] = v
		}
	}
	for _, v := range sorted(last) {
		if v.Vote == events.Down {
			nodes = append(nodes, v.Node)
		}
	}
	return nodes
}

// where returns where the check breaks, and the nodes' paths. The stored diagnosis is newer than the outage's first event.
func (m *incident) where() (*events.Where, []events.Trace) {
	outage, needed := m.diagnosed()
	switch d := m.Diagnosis; {
	case !needed:
		return nil, nil
	case d != nil && d.Outage == outage && (outage != "" || StillFails(m.Results, d.Time, m.Now)):
		return m.asOfNow(d.Where), d.Traces
	case m.opened != nil:
		return m.asOfNow(m.opened.Where), nil
	}
	return nil, nil
}

// asOfNow marks the sentence of an open outage if the present results don't support it.
func (m *incident) asOfNow(w *events.Where) *events.Where {
	isOpen := m.opened != nil && m.closed == nil
	if !isOpen {
		return w
	}
	return cause.AsOfNow(w, m.resultsAt(m.Now), m.opened.Agree)
}

// StillFails reports whether a diagnosis of a time, without an outage, is about the present. results are the check's, oldest first.
func StillFails(results []events.NodeVote, diagnosed, now time.Time) bool {
	e := Evidence{Results: results, Now: now}
	return len(e.failing(now)) > 0 && e.unchangedSince(diagnosed) && !failsAnew(results, diagnosed)
}

// failsAnew reports whether a node has begun to fail in another phase or way after a time.
func failsAnew(results []events.NodeVote, t time.Time) bool {
	last := map[string]string{}
	for _, v := range results {
		symptom := cause.Symptom(v)
		if symptom == "" {
			continue
		}
		if was := last[v.Node]; was != "" && was != symptom && v.Time.After(t.Add(grace)) {
			return true
		}
		last[v.Node] = symptom
	}
	return false
}

// unchangedSince reports whether the nodes that fail now have failed since a time, and no others. Otherwise a diagnosis of that time is
// about another failure.
func (e *Evidence) unchangedSince(t time.Time) bool {
	t = t.Add(grace) // The results that led to it may have been stored after it.
	nodes := e.failing(t)
	return slices.Equal(nodes, e.failing(e.Now)) && !slices.ContainsFunc(e.Results, func(v events.NodeVote) bool {
		return v.Time.After(t) && v.Vote == events.Up && slices.Contains(nodes, v.Node)
	})
}

// AddressHint returns Addresses, unless Where says the same.
func (a Answer) AddressHint() string {
	if a.Where != nil && a.Where.Kind == events.WhereAddress {
		return ""
	}
	return a.Addresses
}

var traceEnds = map[events.TraceEnd]string{
	events.TraceConnected: "connected", events.TraceRefused: "refused by the host", events.TraceUnreachable: "unreachable",
	events.TraceProhibited: "forbidden by a filter", events.TraceSilent: "no answer",
}

// Path returns a trace as one line: "10.0.0.1 > * > 198.51.100.1 > no answer (to 192.0.2.7 port 443; no answer to ping)".
func Path(t events.Trace) string {
	var steps []string
	for _, h := range t.Hops {
		if h.Address.IsValid() {
			steps = append(steps, h.Address.String())
		} else {
			steps = append(steps, "*")
		}
	}
	to := t.Address.String()
	if t.Port != 0 {
		to += fmt.Sprintf(" port %d", t.Port)
	}
	to += map[events.Echo]string{events.EchoAnswered: "; ping is answered", events.EchoSilent: "; no answer to ping"}[t.Echo]
	return fmt.Sprintf("%s (to %s)", strings.Join(append(steps, cmp.Or(traceEnds[t.End], firstLine(string(t.End)))), " > "), to)
}

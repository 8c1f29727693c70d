package alerts

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/inbound"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// responderShownFor is how long it is a problem that an alert had a responder which no rule names. Alerts may come on weekends.
	responderShownFor = 3 * 24 * time.Hour
	maxResponders     = 10 // that are remembered for one sender
)

// count notes what a sender's rules have made of a request that was accepted.
func (d *Door) count(from *events.Inbound, t inbound.Tally) {
	if len(t.Matched)+len(t.Responders) == 0 {
		return
	}
	now := d.o.Now()
	d.mu.Lock()
	defer d.mu.Unlock()
	h := d.heard[from.Name]
	h.Routing = store.Routing{Rules: counted(h.Routing.Rules, from, t.Matched, now), Responders: unnamed(h.Routing.Responders, from, now)}
	for _, name := range t.Responders {
		if _, known := h.Routing.Responders[name]; known || len(h.Routing.Responders) < maxResponders {
			h.Routing.Responders[name] = now
		}
	}
	d.heard[from.Name] = h
	d.unsaved = true
}

// counted returns the counts with new matches, and without the rules that are gone.
func counted(before map[string]store.Matches, from *events.Inbound, matched map[string]int, now time.Time) map[string]store.Matches {
	after := map[string]store.Matches{}
	for i := range from.Rules {
		key := inbound.RuleKey(&from.Rules[i])
		m := before[key]
		if matched[key] > 0 {
			m = store.Matches{Count: m.Count + matched[key], Last: now}
		}
		if m.Count > 0 {
			after[key] = m
		}
	}
	return after
}

// unnamed returns the responders that came lately, and that still no rule names.
func unnamed(all map[string]time.Time, from *events.Inbound, now time.Time) map[string]time.Time {
	left := map[string]time.Time{}
	for name, last := range all {
		if now.Sub(last).Abs() < responderShownFor && !inbound.NamesResponder(from, name) {
			left[name] = last
		}
	}
	return left
}

// responderProblems returns a problem for each sender whose alerts name responders that no rule knows.
func (d *Door) responderProblems(k *keys) map[string]events.Problem {
	all, heard := map[string]events.Problem{}, d.reception().Senders
	for _, s := range k.byHash {
		names := slices.Sorted(maps.Keys(unnamed(heard[s.Name].Routing.Responders, &s.Inbound, d.o.Now())))
		if len(names) == 0 {
			continue
		}
		for i, name := range names {
			names[i] = fmt.Sprintf("%q", events.Excerpt(name))
		}
		all["responder "+s.Name] = senderProblem(problem.ResponderUnknown, s.Name, strings.Join(names, ", "),
			"has no rule for the responder "+strings.Join(names, ", ")+", so its alerts may have reached the wrong people",
			"add a rule such as: {labels: {responder: "+names[0]+"}, recipients: [rota/NAME]}")
	}
	return all
}

package beat

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Self is what a node remembers about itself across a restart.
type Self struct {
	Spans   []Span               `json:"spans,omitempty"`
	Nodes   map[string]time.Time `json:"nodes,omitempty"`
	Resumed []Resumed            `json:"resumed,omitempty"`
}

// Resumed is a check and one of its last pauses, in which its job owed no run. A pause that goes on has no end.
type Resumed struct {
	events.Check
	Span
}

// Self returns what the node must remember about itself: everything, or only the last span and the pauses that have just begun or ended.
func (b *Book) Self(whole bool) Self {
	spans := b.listening.Spans
	if !whole {
		spans = spans[max(0, len(spans)-2):] // The one before may have just been shortened.
	}
	s := Self{Spans: slices.Clone(spans), Nodes: maps.Clone(b.nodes)}
	isNews := func(at time.Time) bool {
		return whole || len(spans) > 0 && spans[len(spans)-1].To.Sub(at).Abs() < 10*TickEvery
	}
	for c, pauses := range b.resumed {
		for _, pause := range pauses {
			if isNews(pause.To) {
				s.Resumed = append(s.Resumed, Resumed{c, pause})
			}
		}
	}
	for c, since := range b.paused { // Somebody may resume the check while this node is stopped.
		if e := b.entries[c]; e != nil && isNews(e.edited) {
			s.Resumed = append(s.Resumed, Resumed{c, Span{From: moment.Sooner(e.edited, since)}})
		}
	}
	return s
}

// RecallSelf adds what Self has returned before a restart, in the same order.
func (b *Book) RecallSelf(s Self) {
	if len(s.Spans) > 0 {
		spans := slices.DeleteFunc(b.listening.Spans, func(old Span) bool { return !old.From.Before(s.Spans[0].From) })
		spans = append(spans, s.Spans...)
		b.listening.Spans = spans[max(0, len(spans)-keptSpans):]
	}
	maps.Copy(b.nodes, s.Nodes)
	for _, r := range s.Resumed {
		if r.To.IsZero() {
			b.paused[r.Check] = r.From
			continue
		}
		delete(b.paused, r.Check)
		b.addPause(r.Check, r.Span)
	}
}

package store

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"slices"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Beats is how nodes share beats. Telling and asking are plain messages, which need no majority. The stream is the history, and what a
// backup has.
type Beats struct{ bus *bus.Bus }

// NewBeats returns the beats on a bus.
func NewBeats(b *bus.Bus) Beats { return Beats{b} }

// added is the kind in the subject of a note that has no beat: it says when the check was added.
const added = "added"

// Put adds a note with one beat at most to the history.
func (s Beats) Put(ctx context.Context, n beat.Note) error {
	kind := added
	if len(n.Beats) > 0 {
		kind = string(n.Beats[0].Kind)
	}
	data, err := json.Marshal(n)
	if err == nil {
		err = s.bus.Store(ctx, events.BeatSubject(kind, n.Check), data)
	}
	if err != nil {
		return fmt.Errorf("store a beat of %s: %w", n.Check, err)
	}
	return nil
}

// History calls handle for the stored notes of a check; with the zero check, for all. A note may come twice.
func (s Beats) History(ctx context.Context, c events.Check, handle func(beat.Note)) error {
	pattern := events.AllBeats
	if c != (events.Check{}) {
		pattern = events.BeatSubject("*", c)
	}
	return s.bus.Read(ctx, events.StreamBeats, pattern, func(data []byte) {
		if n, err := decode[beat.Note](data); err == nil { // A newer version may have other kinds.
			handle(n)
		}
	})
}

// mostSingly is up to how many checks Reported reads the history of each, and not that of all.
const mostSingly = 20

// Reported returns which of some checks have a beat in the history. It may name others, too.
func (s Beats) Reported(ctx context.Context, checks []events.Check) (map[events.Check]bool, error) {
	if len(checks) > mostSingly {
		checks = []events.Check{{}}
	}
	reported := map[events.Check]bool{}
	for _, c := range checks {
		err := s.History(ctx, c, func(n beat.Note) { reported[n.Check] = reported[n.Check] || len(n.Beats) > 0 })
		if err != nil {
			return nil, fmt.Errorf("read which jobs have reported: %w", err)
		}
	}
	return reported, nil
}

// Tell sends the other nodes a note. Those that miss it get it when they ask.
func (s Beats) Tell(node string, n beat.Note) error {
	n.Text = ""
	data, err := json.Marshal(beat.Answer{Node: node, Note: n})
	if err != nil {
		return err
	}
	return s.bus.Send(events.SubjectBeatsTell, data)
}

// Exchange sends the other nodes what this one knows, and returns their answers. It waits until the awaited nodes have answered, or ctx
// ends.
func (s Beats) Exchange(ctx context.Context, own beat.Answer, awaited []string) []beat.Answer {
	own.Listening = beat.Listening{}
	if len(awaited) == 0 {
		_ = s.Tell(own.Node, own.Note) // Nobody seems to be there.
		return nil
	}
	data, _ := json.Marshal(own) // All of its fields can be encoded.
	return collectBeats(s.bus.Ask(ctx, events.SubjectBeatsTell, data), own.Check, awaited)
}

// Ask returns what the nodes know about a check. It waits until the awaited nodes have answered, or all that are up.
func (s Beats) Ask(ctx context.Context, c events.Check, awaited []string) []beat.Answer {
	data, _ := json.Marshal(c) // two strings
	return collectBeats(s.bus.AskAll(ctx, events.SubjectBeatsAsk, data), c, awaited)
}

func collectBeats(answers iter.Seq[[]byte], c events.Check, awaited []string) (all []beat.Answer) {
	missing := slices.Clone(awaited)
	for data := range answers {
		if a, err := decode[beat.Answer](data); err == nil && a.Check == c {
			all, missing = append(all, a), slices.DeleteFunc(missing, func(node string) bool { return node == a.Node })
		}
		if len(missing) == 0 && len(awaited) > 0 || len(all) == events.MaxVotes {
			break
		}
	}
	return all
}

// Serve passes the notes of other nodes to told, and answers their questions and those of people, until stop is called.
func (s Beats) Serve(node string, told func(beat.Note), answer func(events.Check) beat.Answer) (stop func(), err error) {
	respond := func(c events.Check, reply func([]byte) error) error {
		if reply == nil {
			return nil
		}
		data, err := json.Marshal(answer(c))
		if err != nil {
			return err
		}
		return reply(data)
	}
	tell, err := s.bus.Handle(events.SubjectBeatsTell, func(data []byte, reply func([]byte) error) error {
		a, err := decode[beat.Answer](data)
		if err != nil || a.Node == node {
			return err
		}
		told(a.Note)
		return respond(a.Check, reply)
	})
	if err != nil {
		return nil, err
	}
	ask, err := s.bus.Handle(events.SubjectBeatsAsk, func(data []byte, reply func([]byte) error) error {
		c, err := decode[events.Check](data)
		if err != nil {
			return err
		}
		return respond(c, reply)
	})
	if err != nil {
		tell.Stop()
		return nil, err
	}
	return func() { tell.Stop(); ask.Stop() }, nil
}

func decode[T any, P validated[T]](data []byte) (m T, err error) {
	if err = json.Unmarshal(data, &m); err == nil {
		err = P(&m).Validate()
	}
	return m, err
}

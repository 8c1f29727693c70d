package bus_test

import (
	"errors"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// An operator gets the first answer, also if it has several parts of several messages. Those who know nothing stay silent.
func TestAskStates(t *testing.T) {
	t.Parallel()
	member, operator := memberAndOperator(t)
	type sender = func(part *events.States, more bool) error
	answer := func(states func(r events.StatesRequest, send sender) error) {
		t.Helper()
		sub, err := member.AnswerStates(states)
		must(t, err)
		t.Cleanup(sub.Stop)
	}
	answer(func(events.StatesRequest, sender) error { return nil })
	if _, err := operator.AskStates(within(t), events.StatesRequest{}); !errors.Is(err, bus.ErrNoStates) {
		t.Errorf("nobody knows the states: %v", err)
	}
	want := &events.States{Node: "fra", Present: []events.Presence{{Node: "fra", Plugins: []string{}}}, Others: map[events.CheckState]int{events.StateOK: 2}}
	for i := range 20_000 {
		want.Listed = append(want.Listed, events.ListedChecks{Host: hostN(i), Tests: []string{strings.Repeat("x", 200)}, State: events.StateOK})
	}
	var answering atomic.Int32
	for _, node := range []string{"fra", "nyc"} {
		answer(func(r events.StatesRequest, send sender) error {
			answering.Add(1)
			defer answering.Add(-1)
			must(t, send(&events.States{Node: node, Present: want.Present, Others: map[events.CheckState]int{events.StateOK: 1}}, true))
			time.Sleep(1200 * time.Millisecond) // longer than a command waits for the first part
			if !r.List {
				return nil
			}
			return send(&events.States{Node: node, Listed: want.Listed, Others: map[events.CheckState]int{events.StateOK: 1}}, false)
		})
	}
	var got *events.States
	eventually(t, "an answer", func() (ok bool) { // On a busy machine, even its first part may take more than a second.
		if answering.Load() > 0 { // A question would wait behind the last one, and so would each further one.
			return false
		}
		var err error
		if got, err = operator.AskStates(within(t), events.StatesRequest{List: true}); !errors.Is(err, bus.ErrNoStates) {
			must(t, err)
		}
		return err == nil
	})
	// The other node would fail to send if the bus were closed first.
	eventually(t, "both nodes to end their answers", func() bool { return answering.Load() == 0 })
	want.Node = got.Node // either
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%d hosts from %s, want %d", len(got.Listed), got.Node, len(want.Listed))
	}
}

package bus_test

import (
	"errors"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
)

// A node that got no reply to its proposal proposes the event again. Both logs then recognise it; the same event of another node is a
// conflict.
func TestProposeAgainAfterALostReply(t *testing.T) {
	b := openReady(t, bus.Options{Node: "alone", Data: t.TempDir(), ClientListen: "127.0.0.1:0"})
	defer func() { must(t, b.Close(within(t))) }()
	outage, trouble := opened(check("www.example.com"), "n0"), nodeGone("fra")
	for name, propose := range map[string]func(by string) (uint64, error){
		"outages": func(by string) (uint64, error) {
			outage.By = by
			return b.Propose(within(t), outage, 0)
		},
		"troubles": func(by string) (uint64, error) {
			trouble.By = by
			return b.ProposeTrouble(within(t), trouble, 0)
		},
	} {
		first, err := propose("n0")
		must(t, err)
		if again, err := propose("n0"); err != nil || again != first {
			t.Errorf("%s: proposed again: %d, %v; want %d as before", name, again, err, first)
		}
		if _, err := propose("n1"); !errors.Is(err, bus.ErrConflict) {
			t.Errorf("%s: the same event of another node: %v, want ErrConflict", name, err)
		}
	}
}

// A node that restarts may not know that it has committed an event, and decide it again in another round. The log has the first decision,
// so the node must not take the second one for committed.
func TestAnotherDecisionOfTheSameEventConflicts(t *testing.T) {
	b := openReady(t, bus.Options{Node: "alone", Data: t.TempDir(), ClientListen: "127.0.0.1:0"})
	defer func() { must(t, b.Close(within(t))) }()
	outage := opened(check("www.example.com"), "n0")
	seq, err := b.Propose(within(t), outage, 0)
	must(t, err)
	end := closed(outage)
	_, err = b.Propose(within(t), end, seq)
	must(t, err)
	end.Time = end.Time.Add(time.Minute)
	if _, err := b.Propose(within(t), end, seq); !errors.Is(err, bus.ErrConflict) {
		t.Errorf("the same event with another time: %v, want ErrConflict", err)
	}
}

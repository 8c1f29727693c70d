package bus_test

import (
	"context"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// An operator may not create a consumer on the log, but can read as much as a member, even for more checks than one direct read
// covers.
func TestOperatorReadsLongHistory(t *testing.T) {
	t.Parallel()
	member, operator := memberAndOperator(t)
	for i := range 1100 {
		_, err := member.Propose(within(t), opened(check(hostN(i)), "a"), 0)
		must(t, err)
	}
	propose(t, member, closed(opened(check(hostN(7)), "a")), 8)
	want, err := member.LastOutages(within(t))
	must(t, err)
	got, err := operator.LastOutages(within(t))
	must(t, err)
	if len(got) != 1100 || len(want) != 1100 {
		t.Errorf("an operator reads %d checks, a member %d", len(got), len(want))
	}
	for c, w := range want {
		if g := got[c]; g.Seq != w.Seq || !g.Stored.Equal(w.Stored) || !reflect.DeepEqual(g.Outage, w.Outage) {
			t.Errorf("%s: an operator reads %+v, a member %+v", c, g, w)
		}
	}
}

// An operator reads the last results as a member does, even for more checks than one direct read covers.
func TestOperatorReadsLastResults(t *testing.T) {
	t.Parallel()
	member, operator := memberAndOperator(t)
	for _, n := range []int{3, 1100} {
		for i := range n {
			for range 2 {
				r := result("a", check(hostN(i)), "r")
				must(t, member.Publish(&r))
			}
		}
		eventually(t, "all results are stored, and both read the same in the same order", func() bool {
			want, err := member.LastResults(within(t))
			must(t, err)
			got, err := operator.LastResults(within(t))
			must(t, err)
			same := func(a, b bus.Arrived) bool { return reflect.DeepEqual(a.Result, b.Result) && a.Time.Equal(b.Time) }
			if len(want) != n || !slices.EqualFunc(got, want, same) {
				return false
			}
			for i, r := range got { // as they came
				if r.Check != check(hostN(i)) {
					return false
				}
			}
			return true
		})
	}
}

// memberAndOperator opens a standalone member with a key, and connects an operator to it.
func memberAndOperator(t *testing.T) (member, operator *bus.Bus) {
	t.Helper()
	testrun.Long(t, "starts a bus")
	ring := bustest.NewRing(t)
	member = aloneWithKey(t, ring)
	operator, err := bus.Open(within(t), bus.Options{URL: member.ClientURL(), Node: "ann", Key: fixed(ring), Kind: events.CredentialOperator})
	must(t, err)
	t.Cleanup(func() { _ = operator.Close(context.Background()) })
	// Open also returns if its first attempt has timed out.
	testkit.Eventually(t, "the operator is connected", operator.JetStream().Conn().IsConnected)
	return member, operator
}

// With a credentials file, orders are in the name from that file, not in that of the machine.
func TestOrdersWithAFile(t *testing.T) {
	t.Parallel()
	ring := bustest.NewRing(t)
	member := aloneWithKey(t, ring)
	text, _, err := ring.Mint(events.CredentialOperator, "ann", time.Now(), time.Time{})
	must(t, err)
	file := filepath.Join(t.TempDir(), "ann.creds")
	must(t, os.WriteFile(file, text, 0o600))
	operator, err := bus.Open(within(t), bus.Options{URL: member.ClientURL(), Node: "laptop", Creds: file})
	must(t, err)
	t.Cleanup(func() { _ = operator.Close(context.Background()) })
	done, err := operator.Do(within(t), events.Order{By: "bob", Kind: events.OrderSilence, Pattern: "*", For: events.Millis(time.Hour)}, nil)
	must(t, err)
	if done.Silence == nil || done.Silence.By != "ann" {
		t.Errorf("silenced by %+v", done.Silence)
	}
}

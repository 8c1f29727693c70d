package arbiter

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestWhichCallsCanBeAcknowledged(t *testing.T) {
	ring, err := key.Parse("cluster.key", []byte(key.New()))
	if err != nil {
		t.Fatal(err)
	}
	c := events.Catalog{Recipients: []events.Recipient{{Address: "call/keyless", Holder: "a"}}}
	for address, answers := range map[string]string{"call/ann": "", "call/bob": "sms", "call/eve": "no", "twilio/ann": ""} {
		sealed, err := ring.Seal(events.ChannelSettings{Values: map[string]string{"answers": answers}}.Reveal(), address)
		if err != nil {
			t.Fatal(err)
		}
		c.Recipients = append(c.Recipients, events.Recipient{Address: address, Sealed: sealed})
	}
	got := acknowledgeableCalls(c, func() *key.Ring { return ring })
	slices.Sort(got)
	if !slices.Equal(got, []string{"call/ann", "call/bob"}) {
		t.Errorf("got %v", got)
	}
	if got := acknowledgeableCalls(c, func() *key.Ring { return nil }); len(got) > 0 {
		t.Errorf("without a key: %v", got)
	}
}

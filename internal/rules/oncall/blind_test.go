package oncall

import (
	"fmt"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestCustomersNeverGetBlind(t *testing.T) {
	t.Parallel()
	shop := events.Check{Host: "shop", Test: "https"}
	c := events.Catalog{
		Checks:     map[events.Check]events.Definition{shop: {Check: shop, Recipients: []string{"ann@x.example", "customers@x.example"}}},
		Recipients: []events.Recipient{{Address: "customers@x.example", Hosts: []string{"off"}}},
		Pages:      []events.StatusPage{{Name: "shop", Recipients: []string{"customers@x.example"}}},
	}
	if got := AsConfigured(OfTrouble(c, []events.BlindCheck{{Check: shop}})); fmt.Sprint(got) != "[ann@x.example]" {
		t.Errorf("BLIND goes to %v", got)
	}
}

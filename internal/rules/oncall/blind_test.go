package oncall

import (
	"fmt"
	"slices"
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

func TestWhichBlindChecksSomebodyReadsOf(t *testing.T) {
	t.Parallel()
	shop, db := events.Check{Host: "shop", Test: "https"}, events.Check{Host: "db", Test: "tcp"}
	checks := map[events.Check]events.Definition{
		shop: {Check: shop, Recipients: []string{"ann@x.example"}},
		db:   {Check: db, Recipients: []string{"bob@x.example"}},
	}
	trouble := &events.Trouble{Checks: []events.BlindCheck{{Check: db}, {Check: shop}}, Total: 2}
	for rule, c := range map[string]struct {
		reader    string
		operators []events.Recipient
		want      []events.BlindCheck
	}{
		"without operators, she reads of her own": {"ann@x.example", nil, trouble.Checks[1:]},
		"a stand-in reads of all":                 {"cy@x.example", nil, trouble.Checks},
		"an operator reads of all":                {"ann@x.example", []events.Recipient{{Address: "ann@x.example", Operator: true}}, trouble.Checks},
	} {
		got := TroubleFor(events.Catalog{Checks: checks, Recipients: c.operators}, trouble, c.reader)
		if !slices.Equal(got.Checks, c.want) || got.Total != len(c.want) {
			t.Errorf("%s: %+v", rule, got)
		}
	}
	if got := TroubleFor(events.Catalog{Checks: checks}, nil, "ann@x.example"); got != nil {
		t.Errorf("without a trouble: %+v", got)
	}
}

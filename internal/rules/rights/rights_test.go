package rights

import (
	"errors"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// ann is an operator who may change only the host gw.
func ann(c *events.Catalog) Grant {
	return Grant{Name: "ann", Role: events.Operator, Hosts: []string{"gw"}, Catalog: c}
}

// A refusal names the host that is beyond the limit. A change that concerns no single host has none to name.
func TestWhatARefusalSaysAboutTheLimit(t *testing.T) {
	t.Parallel()
	for pattern, want := range map[string]string{
		"db":       `ann may change only gw, and "db" is not within that.`,
		Everything: "ann may change only gw.",
	} {
		if err := ann(nil).May(events.Operator, pattern); err == nil || err.Error() != want {
			t.Errorf("%s: got %v, want %s", pattern, err, want)
		}
	}
}

func TestWhichSilencesAPersonWithALimitMayLift(t *testing.T) {
	t.Parallel()
	unknown := errors.New("no such silence")
	for rule, c := range map[string]struct {
		pattern string
		err     error
		want    string
	}{
		"one of her host":              {"gw/http", nil, ""},
		"none of another host":         {"db", nil, `ann may change only gw, and "db" is not within that.`},
		"an unknown one is that error": {"", unknown, unknown.Error()},
	} {
		find := func(string) (events.Silence, error) { return events.Silence{Pattern: c.pattern}, c.err }
		var got string
		if err := ann(nil).MayOrder(events.Order{Kind: events.OrderLift, Silence: "1"}, find); err != nil {
			got = err.Error()
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", rule, got, c.want)
		}
	}
}

// The host db isn't hers, and is behind gw. So she may silence no check that stands for gw.
func TestWhichChecksStandForAParent(t *testing.T) {
	t.Parallel()
	for rule, c := range map[string]struct {
		parent, tests string
		refused       bool
	}{
		"without a ping, any does":    {"gw", "http ssh", true},
		"with a ping, no other does":  {"gw", "http ping", false},
		"the one that is named does":  {"gw/http", "http ping", true},
		"beside a named one, no more": {"gw/ssh", "http ssh", false},
	} {
		catalog := events.Catalog{Checks: map[events.Check]events.Definition{}, Hosts: map[string]events.HostFile{"db": {Parents: []string{c.parent}}}}
		for test := range strings.FieldsSeq(c.tests) {
			catalog.Checks[events.Check{Host: "gw", Test: test}] = events.Definition{Host: "gw", Test: test}
		}
		if err := ann(&catalog).MaySilence("gw/http", ""); (err != nil) != c.refused {
			t.Errorf("%s: silencing gw/http: %v", rule, err)
		}
	}
}

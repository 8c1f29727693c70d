package cause_test

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestCrowds(t *testing.T) {
	var c cause.Crowds
	place := func(name, test string, s float64, f cause.Finding, want string) {
		t.Helper()
		w := cause.WithShared(&events.Where{}, c.Place(events.Check{Host: name, Test: test}, at(s), f))
		if w.Text != want {
			t.Errorf("%s of %s: got %q, want %q", test, name, w.Text, want)
		}
	}
	here := cause.Finding{Address: host}
	place("a", "http", 50, here, "")
	place("a", "ssh", 51, here, "") // Two checks are one host.
	place("b", "http", 70, here, " 2 hosts failed in the same minute. Both have the address 192.0.2.7.")
	if grown := c.Grown(); len(grown) != 3 || c.Grown() != nil {
		t.Errorf("grown: %v", grown)
	}
	place("late", "http", 111, here, "")
	place("early", "http", 9, here, "")
	place("c", "http", 60, cause.Finding{Address: second, Router: last}, "")
	place("d", "http", 60, cause.Finding{Address: v6, Router: last}, " 2 hosts failed in the same minute. Both are behind 192.0.2.1.")
	place("b", "http", 70, cause.Finding{Address: host, Router: last}, " 3 hosts failed in the same minute. All are behind 192.0.2.1.")
	place("b", "http", 70, cause.Finding{Address: host, Router: middle}, " 2 hosts failed in the same minute. Both have the address 192.0.2.7.")
	c.End(events.Check{Host: "c", Test: "http"})
	place("d", "http", 60, cause.Finding{Address: v6, Router: last}, " 2 hosts failed in the same minute. Both are behind 192.0.2.1.")
	for _, name := range []string{"a", "b", "d", "early", "late"} {
		c.End(events.Check{Host: name, Test: "http"})
		c.End(events.Check{Host: name, Test: "ssh"})
	}
	if !reflect.DeepEqual(c, cause.Crowds{}) {
		t.Errorf("left: %+v", c)
	}
}

func https(host string) events.Check { return events.Check{Host: host, Test: "https"} }

func TestHostsFailTogetherWithinAMinute(t *testing.T) {
	here := cause.Finding{Address: host}
	for second, together := range map[float64]bool{-31: false, -30: true, 30: true, 90: true, 91: false} {
		var c cause.Crowds
		c.Place(https("a"), at(30), here)
		if s := c.Place(https("b"), at(second), here); (s != nil) != together {
			t.Errorf("at second 30 and at second %v: %+v", second, s)
		}
	}
}

func TestAsManyHostsShareRatherAnAddressThanARouter(t *testing.T) {
	var c cause.Crowds
	found := cause.Finding{Address: host, Router: last}
	c.Place(https("a"), at(0), found)
	if s := c.Place(https("b"), at(0), found); *s != (events.Shared{Hosts: 2, Address: host.String()}) {
		t.Errorf("they share %+v", s)
	}
}

func TestOnlyOpenOutagesLearnThatAnotherHostHasJoined(t *testing.T) {
	var c cause.Crowds
	here := cause.Finding{Address: host}
	grown := func(rule string, want ...string) {
		t.Helper()
		var got []string
		for _, check := range c.Grown() {
			got = append(got, check.Host)
		}
		slices.Sort(got)
		if !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q", rule, got, want)
		}
	}
	c.Place(https("a"), at(0), here)
	grown("one host is no crowd")
	c.Place(https("b"), at(0), here)
	grown("two are", "a", "b")
	ssh := events.Check{Host: "b", Test: "ssh"}
	c.Place(ssh, at(0), here)
	grown("a second check is no further host")
	c.End(ssh)
	c.Place(https("a"), at(0), cause.Finding{Address: second})
	c.Place(https("c"), at(0), here)
	grown("one has ended, and one has another address", "b", "c")
}

func TestAHostWithANewAddressJoinsThatCrowd(t *testing.T) {
	var c cause.Crowds
	c.Place(https("a"), at(0), cause.Finding{Address: host})
	c.Place(https("b"), at(0), cause.Finding{Address: second})
	if s := c.Place(https("a"), at(0), cause.Finding{Address: second}); s == nil || s.Address != second.String() {
		t.Errorf("it shares %+v", s)
	}
}

func TestACrowdEndsWithItsLastOutage(t *testing.T) {
	var c cause.Crowds
	here := cause.Finding{Address: host}
	c.Place(https("elsewhere"), at(0), cause.Finding{Address: second})
	c.Place(https("a"), at(0), here)
	c.Place(https("b"), at(0), here)
	c.End(https("a"))
	if s := c.Place(https("c"), at(0), here); s == nil || s.Hosts != 3 {
		t.Errorf("while b is down, c shares %+v", s)
	}
	c.End(https("b"))
	c.End(https("c"))
	if s := c.Place(https("d"), at(0), here); s != nil {
		t.Errorf("after all are back, d shares %+v", s)
	}
}

func BenchmarkStorm(b *testing.B) {
	s := story{votes: timeouts(), traces: traced(fades, gateway, middle).known().by("fra", "nyc")}
	for b.Loop() {
		var c cause.Crowds
		for i := range 10_000 {
			c.Place(events.Check{Host: fmt.Sprint(i), Test: "https"}, zero, s.locate())
		}
	}
}

package cause_test

import (
	"fmt"
	"reflect"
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

func BenchmarkStorm(b *testing.B) {
	s := story{votes: timeouts(), traces: traced(fades, gateway, middle).known().by("fra", "nyc")}
	for b.Loop() {
		var c cause.Crowds
		for i := range 10_000 {
			c.Place(events.Check{Host: fmt.Sprint(i), Test: "https"}, zero, s.locate())
		}
	}
}

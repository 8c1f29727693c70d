package plan

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestExtent(t *testing.T) {
	t.Parallel()
	checks := []events.Definition{definition("quick", "http", time.Second), definition("outside", "http", time.Minute)}
	for _, host := range []string{"a", "b", "c", "D", "db"} {
		checks = append(checks, definition(host, "http", time.Minute), definition(host, "ssh", time.Minute), definition(host, "ping", time.Second))
	}
	groups := events.Groups{
		"api": {"a": true, "b": true, "c": true, "d": true, "quick": true},
		"old": {"b": true, "c": true, "d": true, "db": true},
	}
	p := planOf(checks, []string{"oslo"})
	type outage struct {
		second           int
		host, test, runs string
	}
	for name, outages := range map[string][]outage{
		"the second host":           {{0, "a", "http", ""}, {60, "b", "http", "D/http c/http"}},
		"the same host again":       {{0, "a", "http", ""}, {1, "a", "http", ""}},
		"another test":              {{0, "a", "http", ""}, {1, "b", "ssh", ""}},
		"over an interval later":    {{0, "a", "http", ""}, {61, "b", "http", ""}},
		"hosts of different groups": {{0, "a", "http", ""}, {1, "db", "http", ""}, {2, "outside", "http", ""}},
		"alerts":                    {{0, "a", "load-alert", ""}, {1, "b", "load-alert", ""}},
		"two groups share a run":    {{0, "b", "http", ""}, {1, "c", "http", "D/http db/http a/http"}},
		"a quick test fails first":  {{0, "a", "ping", ""}, {0, "b", "ping", ""}, {1, "a", "http", ""}, {2, "b", "http", "D/http c/http"}},
		"once a minute": {
			{0, "a", "http", ""}, {1, "b", "http", "D/http c/http"}, {2, "a", "ssh", ""}, {60, "b", "ssh", ""}, {61, "a", "ssh", "D/ssh c/ssh"},
		},
	} {
		var e Extent
		for _, o := range outages {
			now := epoch.Add(time.Duration(o.second) * time.Second)
			jobs := e.Jobs(p, groups, event("D", o.test, events.Closed), now) // One host's ends count for nothing.
			var runs []string
			for _, j := range append(jobs, e.Jobs(p, groups, event(o.host, o.test, events.Opened), now)...) {
				runs = append(runs, j.Check.String())
				if !j.Hurried {
					t.Errorf("%s: %s would take five seconds to fail", name, j.Check)
				}
			}
			if got := strings.Join(runs, " "); got != o.runs {
				t.Errorf("%s: after %d s %q runs, want %q", name, o.second, got, o.runs)
			}
		}
	}
}

func TestSecondRecoveryRunsWhatIsStillDown(t *testing.T) {
	t.Parallel()
	var checks []events.Definition
	groups := events.Groups{"api": {}}
	for _, host := range []string{"a", "b", "c", "healthy"} {
		checks = append(checks, definition(host, "http", time.Minute))
		groups["api"][host] = true
	}
	p := planOf(checks, []string{"oslo"})
	var e Extent
	for _, host := range []string{"a", "b", "c"} {
		e.Jobs(p, groups, event(host, "http", events.Opened), epoch)
	}
	first := e.Jobs(p, groups, event("a", "http", events.Closed), epoch.Add(time.Second))
	second := e.Jobs(p, groups, event("b", "http", events.Closed), epoch.Add(2*time.Second))
	if len(first) > 0 || len(second) != 1 || second[0].Host != "c" {
		t.Errorf("the first recovery runs %v, and the second %v", first, second)
	}
}

// If 5,000 hosts fail, few checks run outside their interval, however the hosts are grouped.
func TestExtentOfMany(t *testing.T) {
	t.Parallel()
	for size, want := range map[int]int{5000: 50, 100: 500, 3: 10, 2: 0} {
		var checks []events.Definition
		groups := events.Groups{}
		for i := range 5000 {
			checks = append(checks, definition(fmt.Sprint("h", i), "http", time.Minute))
			group := fmt.Sprint("g", i/size)
			if groups[group] == nil {
				groups[group] = map[string]bool{}
			}
			groups[group][checks[i].Host] = true
		}
		p := planOf(checks, []string{"oslo", "paris"})
		var e Extent
		jobs := 0
		for i := range checks {
			jobs += len(e.Jobs(p, groups, event(checks[i].Host, "http", events.Opened), epoch.Add(time.Duration(i)*10*time.Millisecond)))
		}
		if jobs != 2*want {
			t.Errorf("groups of %d: %d extra jobs, want %d on each of two nodes", size, jobs, want)
		}
	}
}

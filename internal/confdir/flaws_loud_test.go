package confdir

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAPersonWithoutAQuietStep(t *testing.T) {
	t.Parallel()
	for second, want := range map[string]bool{"call/home": true, "pagerduty/ann": true, "ann@example.com": false} {
		ann := events.Person{Name: "ann", Steps: []events.PersonStep{{To: "call/ann", Line: 2}, {To: second, Line: 3}}}
		all := FlawsOnCall(events.Catalog{Logins: events.Logins{People: []events.Person{ann}}}, time.Now())
		if slices.ContainsFunc(all, func(p Problem) bool { return p.Line == 2 && strings.Contains(p.Message, "no step is quiet") }) != want {
			t.Errorf("with %s: %v", second, all)
		}
	}
}

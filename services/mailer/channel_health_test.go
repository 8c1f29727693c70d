package mailer

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Recipients that lack the same program share a line.
func TestChannelProblemsAreGroupedByCause(t *testing.T) {
	t.Parallel()
	m, _ := idle(t, nil, "127.0.0.1:1")
	var recipients []events.Recipient
	for _, address := range []string{"pager/ann", "pager/bob", "horn/ann", "person/ann", "person/bob"} {
		recipients = append(recipients, events.Recipient{Address: address})
	}
	catalog := catalogOf(recipients...)
	m.catalog.Store(&catalog)
	all := m.channels.problems(time.Now())
	group := func(recipient string) problem.Group {
		p := all["notify "+recipient]
		if p.Subject != recipient {
			t.Errorf("%s: %+v", recipient, p)
		}
		return problem.GroupOf(p)
	}
	if group("pager/ann") != group("pager/bob") || group("pager/ann") == group("horn/ann") {
		t.Errorf("want one line for each program: %+v", all)
	}
	if group("person/ann") == group("person/bob") {
		t.Errorf("each person has her own file to correct: %+v", all)
	}
}

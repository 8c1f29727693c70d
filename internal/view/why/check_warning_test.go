package why_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestWhoTakesTheWarningOfACheck(t *testing.T) {
	t.Parallel()
	e := calm()
	for i := range e.Results {
		e.Results[i].Status = events.Warning
	}
	e.Catalog = events.Catalog{
		Checks:     map[events.Check]events.Definition{e.Check: {Recipients: []string{"web@example.com"}}},
		Recipients: []events.Recipient{{Address: "ops@example.com", Operator: true}},
	}
	got := explain(e).Gates[slices.Index(why.Names, why.Seen)].Why
	if !strings.Contains(got, "its warnings go to ops@example.com in the digest") || !strings.HasSuffix(got, "so they go to the operators") {
		t.Error(got)
	}
}

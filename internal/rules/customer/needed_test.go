package customer

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A page with a record needs only the last days of the logs. A new page needs all, and finishes no day with what was read for the old one.
func TestARecordSparesThePast(t *testing.T) {
	w := newWorld(t)
	w.sum(card, start.Truncate(day).Add(-30*day))
	w.Summed = at(0)
	w.page(0)
	today := start.Truncate(day)
	if from := w.SummariesFrom(); !from.Equal(today) {
		t.Errorf("summaries are needed from %v", from)
	}
	if from := w.OutagesFrom(); from.Before(today.Add(-5*day)) || from.After(today.Add(-wrongClock-day)) {
		t.Errorf("outages are needed from %v", from)
	}

	all := w.Summaries
	w.Summaries, w.Unsummed = map[events.Check][]events.Summary{www1: nil, www2: nil, card: nil}, today
	second := w.Catalog.Pages[0]
	second.Name = "second"
	w.Catalog.Pages = append(w.Catalog.Pages, second)
	w.page(1)
	if w.SummariesFrom().After(today.Add(-(Days-1)*day)) || w.Records["second"] == nil {
		t.Fatalf("the new page needs summaries only from %v", w.SummariesFrom())
	}
	w.Summaries, w.Unsummed = all, w.SummariesFrom()
	w.page(2)
	w.Summaries = nil
	for _, p := range w.Pages() {
		if p.Components[1].Available == nil {
			t.Errorf("%s has lost its past", p.Name)
		}
	}
}

func TestMatchingNeedsNoSearch(t *testing.T) {
	t.Parallel()
	cat := events.Catalog{Groups: events.Groups{"web": {"www1": true, "www2": true, "gone": true}}, Checks: map[events.Check]events.Definition{
		www1: {}, {Host: "WWW2", Test: "https"}: {}, {Host: "www1", Test: "ssh"}: {}, card: {},
	}}
	var f Facts
	f.SetCatalog(cat)
	for _, pattern := range []string{"www1", "WWW1/ssh", "www2/h*", "@web", "@web/https", "@none", "w*", "www[12]", `www\1`, "gone"} {
		if got, want := f.matching(pattern), cat.Matching(pattern); !slices.Equal(got, want) {
			t.Errorf("%s matches %v, want %v", pattern, got, want)
		}
	}
}

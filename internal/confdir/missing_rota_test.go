package confdir

import (
	"strings"
	"testing"
	"testing/fstest"
)

// A misspelt rota is reported with its own line, although the right name above contains it. The merged configuration knows the rule's line.
func TestMisspeltRotaInARule(t *testing.T) {
	t.Parallel()
	dir := fstest.MapFS{
		"oncall.d/web":    {Data: []byte("weekly from 2026-01-05 09:00 UTC  ann@example.com\n")},
		"alert.d/a@b.org": {},
		"inbound.d/am": {Data: []byte(`rules: # rota/we is next
  - labels: {team: web}
    recipients: [rota/web]
  - labels: {team: shop}
    recipients: [rota/we]
`)},
	}
	s, problems := Read(dir, Defaults{})
	if len(problems) > 0 {
		t.Fatal(problems.Err())
	}
	const want = ": recipients: there is no oncall.d/we; "
	for place, got := range map[string]Problems{"inbound.d/am:5": MissingRecipients(dir, s), "inbound.d/am:4": Flaws(s.Catalog("fra"), nil, 0)} {
		if len(got) != 1 || !strings.HasPrefix(got[0].String(), place+want) {
			t.Errorf("want %s, got %v", place, got)
		}
	}
}

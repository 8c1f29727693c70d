package docs

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The example of three teams has no flaw, and each alert in its table goes where the table says.
func TestTeams(t *testing.T) {
	t.Parallel()
	text := files(t, `^docs/guides/teams\.md$`)["docs/guides/teams.md"]
	dir := folder(text, "config")
	s, problems := confdir.Read(dir, confdir.Defaults{})
	catalog := s.Catalog("fra")
	problems = append(append(problems, confdir.MissingRecipients(dir, s)...), confdir.Flaws(catalog, nil, 0)...)
	if len(problems) > 0 {
		t.Fatal(problems.Err())
	}
	rows := regexp.MustCompile("(?m)^\\| `(.*)` \\| (\\S+) \\| (\\S+) \\| ?(\\S*) \\|$").FindAllStringSubmatch(text, -1)
	if len(rows) != 5 {
		t.Fatalf("%d rows", len(rows))
	}
	for _, row := range rows {
		labels, err := view.ParseLabels(row[1])
		if err != nil {
			t.Fatal(err)
		}
		got := view.WhomAlert(catalog, nil, catalog.Inbound["prometheus"], labels, time.Date(2026, 11, 14, 2, 0, 0, 0, time.UTC))
		to := got.Warned
		for _, step := range got.Steps {
			to = append(to, step.Recipient)
		}
		if got.Host != row[2] || got.As != events.Treatment(row[3]) || strings.Join(to, " ") != row[4] {
			t.Errorf("%s: on %s as %s to %s", row[1], got.Host, got.As, to)
		}
		if isShown := strings.Contains(text, "prometheus "+row[1]+"\n"); isShown && !strings.Contains(text, "  "+got.Rules[0]+"\n") {
			t.Errorf("%s: the page lacks %q", row[1], got.Rules[0])
		}
	}
}

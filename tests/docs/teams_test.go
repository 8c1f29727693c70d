package docs

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/view"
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
	if len(rows) != 6 {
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

// The reference has the keys of a rule that confdir accepts.
func TestKeysOfARule(t *testing.T) {
	t.Parallel()
	_, problems := confdir.Read(fstest.MapFS{"inbound.d/a": {Data: []byte("rules: [{unknown: x}]")}}, confdir.Defaults{})
	want := strings.Split(strings.TrimPrefix(problems[0].Remedy, "keys are "), ", ")
	slices.Sort(want)
	if got := slices.Sorted(maps.Keys(rows(read(t), "\n| key of a rule", "\n\n"))); !slices.Equal(got, want) {
		t.Errorf("the page has %v, the code %v", got, want)
	}
}

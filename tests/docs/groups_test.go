package docs

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The examples of groups are valid, and mean what the page says.
func TestGroups(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../../docs/guides/groups.md")
	if err != nil {
		t.Fatal(err)
	}
	s, problems := confdir.Read(folder(string(text), "config"), confdir.Defaults{})
	if len(problems) > 0 {
		t.Fatal(problems.Err())
	}
	var got []string
	for _, d := range s.Checks {
		got = append(got, d.Check.String()+" "+strings.Join(d.Args, ""))
	}
	want := []string{"2001:db8::17/https ", "db1.example.com/load -Hdb1.example.com-ccheck_load", "db1.example.com/ping ", "db2.example.com/load -Hdb2.example.com-ccheck_load", "db2.example.com/ping ", "www1.example.com/https ", "www2.example.com/https -p8443"}
	if !slices.Equal(got, want) {
		t.Errorf("checks %q, want %q", got, want)
	}
	catalog := s.Catalog("fra")
	for host, want := range map[string]int{"www1.example.com": 1, "db1.example.com": 0} {
		if got := catalog.RecipientsOf(events.Check{Host: host, Test: "https"}); len(got) != want {
			t.Errorf("%s: notified are %q", host, got)
		}
	}
}

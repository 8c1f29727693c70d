package source

import (
	"fmt"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func orphansOf(c events.Catalog) string {
	var lines []string
	for _, p := range append(OrphanedChecks(c), OrphanedSenders(c)...) {
		lines = append(lines, p.File+": "+p.Message)
	}
	return strings.Join(lines, "\n")
}

func catalogOf(t *testing.T, files map[string]string) events.Catalog {
	t.Helper()
	return events.Merge([]events.Contribution{compiled(t, "tokyo", folderOf(files, monday))})
}

func TestOrphans(t *testing.T) {
	t.Parallel()
	const ops, operator = "alert.d/ops@example.com", "hosts: gw\noperator: true"
	for rule, c := range map[string]struct {
		files map[string]string
		want  string
	}{
		"a check that no file matches goes to the operators": {
			map[string]string{ops: operator, "hosts.d/gw/ping": "", "hosts.d/www/ping": "", "hosts.d/www/ssh": ""},
			"hosts.d/www/ping: has no recipients, so its outages go to the operators (likewise hosts.d/www/ssh)",
		},
		"without operators it reaches nobody": {
			map[string]string{"hosts.d/gw/ping": "recipients: ann@example.com", "hosts.d/www/ping": ""},
			"hosts.d/www/ping: has no recipients, so its outages reach nobody, because there are no operators either",
		},
		"a group's file is named once, with its hosts that lack recipients": {
			map[string]string{ops: operator, "groups.d/all/hosts": "a\nb\nc\ngw", "groups.d/all/ping": ""},
			"groups.d/all/ping: has no recipients on a and 2 other hosts, so its outages go to the operators",
		},
		"a sender's alerts may be about any host": {
			map[string]string{ops: operator, "inbound.d/a": "", "inbound.d/b": "", "inbound.d/c": "recipients: ann@example.com"},
			"inbound.d/a: has no recipients, so its alerts go to the operators unless a file in alert.d matches them (likewise inbound.d/b)",
		},
		"a file for everything leaves nothing over": {map[string]string{ops: "", "inbound.d/a": "", "hosts.d/www/ping": ""}, ""},
		"none is meant": {map[string]string{ops: operator, "inbound.d/a": "recipients: none", "hosts.d/www/ping": "recipients: none"}, ""},
		"a cluster that notifies nobody is left alone": {map[string]string{"inbound.d/a": "", "hosts.d/www/ping": ""}, ""},
	} {
		if got := orphansOf(catalogOf(t, c.files)); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", rule, got, c.want)
		}
	}
}

func TestThousandsOfOrphansFitInOneNote(t *testing.T) {
	t.Parallel()
	c := catalogOf(t, map[string]string{"alert.d/ops@example.com": "hosts: gw\noperator: true"})
	for i := range 5000 {
		check := events.Check{Host: fmt.Sprintf("h%04d", i), Test: "ping"}
		d := events.Definition{Check: check}
		if i < 2 {
			d.From = events.StoreName
		}
		c.Checks[check] = d
	}
	got := OrphanedChecks(c).Err().Error()
	for _, want := range []string{"h0000/ping (page or API): ", "h0001/ping (page or API), " + confdir.HostsDir + "/h0002/ping", "and 4990 more", "recipients: none"} {
		if !strings.Contains(got, want) || len(got) > 600 {
			t.Errorf("want %q in a short note, got %s", want, got)
		}
	}
}

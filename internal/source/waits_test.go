package source

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
)

func notesOnWaits(t *testing.T, base, more map[string]string) string {
	t.Helper()
	files := maps.Clone(base)
	maps.Copy(files, more)
	dir := fstest.MapFS{}
	for name, text := range files {
		dir[name] = &fstest.MapFile{Data: []byte(text), Mode: 0o644, ModTime: time.Unix(1, 0)}
	}
	s, problems := confdir.Read(dir, confdir.Defaults{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	var lines []string
	for _, p := range LongWaits(s.Catalog("fra")) {
		lines = append(lines, p.String())
	}
	return strings.Join(lines, "\n")
}

func TestForLongerThanAStatusPagesAfter(t *testing.T) {
	t.Parallel()
	page := map[string]string{"status.d/shop/page": "after: 2m\ncomponents:\n  Shop: [www/*]\n", "hosts.d/db/ping": "for: 1h"}
	const note = `hosts.d/www/https: for: people are notified after 2m1s, but the status page shop shows the outage after 2m; ` +
		`shorten it, or write "after: 2m1s" into status.d/shop/page`
	for text, want := range map[string]string{"": "", "for: 2m": "", "for: 121s": note, "for: 121s\nrecipients: none": ""} {
		if got := notesOnWaits(t, page, map[string]string{"hosts.d/www/https": text}); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestForOfAParentLongerThanItsChilds(t *testing.T) {
	t.Parallel()
	network := map[string]string{"hosts.d/gw/ping": "for: 2m", "hosts.d/gw/ssh": "for: 1h", "hosts.d/www/_host": "parents: [gw]"}
	const note = `hosts.d/gw/ping: for: this parent waits 2m, but www/https behind it waits 1m59s, so people hear of that check first; ` +
		`shorten it, or write "for: 2m" into the checks behind it`
	for text, want := range map[string]string{"for: 2m": "", "for: 5m": "", "for: 119s": note, "recipients: none": "", "expect: every 1h": ""} {
		if got := notesOnWaits(t, network, map[string]string{"hosts.d/www/https": text}); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestAThousandHostsGiveTwoNotes(t *testing.T) {
	t.Parallel()
	files := map[string]string{"status.d/shop/page": "components:\n  Shop: [www*]\n", "groups.d/web/https": "for: 5m"}
	for i := range 1000 {
		files["groups.d/web/hosts"] += fmt.Sprintf("www%d\n", i)
		files[fmt.Sprintf("hosts.d/www%d/_host", i)] = fmt.Sprintf("parents: [gw%d]", i%50)
		files[fmt.Sprintf("hosts.d/www%d/ssh", i)] = fmt.Sprintf("for: %ds", 200+i)
		files[fmt.Sprintf("hosts.d/gw%d/ping", i%50)] = "for: 10m"
	}
	lines := strings.Split(notesOnWaits(t, files, nil), "\n")
	if len(lines) != 2 || !strings.Contains(lines[0], "(and 1000 other files)") || !strings.Contains(lines[1], "(and 49 other files)") {
		t.Errorf("got %q", lines)
	}
}

func TestForThatAnAlertMayNotOutlast(t *testing.T) {
	t.Parallel()
	const note = `inbound.d/cron: for: people are notified after 10m, but an alert that isn't repeated ends after 10m, and notifies nobody; ` +
		`shorten it, or make expire longer`
	for text, want := range map[string]string{"": "", "expire: never": "", "expire: 601s": "", "expire: 10m": note} {
		if got := notesOnWaits(t, map[string]string{"inbound.d/cron": "for: 10m\n" + text}, nil); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

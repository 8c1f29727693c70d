package metrics

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/dmonitor/dmonitor/tests/rig"
)

const (
	page      = "../../docs/operations/monitoring-dmonitor.md"
	ruleFile  = "../../packaging/prometheus/dmonitor.rules.yml"
	dashboard = "../../packaging/grafana/dmonitor.json"
)

func TestMain(m *testing.M) { rig.Main(m) }

var scraping struct {
	sync.Mutex
	text string
}

// scrape returns the metrics of a real node that reports one check UP and one DOWN, can't run a third, and has a file with a
// mistake.
func scrape(t *testing.T) string {
	t.Helper()
	scraping.Lock()
	defer scraping.Unlock()
	if scraping.text != "" {
		return scraping.text
	}
	plugins := t.TempDir()
	for name, status := range map[string]string{"up": "OK", "down": "FAIL"} {
		if err := os.WriteFile(filepath.Join(plugins, "check_"+name), []byte("#!/bin/sh\necho "+status+"\n"), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	n := rig.NewNodes(t, 1, map[string]string{
		"hosts.d/www.example.com/up": "", "hosts.d/www.example.com/down": "", "hosts.d/www.example.com/missing": "",
		"hosts.d/www.example.com/mistaken": "interval: never\n",
	}, "DMONITOR_INTERVAL=1s", "DMONITOR_AGREE=1", "DMONITOR_PLUGINS="+plugins)[0]
	n.Start()
	rig.Until(t, "every check is shown, and the failed tries of one", func() bool {
		_, scraping.text = n.Get("/metrics")
		return strings.Count(scraping.text, "\ndmonitor_check_") == 4 && strings.Contains(scraping.text, "\ndmonitor_outages_open 1\n") &&
			strings.Contains(scraping.text, "\ndmonitor_problems{")
	})
	return scraping.text
}

// served lists dmonitor's own metrics with the names of their labels, sorted and separated by commas.
func served(text string) map[string]string {
	found := map[string]string{}
	for _, m := range regexp.MustCompile(`(?m)^# TYPE (dmonitor_\w+) `).FindAllStringSubmatch(text, -1) {
		labels := map[string]bool{}
		for _, sample := range regexp.MustCompile(`(?m)^`+m[1]+`(?:_bucket)?\{(.*)\} `).FindAllStringSubmatch(text, -1) {
			for _, label := range regexp.MustCompile(`(\w+)="`).FindAllStringSubmatch(sample[1], -1) {
				labels[label[1]] = true
			}
		}
		delete(labels, "le")
		found[m[1]] = strings.Join(slices.Sorted(maps.Keys(labels)), ", ")
	}
	return found
}

// The page has every metric with its labels, and no other.
func TestPage(t *testing.T) {
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	documented := map[string]string{}
	for _, m := range regexp.MustCompile("(?m)^\\| `(dmonitor_\\w+)` \\| ([^|]*?) ?\\|").FindAllStringSubmatch(string(text), -1) {
		labels := strings.Split(strings.ReplaceAll(m[2], "`", ""), ", ")
		slices.Sort(labels)
		documented[m[1]] = strings.Join(labels, ", ")
	}
	real := served(scrape(t))
	for name, labels := range real {
		if got, ok := documented[name]; !ok || got != labels {
			t.Errorf("%s has the labels %q; the page says %q (named there: %t)", name, labels, got, ok)
		}
	}
	for name := range documented {
		if _, ok := real[name]; !ok {
			t.Errorf("%s is on the page, and no node serves it", name)
		}
	}
}

// rule is one rule of the rule file.
type rule struct{ Alert, Expr string }

func rules(t *testing.T) []rule {
	t.Helper()
	text, err := os.ReadFile(ruleFile)
	if err != nil {
		t.Fatal(err)
	}
	var file struct{ Groups []struct{ Rules []rule } }
	if err := yaml.Unmarshal(text, &file); err != nil || len(file.Groups) != 1 {
		t.Fatalf("%d groups of rules: %v", len(file.Groups), err)
	}
	return file.Groups[0].Rules
}

// queries returns the dashboard's queries, with the values that Grafana would fill in.
func queries(t *testing.T) []string {
	t.Helper()
	text, err := os.ReadFile(dashboard)
	if err != nil {
		t.Fatal(err)
	}
	var board struct {
		Panels []struct{ Targets []struct{ Expr string } }
	}
	if err := json.Unmarshal(text, &board); err != nil {
		t.Fatal(err)
	}
	var all []string
	for _, p := range board.Panels {
		for _, target := range p.Targets {
			all = append(all, strings.NewReplacer("$job", "dmonitor", "$__rate_interval", "1m").Replace(target.Expr))
		}
	}
	return all
}

// Rules and dashboard use only metrics that exist.
func TestAskedForIsServed(t *testing.T) {
	text := scrape(t)
	asked := queries(t)
	if len(asked) < 10 {
		t.Fatalf("%d queries in the dashboard", len(asked))
	}
	for _, r := range rules(t) {
		asked = append(asked, r.Expr)
	}
	for _, expr := range asked {
		names := regexp.MustCompile(`\b(?:dmonitor|process|go)_\w+`).FindAllString(expr, -1)
		if len(names) == 0 && !strings.Contains(expr, "up{") {
			t.Errorf("%s: asks for no metric", expr)
		}
		for _, name := range names {
			if !regexp.MustCompile(`(?m)^` + name + `[{ ]`).MatchString(text) {
				t.Errorf("%s: no node serves %s", expr, name)
			}
		}
	}
}

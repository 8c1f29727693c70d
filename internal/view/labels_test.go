package view

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestTypedSilencePattern(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"team=db":                      "*/*{team=db}",
		`team="db|web", env=dev-*`:     "*/*{env=dev-*,team=db|web}",
		"responder=Data Team mount=/a": "*/*{mount=%2Fa,responder=Data%20Team}",
		"team":                         "want NAME=VALUE",
		"team=":                        "want NAME=VALUE",
		"team!=db":                     "no other operator",
		"team=~db.*":                   "no other operator",
		"team=db team=web":             "is there twice",
		"team=db|":                     "want a value",
		"team=[":                       "no pattern",
	} {
		got, err := TypedSilencePattern("", text)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
	for _, pattern := range []string{"team=db", "{team=db}", "*/*{team}", "*/*{}"} {
		if ValidateSilencePattern(pattern) == nil {
			t.Errorf("%s is accepted, and silences nothing", pattern)
		}
	}
}

// Alertmanager's matchers would silence nothing, so they are refused, however they arrive.
func TestSilenceRefusesExpressions(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"team=db.*":         "write * in place of .*",
		"team=.*db.*":       "write * in place of .*",
		"instance=db.+":     "write * in place of .*",
		"team=^db":          "whole value",
		"team=(db|web)":     "without parentheses",
		"team=!db":          "no negation",
		`team="db"|"web"`:   "leave out the quotes",
		"team='db'":         "",
		"team=db[.]*":       "",
		"host=www.*":        "",
		"target=10.0.3.*":   "",
		"job=backup (full)": "",
	} {
		pattern, err := TypedSilencePattern("", text)
		if err == nil {
			err = ValidateSilencePattern(pattern)
		}
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) || err == nil && strings.Contains(pattern, "'") {
			t.Errorf("%s: got %s, %v; want %q", text, pattern, err, want)
		}
	}
}

// A script names its host in a field of its own. People take that for the label host.
func TestSilenceByTheLabelHost(t *testing.T) {
	t.Parallel()
	check := events.Check{Host: "h2", Test: "orders-1a2b"}
	c := events.Catalog{Alerts: map[events.Check]events.Reported{check: {Alert: events.Alert{Labels: []events.AlertLabel{{Name: "team", Value: "db"}}}}}}
	for labels, want := range map[string]bool{"host=h2": true, "Host=H* team=db": true, "host=h3": false, "host=h2 team=web": false, "node=h2": false} {
		if pattern, err := TypedSilencePattern("", labels); err != nil || c.Match(pattern, check) != want {
			t.Errorf("%s: want %t (%v)", labels, want, err)
		}
	}
}

// Labels never become a silence of whole hosts.
func FuzzTypedLabels(f *testing.F) {
	f.Add("db*", `team="db|web", env=dev`)
	f.Fuzz(func(t *testing.T, hosts, labels string) {
		pattern, err := TypedSilencePattern(hosts, labels)
		if err != nil || strings.TrimSpace(labels) == "" {
			return
		}
		if _, err := events.ParseLabelPattern(pattern); err != nil {
			t.Fatalf("%q: %v", pattern, err)
		}
	})
}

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

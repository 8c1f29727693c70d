package uptime

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestExpiryCountsOnlyIfNamed(t *testing.T) {
	t.Parallel()
	cat := &events.Catalog{Groups: events.Groups{"acme": {"www": true}}, Checks: map[events.Check]events.Definition{
		{Host: "www", Test: "cert-8443"}:    {Run: events.Run{Plugin: "cert"}.Restricted()},
		{Host: "www", Test: "cert-manager"}: {Plugin: "https"},
	}}
	for pattern, want := range map[string][]string{
		"www":           {"https", "cert-manager"},
		"www/*":         {"https", "cert-manager"},
		"w*":            {"https", "cert-manager"},
		"@acme":         {"https", "cert-manager"},
		"@acme/cert":    {"cert"},
		"*/domain":      {"domain"},
		"www/cert-8443": {"cert-8443"},
		"db":            nil,
	} {
		var got []string
		for _, test := range []string{"https", "cert", "domain", "cert-8443", "cert-manager"} {
			if Match(cat, pattern, events.Check{Host: "www", Test: test}) {
				got = append(got, test)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s has %v, want %v", pattern, got, want)
		}
	}
}

package events_test

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAddressOfAResult(t *testing.T) {
	for detail, want := range map[string]string{
		"":                                      "",
		"address: 192.0.2.7":                    "192.0.2.7",
		"dns: 3 ms\naddress: 2001:db8::1\nmore": "2001:db8::1",
		"address: 192.0.2.7, 192.0.2.8\r\n":     "192.0.2.7, 192.0.2.8",
		"address: 1 Main Street":                "",
		"address: 192.0.2.7, 192.0…":            "",
		"address: fe80::1%<b>":                  "",
		"mail address: 192.0.2.7":               "",
		"address: " + strings.Repeat("192.0.2.7, ", 30) + "192.0.2.7": "",
	} {
		if got := (&events.Result{Detail: detail}).Address(); got != want {
			t.Errorf("%q: %q, want %q", detail, got, want)
		}
	}
}

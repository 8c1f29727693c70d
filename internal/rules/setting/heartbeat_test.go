package setting

import (
	"strings"
	"testing"
)

// The outgoing heartbeat needs a web address to which a node can connect. The error never repeats it.
func TestValidateHeartbeat(t *testing.T) {
	t.Parallel()
	for address, want := range map[string]string{
		"https://example.com/hush":       "",
		"http://example.com:1/hush":      "",
		"https://example.com:65535/hush": "",
		"https://example.com:65536/hush": "the port is not",
		"https://example.com:0/hush":     "the port is not",
		"ftp://example.com/hush":         "this is no address",
		"https:///hush":                  "this is no address",
		"https://example.com/hush%":      "this is no address",
		"https://example.com/hush now":   "the address has a space",
		"https://example.com/hush\u200b": "the address has a space",
	} {
		var got string
		if err := ValidateHeartbeat(address); err != nil {
			got = err.Error()
		}
		if !strings.HasPrefix(got, want) || (got == "") != (want == "") || strings.Contains(got, "hush") {
			t.Errorf("%q: got %q, want %q", address, got, want)
		}
	}
}

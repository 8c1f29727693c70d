package plugins

import (
	"strings"
	"testing"
)

// A plugin counts as needing no arguments exactly if it doesn't complain about its usage when it gets the host alone.
func TestHostOnly(t *testing.T) {
	t.Parallel()
	for _, a := range All() {
		if a.Does == "" || strings.HasPrefix(a.Name, prefix) {
			t.Errorf("%+v", a)
		}
		if err := Validate(a.Name, "www.example.com", nil); (err != nil) == a.HostOnly {
			t.Errorf("%s: HostOnly is %t, but with the host alone it says: %v", a.Name, a.HostOnly, err)
		}
	}
}

package confdir

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// The reference, of which dmonitor-config(5) is made, has every key.
func TestManualHasEveryKey(t *testing.T) {
	t.Parallel()
	const page = "../../docs/reference/configuration.md"
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	for _, key := range slices.Concat(checkKeys, hostKeys, channelKeys, pageKeys, componentKeys) {
		if !strings.Contains(string(text), "`"+key+"`") && !strings.Contains(string(text), "`"+key+": ") {
			t.Errorf("%s lacks %s", page, key)
		}
	}
}

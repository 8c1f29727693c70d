package confdir

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// The manual page and the page in docs have every key.
func TestManualHasEveryKey(t *testing.T) {
	t.Parallel()
	for page, mark := range map[string]string{"../../packaging/man/dmonitor-config.5.md": "**", "../../docs/reference/configuration.md": "`"} {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, key := range slices.Concat(checkKeys, hostKeys, channelKeys, pageKeys, componentKeys) {
			if !strings.Contains(string(text), mark+key+mark) && !strings.Contains(string(text), mark+key+": ") {
				t.Errorf("%s lacks %s", page, key)
			}
		}
	}
}

package validate

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc/named"
)

// A mention puts a rota to use. A misspelled rota or person gets a note.
func TestNamesInAMention(t *testing.T) {
	t.Parallel()
	for mention, misspelled := range map[string]bool{"rota/ops": false, "UANN,person/ann,rota/Ops": false, "rota/opps person/an": true} {
		s, problems := confdir.Read(fstest.MapFS{
			"hosts.d/www.example.com/ssh": {},
			"people.d/ann":                {Data: []byte("notify: [ann@example.com]\n")},
			"oncall.d/ops":                {Data: []byte("weekly from 2020-01-06 09:00 UTC ann@example.com\n")},
			"alert.d/slack/ops":           {Mode: 0o600, Data: []byte("settings: {token: xoxb-1, channel: C1, mention: '" + mention + "'}\n")},
		}, confdir.Defaults{})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		got := fmt.Sprint(notesOnChannels(s, named.Secrets{}), confdir.FlawsOnCall(s.Catalog("fra"), time.Date(2027, 1, 5, 0, 0, 0, 0, time.UTC)))
		for _, note := range []string{"alert.d/slack/ops: settings: mention names a rota that is not", "a person who is not", "nothing uses this rota"} {
			if strings.Contains(got, note) != misspelled {
				t.Errorf("%s: got %s", mention, got)
			}
		}
	}
}

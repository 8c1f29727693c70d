package feature

import (
	"testing"
	"testing/fstest"

	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Only the settings that an older node would refuse wait for the last node.
func TestSlackWaitsForTheLastNode(t *testing.T) {
	for _, c := range []struct {
		recipient, setting string
		refused            int
	}{
		{"slack/ops", "answers", 1}, {"slack/ops", "mention", 1}, {"slack/ops", "token", 0}, {"telegram/ops", "answers", 0},
	} {
		files := fstest.MapFS{"alert.d/" + c.recipient: {Data: []byte("settings:\n  " + c.setting + ": x\n"), Mode: 0o600}}
		snapshot, problems := confdir.Read(files, confdir.Defaults{})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		source := events.Contribution{Channels: snapshot.Recipients}
		if got := Refused(&source, nil, []Node{{Name: "fra", Format: 6}}); len(got) != c.refused {
			t.Errorf("%+v, beside an older node: %v", c, got)
		}
		if got := Refused(&source, nil, []Node{{Name: "fra", Format: 7}, {Name: "nyc", Format: 6, own: ownSlack}}); len(got) != 0 {
			t.Errorf("%+v, after the upgrade or with an own program: %v", c, got)
		}
	}
}

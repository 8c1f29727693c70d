package letter

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// trial is the test notification in testdata.
var trial = Trial{ID: "k7q2w5x3", Recipient: "ops@example.com", Node: "fra", By: "root"}

// TestTrialPromises: no input at all breaks a header, the encoding or the length of a line.
func TestTrialPromises(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		about := Trial{ID: nasty(t, "id"), Recipient: nasty(t, "recipient"), Node: nasty(t, "node"), By: nasty(t, "by")}
		checkSheet(t, WriteTrial(about, Options{From: nasty(t, "from"), Now: decided}))
	})
}

// TestTrialWithLongNames: the subject still says first that it is a test.
func TestTrialWithLongNames(t *testing.T) {
	long := strings.Repeat("a", events.MaxNodeLen)
	if got := WriteTrial(Trial{Node: long, By: long}, Options{}).Subject; !strings.HasPrefix(got, "TEST dmonitor on ") || len(got) > maxSubject {
		t.Errorf("subject %q", got)
	}
}

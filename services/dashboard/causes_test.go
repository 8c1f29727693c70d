package dashboard

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// "On fra:" is only written before a problem that fra has.
func TestReporterIsNotBlamed(t *testing.T) {
	t.Parallel()
	s := newStage(t, Options{})
	s.configure(events.Check{Host: "db1", Test: "ssh"})
	now := time.Now()
	s.unwell(
		events.Problem{Kind: string(events.TroubleMajority), Text: "No majority", Urgent: true, Since: now},
		events.Problem{Kind: "config", Text: "A flaw (the file is in the source git)", Since: now},
		events.Problem{Kind: "disk", Text: "Almost full", Since: now},
		events.Problem{Kind: "mail", Text: "No mail", Urgent: true, Since: now},
	)
	page := s.until("/nodes", "Almost full")
	for text, want := range map[string]bool{"No majority": false, "A flaw": false, "Almost full": true, "No mail": true} {
		named := strings.Contains(page, "On fra: "+text) || strings.Contains(page, "On fra:</b> "+text)
		if !strings.Contains(page, text) || named != want {
			t.Errorf("%q is missing, or names fra: %t, want %t", text, named, want)
		}
	}
}

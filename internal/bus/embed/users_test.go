package embed

import (
	"testing"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A member can still reply to an operator when the slowest check has run.
func TestRepliesOutliveTheSlowestCheck(t *testing.T) {
	var o server.Options
	if err := o.ProcessConfigString(accounts("n0")); err != nil {
		t.Fatal(err)
	}
	for _, a := range o.Accounts {
		if a.Name != globalAccount {
			continue
		}
		got, err := a.ServiceExportResponseThreshold(events.SubjectDo + "*")
		if err != nil || got <= events.MaxTimeout {
			t.Errorf("replies pass for %v, want more than %v; %v", got, events.MaxTimeout, err)
		}
		return
	}
	t.Error("no global account")
}

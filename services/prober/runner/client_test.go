package runner

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestARunWithTooManyArgumentsIsNotSent(t *testing.T) {
	t.Parallel()
	a := new(Client).Run(t.Context(), events.Run{Plugin: "tcp", Args: make([]string, events.MaxArgs+1)})
	if a.Status != events.Unknown || !strings.Contains(a.Output, "65 arguments") {
		t.Errorf("%+v", a.Verdict)
	}
}

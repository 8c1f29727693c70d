package cause_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestSentencesLeaveOutTheOnlyNode(t *testing.T) {
	t.Parallel()
	e := cause.Evidence{Test: "https", Agree: 1, Votes: []vote{run("home", 0, events.PhaseConnect, events.FaultRefused)}}
	if named := cause.Locate(e).Where; !strings.HasPrefix(named.Text, "home is refused") {
		t.Errorf("with other nodes: %+v", named)
	}
	e.Alone = "home"
	if plain := cause.Locate(e).Where; !strings.HasPrefix(plain.Text, "dmonitor is refused") || strings.Contains(fmt.Sprint(plain), "home") {
		t.Errorf("alone: %+v", plain)
	}
	if e.Votes[0].Node != "home" {
		t.Error("the caller's vote has changed")
	}
}

package round

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func sshOn(host string) events.Definition {
	run := events.Run{Host: host, Test: "ssh", Plugin: "ssh", Timeout: events.Millis(time.Second)}
	return events.Definition{Run: run, Interval: events.Millis(time.Minute), Agree: 2}
}

func roundWith(inputs ...tapeInput) events.Round {
	recorded := tape{Def: sshOn("www"), Inputs: inputs}
	return events.Round{Check: recorded.Def.Check, Tape: recorded.text()}
}

func TestReplayOfATapeThatEndsTooSoonHasNoRound(t *testing.T) {
	if got, err := Replay(roundWith(), 0); err != nil || got.Round != nil {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestTapeMayNotDefineAnotherCheck(t *testing.T) {
	_, err := Replay(roundWith(tapeInput{Def: new(sshOn("db"))}), 0)
	if err == nil || !strings.Contains(err.Error(), "it is about db/ssh") {
		t.Errorf("got %v", err)
	}
}

func TestReplayNamesTheFirstFieldThatDiffers(t *testing.T) {
	got := firstDifference([]byte(`{"a":1,"b":2,"c":3}`), []byte(`{"a":1,"b":20,"c":4}`))
	if want := `"b":2 then, and now "b":20`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

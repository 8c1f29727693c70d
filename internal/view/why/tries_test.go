package why_test

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestFailedTriesAddUp(t *testing.T) {
	t.Parallel()
	var sum why.FailedTries
	sum.Add(&events.Result{Status: events.OK}, at(0))
	if sum.Shown(nil) != nil {
		t.Error("it is shown without a failure")
	}
	sum.Add(&events.Result{Node: "nyc", Status: events.Fail, Output: "refused", FailedTries: 3}, at(1))
	if sum.Output != "refused" || sum.RetryWorked {
		t.Errorf("after a DOWN: %+v", sum)
	}
	sum.Add(&events.Result{Node: "fra", Status: events.OK, Output: "OK", FailedTries: 1, FailedOutput: "reset"}, at(2))
	sum.Add(&events.Result{Status: events.Unknown}, at(3))
	sum.Add(&events.Result{Status: events.Warning}, at(4))
	want := why.FailedTries{Failed: 4, Tries: 7, Since: at(0), Node: "fra", Time: at(2), Output: "reset", RetryWorked: true}
	if got := sum.Shown(nil); got == nil || *got != want {
		t.Errorf("got %+v", got)
	}
	if sum.Shown(&events.Definition{Plugin: events.BeatPlugin}) != nil {
		t.Error("it is shown for a heartbeat check")
	}
}

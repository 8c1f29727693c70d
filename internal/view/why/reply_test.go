package why_test

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestReplyOfTheTimeInQuestion(t *testing.T) {
	t.Parallel()
	e := gone() // The outage ends at 900.
	during := vote("fra", events.Fail, 600)
	after := vote("fra", events.Warning, 910)
	e.Results = append(e.Results, during, after)
	e.Replies = map[string]string{during.Result: "later", after.Result: "not of this outage"}
	e.Diagnosis = &cause.Diagnosis{Outage: "o1", Reply: &cause.Reply{Time: at(7), Text: "first"}}
	for seconds, want := range map[float64]string{10: "first", 899: "later"} {
		e.At = at(seconds)
		if got := explain(e).Reply; got == nil || got.Text != want {
			t.Errorf("at %v: got %+v, want %q", seconds, got, want)
		}
	}
}

func TestReplyOfAWarning(t *testing.T) {
	t.Parallel()
	e := calm()
	warning := vote("fra", events.Warning, 5)
	e.Results = append(e.Results, warning)
	e.Replies = map[string]string{warning.Result: "no such shelf"}
	if explain(e).Reply == nil {
		t.Error("the answer has no reply")
	}
}

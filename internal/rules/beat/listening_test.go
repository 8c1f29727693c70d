package beat

import "testing"

// A node that listens now has a span that goes on. Any other node needs none.
func TestWhichSpansAnAnswerMayHave(t *testing.T) {
	t.Parallel()
	for situation, c := range map[string]struct {
		spans          int
		listens, valid bool
	}{
		"it has never listened":     {0, false, true},
		"it listens":                {1, true, true},
		"it listens without a span": {0, true, false},
		"it has all that are kept":  {keptSpans, false, true},
		"it has more than that":     {keptSpans + 1, false, false},
	} {
		a := Answer{Node: "a", Check: backup, Listening: Listening{Spans: make([]Span, c.spans), Now: c.listens}}
		if err := a.Validate(); (err == nil) != c.valid {
			t.Errorf("%s: %v", situation, err)
		}
	}
}

package phone

import "testing"

func TestWhenACallWasInVain(t *testing.T) {
	needs := map[string]Need{
		"the first try":  {Tries: 1},
		"the second try": {Tries: 2, tried: 2},
		"the same storm": {Tries: 1, Outages: []Outage{{ID: "unnamed"}}},
	}
	for name, c := range map[string]struct {
		action Action
		status Status
		round  int
		want   InVain
	}{
		"nobody answers":              {Missed, "no-answer", 0, Unanswered},
		"the line is busy":            {Missed, "busy", 0, Unanswered},
		"a mailbox has answered":      {Missed, "completed", 0, Unacknowledged},
		"a mailbox still listens":     {Missed, "in-progress", 0, Unacknowledged},
		"a repeated round is missed":  {Missed, "no-answer", 1, Unanswered},
		"a repeated round is refused": {Refuse, "", 1, NotRepeated},
		"the limit is reached":        {Refuse, "", 0, NotInVain},
		"it doesn't get through":      {Missed, "failed", 0, NotInVain},
		"it never rings":              {Missed, Canceled, 0, NotInVain},
		"it reaches somebody":         {Done, "completed", 0, NotInVain},
	} {
		for situation, need := range needs {
			need.round = c.round
			step := Step{Action: c.action, Call: Call{Status: c.status}}
			if got := step.InVain(&need); got != c.want {
				t.Errorf("%s, %s: got %d, want %d", name, situation, got, c.want)
			}
		}
	}
}

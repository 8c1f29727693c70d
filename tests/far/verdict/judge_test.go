package verdict

import (
	"maps"
	"slices"
	"testing"
	"time"
)

const (
	down = "DOWN https on shop.example.com (2 of 3 nodes)"
	up   = "UP https on shop.example.com (down 5 min)"
)

func second(n int) time.Time { return time.Unix(int64(n), 0) }

// goodStory puts Ann on call, and lets the shop fail for five minutes.
func goodStory() *Story {
	return &Story{
		HandOvers: []HandOver{{second(0), "carol"}, {second(10), "ann"}},
		Faults:    []*Fault{{Name: "shop.example.com", From: second(100), To: second(400), EndsAs: Up, Rota: []string{"ann", "bob"}}},
		Messages: []Message{
			{At: second(70), Inbox: "ntfy/ann", Title: "ann is on call now (ops), because of an edit"},
			{At: second(110), Inbox: "ntfy/ann", Title: down},
			{At: second(230), Inbox: "ann@example.com", Title: down},
			{At: second(410), Inbox: "ntfy/ann", Title: up},
			{At: second(410), Inbox: "ann@example.com", Title: up},
		},
		End: second(1000),
	}
}

func without(positions ...int) func(*Story) {
	return func(s *Story) {
		for _, i := range slices.Backward(positions) {
			s.Messages = slices.Delete(s.Messages, i, i+1)
		}
	}
}

func with(inbox, title string, seconds ...int) func(*Story) {
	return func(s *Story) {
		for _, n := range seconds {
			s.Messages = append(s.Messages, Message{At: second(n), Inbox: inbox, Title: title})
		}
		slices.SortStableFunc(s.Messages, func(a, b Message) int { return a.At.Compare(b.At) })
	}
}

// withStillDown lets the database fail unnoticed until some second, and ends the mail about the shop's recovery with a sentence.
func withStillDown(until int, sentence string) func(*Story) {
	return func(s *Story) {
		s.Faults = append(s.Faults, &Fault{Name: "db.example.com", From: second(300), To: second(until), EndsAs: Up})
		s.Messages[4].Text = "https on shop.example.com is UP again.\n" + sentence + "\n\nFor details:\n    dmonitor why shop.example.com/https"
	}
}

func TestJudge(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Story)
		want   Kind // of the first finding
	}{
		"all is well":            {without(), ""},
		"one double":             {with("ntfy/ann", down, 111), ""},
		"no news of the edit":    {without(0), Lost},
		"no beginning":           {without(1), Lost},
		"no end":                 {without(3), Lost},
		"no push":                {without(1, 3), Lost},
		"no second step":         {without(2, 4), Lost},
		"a late end":             {func(s *Story) { s.Messages[4].At = second(600) }, Late},
		"a healthy host":         {with("ntfy/ann", "DOWN backup on db.example.com", 120), Untrue},
		"a healthy node":         {with("ntfy/ann", "NODE node-1 is gone (dmonitor)", 120), Untrue},
		"a problem of dmonitor":  {with("ntfy/ann", "NO MAJORITY (dmonitor)", 120), Untrue},
		"up while it is down":    {with("ntfy/ann", up, 300), Untrue},
		"down before the fault":  {with("ntfy/ann", down, 90), Untrue},
		"down long afterwards":   {with("ntfy/bob", down, 900), Untrue},
		"down after the end":     {with("ntfy/ann", down, 411), Untrue},
		"up instead of removed":  {func(s *Story) { s.Faults[0].EndsAs = Removed }, Untrue},
		"somebody else's turn":   {with("ntfy/bob", "bob is on call now (ops), because of an edit", 70), Untrue},
		"still down":             {withStillDown(900, "Still down: db.example.com/ssh,\n    db.example.com/http"), ""},
		"no longer down":         {withStillDown(310, "Still down: db.example.com/ssh"), Untrue},
		"never down":             {withStillDown(900, "Still down: db.example.com/ssh,\n    www.example.com/http"), Untrue},
		"three times":            {with("ntfy/ann", down, 111, 112), Flood},
		"not on call":            {with("ntfy/bob", down, 110), WrongPerson},
		"not in the rota":        {with("ntfy/eve", down, 110), WrongPerson},
		"an early second step":   {with("ann@example.com", down, 150), WrongPerson},
		"acknowledged, and sent": {func(s *Story) { s.Faults[0].Acknowledged = second(115) }, WrongPerson},
	} {
		t.Run(name, func(t *testing.T) {
			s := goodStory()
			c.change(s)
			found := Judge(s).Findings
			var got Kind
			if len(found) > 0 {
				got = found[0].Kind
			}
			if got != c.want {
				t.Errorf("found %v, want %q", found, c.want)
			}
		})
	}
}

func TestEachHostHasItsState(t *testing.T) {
	m := Message{
		Title: "DOWN 1 check, UP 1: a.example.com/http and 1 more",
		Text:  "DOWN http on a.example.com\nUP http on b.example.com\nAlso not acknowledged: c.example.com/http.",
	}
	if got := m.Says(); !maps.Equal(got, map[string]State{"a.example.com": Down, "b.example.com": Up}) {
		t.Errorf("it says %v", got)
	}
}

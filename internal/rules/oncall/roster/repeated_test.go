package roster

import (
	"strings"
	"testing"
	"time"
)

// result says what a request does: "new", "repeated", or the text of its refusal.
func (s *story) result(who Actor, r Request) string {
	out, _, err := s.try(who, r)
	switch {
	case err != nil:
		return err.Error()
	case out.Changed:
		return "new"
	default:
		return "repeated"
	}
}

// A request is repeated only if it asks for the same person, start and end as an earlier one.
func TestWhichRequestIsRepeated(t *testing.T) {
	t.Parallel()
	lasting := func(person string, from time.Time, length time.Duration) Request {
		return Request{Kind: Take, Rota: "ops", Person: person, From: from, For: length}
	}
	night, anHour := take("dave", jan(6, 18), jan(7, 9)), lasting("dave", time.Time{}, time.Hour)
	beforeHisTurn, days := lasting("bob", jan(10, 0), 0), away("dave", "2027-01-08", "2027-01-09")
	for name, c := range map[string]struct {
		first, second Request
		pause         time.Duration
		want          string
	}{
		"the same end as a length":       {night, lasting("Person/Dave", jan(6, 18), 15*time.Hour), 0, "repeated"},
		"another person":                 {night, take("bob", jan(6, 18), jan(7, 9)), 0, "new"},
		"a later end":                    {night, take("dave", jan(6, 18), jan(7, 10)), 0, "new"},
		"a longer time":                  {night, lasting("dave", jan(6, 18), 16*time.Hour), 0, "new"},
		"an earlier end":                 {night, take("dave", jan(6, 18), jan(7, 8)), 0, "already"},
		"a later start":                  {night, take("dave", jan(6, 19), jan(7, 9)), 0, "already"},
		"the rest of a turn, before his": {beforeHisTurn, beforeHisTurn, 0, "repeated"},
		"an hour from now, soon after":   {anHour, anHour, lately - time.Second, "repeated"},
		"an hour from now, later":        {anHour, anHour, lately, "new"},
		"two hours from now":             {anHour, lasting("dave", time.Time{}, 2*time.Hour), 0, "new"},
		"an hour from a later start":     {anHour, lasting("dave", jan(5, 12).Add(time.Minute), time.Hour), time.Minute, "new"},

		"somebody else is away":     {days, away("bob", "2027-01-08", "2027-01-09"), 0, "new"},
		"he is away from earlier":   {days, away("dave", "2027-01-07", "2027-01-09"), 0, "new"},
		"he is away for a day more": {days, away("dave", "2027-01-08", "2027-01-10"), 0, "new"},
	} {
		s := newStory(t)
		s.do(root, c.first)
		s.Now = s.Now.Add(c.pause)
		if got := s.result(root, c.second); !strings.HasSuffix(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestASwapThatWasOverruledIsMadeAgain(t *testing.T) {
	t.Parallel()
	s, night := newStory(t), take("dave", jan(6, 18), jan(7, 9))
	s.do(root, night)
	s.do(root, take("bob", jan(7, 0), jan(7, 1)))
	if got := s.result(root, night); got != "new" {
		t.Errorf("got %q", got)
	}
}

package token

import (
	"testing"
	"time"
)

var start = time.Unix(1e9, 0)

func TestRenewalAndEnd(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ life, renewal, end time.Duration }{
		{20 * time.Minute, 10 * time.Minute, 19 * time.Minute},
		{24 * time.Hour, 30 * time.Minute, 24*time.Hour - time.Minute},
		{10 * time.Second, time.Minute, 9 * time.Second},
		{0, 5 * time.Minute, 59 * time.Minute},
		{-time.Second, 5 * time.Minute, 59 * time.Minute},
	} {
		var s state
		s.replace(grant{"a", c.life}, start)
		if s.isDue(start.Add(c.renewal-1)) || !s.isDue(start.Add(c.renewal)) {
			t.Errorf("a token for %v is renewed after %v, want %v", c.life, s.renewAt.Sub(start), c.renewal)
		}
		if !s.isUsable(start.Add(c.end-1)) || s.isUsable(start.Add(c.end)) {
			t.Errorf("a token for %v is used for %v, want %v", c.life, s.expires.Sub(start), c.end)
		}
	}
}

// While the mail server refuses every token, there is a new one each minute: it may have a permission that an admin has added.
func TestRefusedTokens(t *testing.T) {
	t.Parallel()
	var s state
	s.replace(grant{"a", time.Hour}, start)
	if !s.refuse("a") || s.isUsable(start) {
		t.Fatal("the first refusal brings no new token")
	}
	s.replace(grant{"b", time.Hour}, start)
	if !s.refuse("a") || s.refused {
		t.Error("the late refusal of an older token counts against the new one")
	}
	if s.refuse("b") || !s.isUsable(start.Add(newRights-1)) || s.isUsable(start.Add(newRights)) {
		t.Errorf("after the second refusal: %+v", s)
	}
	s.accept("b")
	if !s.isUsable(start.Add(newRights)) || !s.refuse("b") {
		t.Errorf("after it was accepted: %+v", s)
	}
}

func TestPausesGrow(t *testing.T) {
	t.Parallel()
	var s state
	for i, seconds := range []int{2, 4, 8, 16, 32, 60, 60} {
		pause := time.Duration(seconds) * time.Second
		now := start.Add(time.Duration(i) * time.Hour)
		s.fail(&Failure{}, now)
		if !s.pauses(now.Add(pause-1)) || s.pauses(now.Add(pause)) || !s.failingSince.Equal(start) {
			t.Errorf("failure %d: %+v", i, s)
		}
	}
}

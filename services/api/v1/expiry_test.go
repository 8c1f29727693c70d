package v1

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// TestReplyWarnsOfExpiry: also a reply that refuses the request for another reason.
func TestReplyWarnsOfExpiry(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		const day = 24 * time.Hour
		for life, warns := range map[time.Duration]bool{time.Hour: false, 29 * day: true, 31 * day: false} {
			token, err := s.ring.PersonToken("viewer", time.Now(), time.Now().Add(life))
			s.must(err)
			time.Sleep(time.Minute)
			for _, method := range []string{http.MethodGet, http.MethodPost} {
				r := s.request("", method, "/silences", "")
				r.Header.Set("Authorization", "Bearer "+token)
				got := s.serve(r).Header().Get(access.WarningHeader)
				if strings.HasPrefix(got, "the token of viewer expires in 28 days") != warns || !warns && got != "" {
					t.Errorf("%s with a token for %v: the warning is %q", method, life, got)
				}
			}
		}
	})
}

// TestChecksGoByTheCorrectedTime: the machine's clock is a year behind, and the node knows that.
func TestChecksGoByTheCorrectedTime(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		now := time.Now().AddDate(1, 0, 0)
		s.options.Now = func() time.Time { return now }
		s.must(s.bus.PutSilence(t.Context(), events.Silence{ID: "one", Pattern: "db1", From: now.Add(-time.Hour), Until: now.Add(time.Hour), By: "ann"}))
		s.expect("viewer", "GET /checks?pattern=db1", "", http.StatusOK, "silence")
	})
}

package v1

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
)

// TestReplyWarnsOfExpiry: also a reply that refuses the request for another reason.
func TestReplyWarnsOfExpiry(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	const day = 24 * time.Hour
	for life, warns := range map[time.Duration]bool{time.Hour: false, 29 * day: true, 31 * day: false} {
		token, err := s.ring.PersonToken("viewer", time.Now(), time.Now().Add(life))
		s.must(err)
		for _, method := range []string{http.MethodGet, http.MethodPost} {
			r := s.request("", method, "/silences", "")
			r.Header.Set("Authorization", "Bearer "+token)
			got := s.serve(r).Header().Get(access.WarningHeader)
			if strings.HasPrefix(got, "the token of viewer expires in 28 days") != warns || !warns && got != "" {
				t.Errorf("%s with a token for %v: the warning is %q", method, life, got)
			}
		}
	}
}

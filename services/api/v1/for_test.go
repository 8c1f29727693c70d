package v1

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestListsSayUntilWhenAnOutageWaits(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.fill()
		until := time.Now().Add(time.Hour).UTC().Truncate(time.Second)
		field := `"waits_until":"` + until.Format(time.RFC3339)
		requests := []string{"GET /checks?pattern=db1", "GET /outages?state=open", "GET /outages/db1-ssh"}
		r := events.Remark{
			ID: events.RemarkID("db1-ssh", events.Suppressed, 1), Outage: "db1-ssh", Host: "db1", Test: "ssh",
			Kind: events.Suppressed, Step: 1, Event: events.Opened, Cause: events.ByFor, Until: until, Time: time.Now(), By: "a",
		}
		s.must(s.bus.PutRemark(t.Context(), r))
		for _, request := range requests {
			if got := s.expect("operator", request, "", http.StatusOK, field); strings.Count(got, "waits_until") != 1 {
				t.Errorf("%s: %s", request, got)
			}
		}
		s.expect("operator", "POST /ack", `{"pattern":"db1/ssh"}`, http.StatusOK)
		for _, request := range requests {
			if got := s.expect("operator", request, "", http.StatusOK); strings.Contains(got, "waits_until") {
				t.Errorf("%s, acknowledged: %s", request, got)
			}
		}
	})
}

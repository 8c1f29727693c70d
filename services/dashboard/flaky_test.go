package dashboard

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestPageOfAFlakyCheck(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		shop := events.Check{Host: "shop", Test: "ssh"}
		s.configure(shop)
		f := events.Finding{Kind: events.FindingFlaky, Check: shop, Since: time.Now(), Noted: time.Now(), Output: "failed 12 of its last 36 runs"}
		_, err := s.bus.PutFinding(t.Context(), f, 0)
		must(t, err)
		s.until("/check/shop/ssh", "This check failed 12 of its last 36 runs")
	})
}

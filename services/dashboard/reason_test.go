package dashboard

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/faketime"
)

func TestAReasonBeginsWithWhatHappened(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		s.configure(shop)
		o := s.open(shop, "FAIL status is 503, want 2xx")
		for _, path := range []string{"/", "/outage/" + o.Outage, "/check/" + shop.String(), "/host/" + shop.Host, "/outages?since=30d"} {
			if body := s.until(path, "status is 503, want 2xx"); strings.Contains(body, ">FAIL") {
				t.Errorf("a text on %s begins with the plugin's verdict", path)
			}
		}
	})
}

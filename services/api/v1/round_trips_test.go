package v1

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/desk/desktest"
	"github.com/dmonitor/dmonitor/internal/faketime"
)

func TestAcknowledgementsShareTheirRoundTrips(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		const outages = 50
		s := newStage(t)
		for i := range outages {
			s.open(fmt.Sprintf("storm/t%02d", i), time.Now())
		}
		line := desktest.NewLine(t, s.bus)
		s.options.Bus = line.Client(t)
		for _, request := range []string{"POST /ack", "POST /unack"} {
			line.Within(t, outages, request, func() {
				s.expect("operator", request, `{"pattern":"storm"}`, http.StatusOK, "t00", "t49", `"unchanged":[]`)
			})
		}
	})
}

package dashboard

import (
	"net/http"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// bob is on call in solo, and takes ann's turn in ops. Both rotas get all outages. The swap is made, and his next page warns him.
func TestASwapWarnsOfOnePersonInBothRotas(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTeam(t)
		must(t, s.bus.PutContribution(t.Context(), events.Contribution{
			Node: "n1", Time: time.Now(), Recipients: []events.Recipient{{Address: "rota/ops"}, {Address: "rota/solo"}},
		}))
		form := filled(t, s.sees("bob", turnPath+"?rota=ops"), "/do/swap")
		next := s.sends("bob", "/do/swap", form, http.StatusSeeOther).to
		s.sees("bob", next, "Warning: bob would be on call in both ops and solo from ")
		s.sees("ann", "/oncall", "bob is on call in ops")
	})
}

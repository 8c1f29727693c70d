package v1

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The operator is the backup, and takes a turn in ops. The swap is made without yes.
func TestASwapWarnsOfOnePersonInBothRotas(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.must(s.bus.PutContribution(t.Context(), events.Contribution{
			Node: "rotas", Time: time.Now(), Recipients: []events.Recipient{{Address: "rota/backup"}},
			Rotas: []events.Rota{{Name: "backup", Turns: []events.Turn{{Days: 7, First: "2020-01-06", At: "09:00", People: []string{"person/operator"}}}}},
		}))
		const turn, warning = `{"rota":"ops","from":"2d","until":"3d"}`, `"warnings":["operator would be on call in both backup and ops from `
		s.expect("operator", "POST /oncall/swaps?dry_run=1", turn, 200, warning)
		s.expect("operator", "POST /oncall/swaps", turn, 201, warning)
		s.expect("viewer", "GET /oncall/swaps", "", 200, `"total":1`)
	})
}

package v1

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/roster"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestSwapsAndAbsences(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.must(s.bus.PutContribution(t.Context(), events.Contribution{Node: "rotas", Time: time.Now(), Rotas: []events.Rota{
			{Name: "solo", Turns: []events.Turn{{Days: 7, First: "2020-01-06", At: "09:00", People: []string{"person/operator"}}}},
		}}))
		const turn = `{"rota":"ops","from":"2d","until":"3d"}`
		s.expect("operator", "POST /oncall/swaps", "{\"rota\":\"ops\",\n\"for\":\"soon\"}", 422, `"line":2`)
		s.expect("editor", "POST /oncall/swaps", turn, 422, "people.d/editor has no steps")
		s.expect("editor", "POST /oncall/swaps", `{"rota":"ops","person":"operator"}`, 403, "may give away only")
		s.expect("operator", "POST /oncall/swaps?dry_run=1", turn, 200, `"changed":true`, "operator instead of")
		s.expect("viewer", "GET /oncall/swaps", "", 200, `"total":0`)
		var made roster.Outcome
		s.must(json.Unmarshal([]byte(s.expect("operator", "POST /oncall/swaps", turn, 201)), &made))
		s.expect("operator", "POST /oncall/swaps", `{"rota":"ops","from":"`+made.Swap.From.Format(time.RFC3339)+`","until":"`+made.Swap.Until.Format(time.RFC3339)+`"}`,
			200, `"changed":false`, made.Swap.ID)
		s.expect("viewer", "GET /oncall/swaps", "", 200, `"total":1`)
		s.expect("viewer", "GET /oncall?at=60h", "", 200, `"people":["person/operator"]`, `"swap":"`+made.Swap.ID)
		s.expect("operator", "DELETE /oncall/absences/"+made.Swap.ID, "", 404)
		s.expect("editor", "DELETE /oncall/swaps/"+made.Swap.ID, "", 403)
		s.expect("operator", "DELETE /oncall/swaps/"+made.Swap.ID, "", 200, `"changed":true`)
		s.expect("operator", "DELETE /oncall/swaps/"+made.Swap.ID, "", 200, `"changed":false`)

		s.expect("operator", "POST /oncall/absences", `{}`, 409, `"warnings":["nobody would be on call (solo)`, "yes=1")
		s.expect("viewer", "GET /oncall/absences", "", 200, `"total":0`)
		s.expect("admin", "POST /oncall/absences?yes=1", `{"person":"operator"}`, 201, `"by":"admin"`)
		s.expect("viewer", "GET /oncall/absences", "", 200, `"total":1`)
	})
}

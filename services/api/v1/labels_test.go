package v1

import (
	"encoding/json"
	"testing"

	"github.com/dmonitor/dmonitor/internal/faketime"
)

func TestSilenceByLabel(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		const team = `"labels":{"team":"db"},"for":"1h"}`
		var wide struct{ ID string }
		s.must(json.Unmarshal([]byte(s.expect("operator", "POST /silences", "{"+team, 201, `"*/*{team=db}"`)), &wide))
		s.expect("web", "POST /silences", "{"+team, 201, `"web*/*{team=db}"`)
		s.expect("web", "POST /silences", `{"pattern":"db1",`+team, 403)
		s.expect("web", "DELETE /silences/"+wide.ID, "", 403)
		s.expect("operator", "POST /silences", `{"pattern":"db1","labels":{},"for":"1h"}`, 422, "at least one")
		s.expect("operator", "POST /silences", `{"labels":{"team":""},"for":"1h"}`, 422, "want a value")
		s.expect("operator", "POST /silences", `{"labels":["team=db"],"for":"1h"}`, 400, "want an object of names and values")
		s.expect("operator", "POST /silences", `{"labels":{"team":["db"]},"for":"1h"}`, 400, "want a string")
		s.expect("operator", "POST /silences", `{"labels":{"team":"~db"},"for":"1h"}`, 422, "not an expression")
		s.expect("operator", "POST /silences", `{"labels":{"team!":"db"},"for":"1h"}`, 422, "no negation")
		s.expect("operator", "POST /silences", `{"for":"1h"}`, 422)
		s.expect("operator", "DELETE /silences/"+wide.ID, "", 204)
	})
}

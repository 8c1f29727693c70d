package setup

import (
	"fmt"
	"testing"
)

// Only a check that is up today is a surprise. One with a warning is up.
func TestNewlyFailed(t *testing.T) {
	t.Parallel()
	const run = `{"run": {"not_up": [{"host": "a", "test": "https", "output": "FAIL 404"}, {"host": "b", "test": "ssh", "output": "FAIL refused"}]}}`
	const a, b = `[{"host": "a", "test": "https"}]`, `[{"host": "b", "test": "ssh"}]`
	for status, want := range map[string]string{
		`{"down": ` + b + `, "warnings": ` + a + `}`: "[a/https]",
		`{"suspected": ` + a + `}`:                   "[b/ssh]",
		`{"partial": ` + a + `, "blind": ` + b + `}`: "[]",
		"": "[a/https b/ssh]",
	} {
		if got, err := surprisesIn(answer{"run": run, "status": status}); err != nil || fmt.Sprint(got.failed) != want {
			t.Errorf("with the status %s: got %v, %v; want %s", status, got, err, want)
		}
	}
	got, err := surprisesIn(answer{"run": `{"problems": [{"file": "hosts.d/a/http"}], "run": {"left_out": 3}}`})
	if err != nil || len(got.mistakes) != 1 || got.leftOut != 3 {
		t.Errorf("mistakes, and checks that were left out: got %+v, %v", got, err)
	}
	if _, err := surprisesIn(answer{"run": ""}); err == nil {
		t.Error("no report must not look as if all checks were up")
	}
}

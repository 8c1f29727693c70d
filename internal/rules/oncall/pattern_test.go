package oncall

import "testing"

func TestShownPattern(t *testing.T) {
	for pattern, want := range map[string]string{
		"*/*{mount=%2Fa,responder=Data%20Team}": "*/*{mount=/a,responder=Data Team}",
		"*/*{a=1%2C2,b=%2520}":                  "*/*{a=1%2C2,b=%2520}",
		"db/a%20b":                              "db/a%20b",
		"db/ssh":                                "db/ssh",
	} {
		if got := ShownPattern(pattern); got != want {
			t.Errorf("%s: got %s", pattern, got)
		}
	}
}

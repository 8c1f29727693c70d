package setting

import "testing"

// A regular expression gets a remedy. In the name of a host, ".*" is a dot and an ordinary pattern.
func TestExpressionRemedy(t *testing.T) {
	t.Parallel()
	const (
		anchored = `write for example "dev-*"; a pattern always matches the whole value`
		star     = "write * in place of .* or .+"
		maybeDot = "write * in place of .*, or [.]* if you mean the dot"
	)
	for _, c := range []struct{ label, value, want string }{
		{"team", "dev-*", ""},
		{"team", "^dev", anchored},
		{"team", "=~dev", anchored},
		{"host", ".*", star},
		{"host", "dev-.*", star},
		{"team", "dev.+", star},
		{"team", "dev.*", maybeDot},
		{"Host", "www.*", ""},
		{"team", "www.example.*", ""},
	} {
		if got := ExpressionRemedy(c.label, c.value); got != c.want {
			t.Errorf("%s=%s: got %q, want %q", c.label, c.value, got, c.want)
		}
	}
}

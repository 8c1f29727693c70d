package smtp

import (
	"strings"
	"testing"
)

// TestVerdictOfLocalFailures: without a reply, the kind of failure decides what is at fault.
func TestVerdictOfLocalFailures(t *testing.T) {
	for v := range faults {
		f := &Failure{Step: StartTLS, self: Fault(v)}
		if f.Fault() != Fault(v) {
			t.Errorf("%v became %v", Fault(v), f.Fault())
		}
	}
}

func TestHider(t *testing.T) {
	const user, password = "ops", "s3cret"
	hide := hider(user, password)
	for _, s := range []string{
		"535 s3cret is wrong", "535 " + b64("\x00ops\x00s3cret"), "535 " + b64(password), "s3crets3cret",
	} {
		got := hide(s)
		if strings.Contains(got, password) || strings.Contains(got, b64(password)) || !strings.Contains(got, "[hidden]") {
			t.Errorf("%q became %q", s, got)
		}
	}
	if got := hider("", "")("nothing to hide"); got != "nothing to hide" {
		t.Errorf("got %q", got)
	}
}

func TestBrief(t *testing.T) {
	for _, c := range []struct{ in, want string }{
		{"a\r\nb\tc", "a b c"},
		{"a\xffb", "a\ufffdb"},
		{strings.Repeat("é", 20), "éééééé…"},
	} {
		if got := Brief(c.in, 16); got != c.want {
			t.Errorf("Brief(%q) = %q, want %q", c.in, got, c.want)
		}
	}
}

package cause

import "testing"

func TestGist(t *testing.T) {
	t.Parallel()
	for output, want := range map[string]string{
		"www.example.com: its certificate expires in 13 days (2026-03-14)\nmore": "it certificate expire in day",
		"DISK WARNING - /var 81% | var=81":                                       "disk warning /var",
		"":                                                                       "",
	} {
		if got := Gist(output, "www.example.com"); got != want {
			t.Errorf("%q: %q, want %q", output, got, want)
		}
	}
}

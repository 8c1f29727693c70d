package confdir

import "testing"

func TestForHost(t *testing.T) {
	t.Parallel()
	const text = "url: https://$HOST/a\nargs: [-H, $ADDRESS, http://$ADDRESS/]\n"
	for names, want := range map[[2]string]string{
		{"www", ""}:            "url: https://www/a\nargs: [-H, www, http://www/]\n",
		{"www", "2001:db8::1"}: "url: https://www/a\nargs: [-H, 2001:db8::1, http://[2001:db8::1]/]\n",
	} {
		if got := ForHost(text, names[0], names[1]); got != want {
			t.Errorf("%q: got %q, want %q", names, got, want)
		}
	}
}

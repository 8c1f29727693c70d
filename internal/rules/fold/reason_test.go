package fold

import "testing"

func TestReason(t *testing.T) {
	for output, want := range map[string]string{
		"FAIL status is 503":     "status is 503",
		"[FAIL] no route":        "no route",
		"FAIL: no route":         "no route",
		"CRITICAL - disk full":   "disk full",
		"WARNING -3 days":        "-3 days",
		"FAIL":                   "FAIL",
		"FAIL ":                  "FAIL ",
		"FAILED to connect":      "FAILED to connect",
		"the test said FAIL now": "the test said FAIL now",
	} {
		if got := Reason(output); got != want {
			t.Errorf("%q: got %q, want %q", output, got, want)
		}
	}
}

func TestUsualIgnoresHostsAndMeasurements(t *testing.T) {
	all := [][2]string{{"a", ""}, {"b", ""}, {"c", ""}, {"feed", "too many requests"}, {"s1", "s1 has 12 MB left"}, {"s2", "s2 has 3 MB left"}}
	usual, reasons := Usual(all, func(o [2]string) (string, string) { return o[0], o[1] })
	if len(usual) != 2 || usual[0][0] != "s1" || reasons != 2 {
		t.Errorf("got %q, and %d reasons", usual, reasons)
	}
}

func TestRepeats(t *testing.T) {
	for _, c := range []struct {
		output, reason string
		want           bool
	}{
		{"FAIL refused after 2 ms", "refused after 31 ms", true},
		{"FAIL no reply within 4.1 s", "no reply within 4.0 s", true},
		{"FAIL 30 s behind", "90 s behind", false},
	} {
		if Repeats(c.output, c.reason) != c.want {
			t.Errorf("%q and %q: want %t", c.output, c.reason, c.want)
		}
	}
}

func TestAboutHost(t *testing.T) {
	for reason, want := range map[string]string{
		`https://acme.example/ answered "200 OK" in 84 ms`:             `answered "200 OK" in 84 ms`,
		`http://acme.example/health answered "200 OK"`:                 `/health answered "200 OK"`,
		`https://acme.example:8443/ answered "200 OK"`:                 `port 8443 answered "200 OK"`,
		`https://acme.example redirects to https://www.acme.example`:   `redirects to https://www.acme.example`,
		`certificate of acme.example expires in 9 days`:                `certificate expires in 9 days`,
		`domain acme.example expires in 200 days (2027-07-27)`:         `domain expires in 200 days (2027-07-27)`,
		`connect to acme.example port 443: 192.0.2.1: refused`:         `connect to port 443: 192.0.2.1: refused`,
		`certificate of www.acme.example expires in 9 days`:            `certificate of www.acme.example expires in 9 days`,
		`https://acme.example.net/ answered "200 OK"`:                  `https://acme.example.net/ answered "200 OK"`,
		`smtp answered "220 acme.example ESMTP"`:                       `smtp answered "220 acme.example ESMTP"`,
		`status is 503, want 2xx; after a redirect to //acme.example/`: `status is 503, want 2xx; after a redirect to //acme.example/`,
	} {
		if got := AboutHost(reason, "acme.example"); got != want {
			t.Errorf("%q: got %q, want %q", reason, got, want)
		}
	}
}

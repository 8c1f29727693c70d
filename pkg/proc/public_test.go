package proc

import "testing"

func TestBeatsURL(t *testing.T) {
	for _, c := range []struct {
		env   Env
		want  string
		local bool
	}{
		{Env{HTTPListen: "127.0.0.1:8080"}, "http://127.0.0.1:8080", true},
		{Env{HTTPListen: HTTPOff}, "", false},
		{Env{HTTPListen: "127.0.0.1:8080", HTTPURL: "https://example.com/monitor"}, "https://example.com/monitor", false},
		{Env{HTTPListen: HTTPOff, PublicListen: "192.0.2.1:8081"}, "http://192.0.2.1:8081", false},
		{Env{PublicListen: ":8081", HTTPURL: "https://mon1.example.com:8443", HTTPCert: "cert"}, "https://mon1.example.com:8081", false},
	} {
		if got, local := c.env.BeatsURL(); got != c.want || local != c.local {
			t.Errorf("%s, local: %v; want %s, %v", got, local, c.want, c.local)
		}
	}
}

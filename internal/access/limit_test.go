package access

import (
	"net/http/httptest"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
)

// Once a limit is used up, a node allows one more attempt for each period.
func TestPaceOfEachLimit(t *testing.T) {
	logIn := func(n *node, token string) error { return n.LogIn(httptest.NewRecorder(), request("/"), token) }
	for _, c := range []struct {
		name    string
		atOnce  int
		every   time.Duration
		attempt func(*provider, *node) error
	}{
		{"failed logins", 10, 6 * time.Second, func(_ *provider, n *node) error { return logIn(n, "wrong") }},
		{"logins", 100, time.Minute, func(_ *provider, n *node) error { return logIn(n, tokenOf(n.o.Key(), "ann")) }},
		{"changes", 100, 100 * time.Millisecond, func(_ *provider, n *node) error { return n.Write(Person{Name: "ann"}) }},
		{"returns from the provider", 60, time.Second, func(p *provider, n *node) error {
			back, _ := p.begin(n)
			back.URL.RawQuery += "&error=server_error" // That is no failed login.
			_, err := n.EndSignOn(httptest.NewRecorder(), back)
			return err
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				p, n, _ := signOnNodes(t)
				allowed := func() (count int) {
					for count <= c.atOnce && !refusal.Is(c.attempt(p, n), refusal.TooOften) {
						count++
					}
					return count
				}
				first := allowed()
				time.Sleep(3 * c.every)
				if later := allowed(); first != c.atOnce || later != 3 {
					t.Errorf("%d at once and %d after %v, want %d and 3", first, later, 3*c.every, c.atOnce)
				}
			})
		})
	}
}

package dashboard

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Waiting for the rest of a form is no work, so it keeps nobody else out.
func TestUnfinishedForms(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		var waiting sync.WaitGroup
		defer waiting.Wait()
		for range mostRequests {
			body, sender := io.Pipe()
			defer sender.Close()
			r := httptest.NewRequest(http.MethodPost, "http://localhost/login", body)
			r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
			waiting.Go(func() { s.d.ServeHTTP(httptest.NewRecorder(), r) })
			_, err := io.WriteString(sender, "token=") // It returns when the page has read that.
			must(t, err)
		}
		for _, res := range []answer{s.get("/status"), s.get("/login"), s.post(answerPath+"x", nil, nil)} {
			if strings.Contains(res.body, "busy") {
				t.Errorf("%d %s", res.code, res.body)
			}
		}
	})
}

// The page adds no check that no node could run.
func TestAddNeedsAPlugin(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ring := bustest.NewRing(t)
		s := newStage(t, Options{Key: func() *key.Ring { return ring }, Config: t.TempDir(), Tests: []Test{{"https", ""}, {"ping", ""}}})
		ann := s.logIn(token(t, ring, "ann", time.Now()))
		add := func(test string) answer {
			must(t, s.bus.Publish(&events.Presence{
				Node: "fra", Site: "fra", Version: "test", Instance: "i", Plugins: []string{"https"}, Withheld: []events.Withheld{{Plugin: "ping", Why: "it may not send pings"}},
			}))
			s.until("/api/nodes", "it may not send pings")
			return s.post("/do/add", url.Values{"host": {"www.example.com:8443"}, "test": {test}}, ann)
		}
		if res := add("ping"); res.code != http.StatusBadRequest || !strings.Contains(res.body, "it may not send pings") {
			t.Errorf("ping: %d\n%s", res.code, res.body)
		}
		if res := add("https"); res.code != http.StatusSeeOther {
			t.Errorf("https: %d\n%s", res.code, res.body)
		}
	})
}

func TestSilenceForDays(t *testing.T) {
	t.Parallel()
	r := httptest.NewRequest(http.MethodPost, "/do/silence", nil)
	r.SetPathValue("order", string(events.OrderSilence))
	r.PostForm = url.Values{"pattern": {"www.*"}, "for": {"2d"}}
	if o, err := (&Dashboard{o: Options{Now: time.Now}}).order(r, "ann"); err != nil || o.For.Duration() != 48*time.Hour {
		t.Errorf("%+v, %v", o, err)
	}
}

package dashboard

import (
	"net/http"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/key"
	"github.com/dmonitor/dmonitor/services/arbiter/alerts"
)

func TestAPersonRaisesAndClosesAnAlert(t *testing.T) {
	t.Parallel()
	ring := bustest.NewRing(t)
	s := newStage(t, Options{Key: func() *key.Ring { return ring }})
	s.configure(events.Check{Host: "Shop", Test: "http"})
	var tasks sync.WaitGroup
	keeper := alerts.New(alerts.Options{Bus: s.bus, Node: "n0", Data: t.TempDir()})
	keeper.Majority(true)
	must(t, keeper.Start(t.Context(), &tasks))
	t.Cleanup(tasks.Wait)
	ann := s.logIn(token(t, ring, "ann", time.Now()))

	form := url.Values{"host": {"shop"}, "title": {"No <b>orders</b>"}, "to": {"stranger@example.com"}}
	if got := s.post("/do/alert", form, ann); got.code != http.StatusUnprocessableEntity || !strings.Contains(got.body, `value="No &lt;b&gt;orders&lt;/b&gt;"`) {
		t.Fatalf("an unknown recipient: %d; want 422, and the form as it was written:\n%s", got.code, got.body)
	}
	form.Del("to")
	got := s.post("/do/alert", form, ann)
	_, check, ok := strings.Cut(got.header.Get("Location"), "check/")
	if !ok || !strings.HasPrefix(check, "Shop/") {
		t.Fatalf("raised: %d to %q; want the page of an alert of Shop, as the checks spell it:\n%s", got.code, got.header.Get("Location"), got.body)
	}
	s.until("/check/"+check, "No &lt;b&gt;orders")
	closing := filled(t, s.with("/check/"+check, ann).body, "/do/resolve")
	closing.Set("because", "fixed")
	if got := s.post("/do/resolve", closing, ann); got.code != http.StatusSeeOther {
		t.Fatalf("closed: %d\n%s", got.code, got.body)
	}
	s.until("/check/"+check, "This alert has ended")
	if got := s.post("/do/resolve", closing, ann); got.code != http.StatusNotFound {
		t.Errorf("closed again: %d, want 404", got.code)
	}
}

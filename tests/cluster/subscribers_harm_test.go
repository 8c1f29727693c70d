//go:build cluster

package cluster

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// A failing account is one problem that can wait. A flood at the form keeps out no beat, no alert, and nobody who wants to leave.
// The test isn't parallel: beside five other clusters, the flood leaves its own node too little processor time to answer within 8 s.
// For the same reason, only "make test-flood" runs it.
func TestSubscribersCostOperatorsNothing(t *testing.T) {
	const ann, alertKey = "ann" + rig.Customers, "script-0123456789"
	s := rig.SetShop(t, "../..", 3, map[string]string{rig.KeyFile: key.New(), "hosts.d/job.example.com/backup": "expect: every 1h\n"})
	n := s.Nodes[0]
	rig.WritePing(t, n.Etc())
	n.WritePrivate("inbound.d/script", "recipients: ops@example.com\nkey: "+alertKey)
	s.OfferMail(s.Post.URL(0)+"?tls=required", "") // The server has no TLS.
	s.Start()
	submit(t, s.PageURL(n)+"subscribe", "email="+ann)
	wantFailingAccount(t, s)
	s.OfferMail(s.Post.URL(0), "")
	link := s.AwaitMail(ann, "Confirm").Link(subscriber.Unsubscribe)
	rig.Until(t, "the problem is over", func() bool {
		out, code := n.Run("status")
		return code == 0 && !strings.Contains(out, accountFails)
	})

	defer floodForm(t, s.PageURL(n)+"subscribe")()
	public := "http://" + n.Addr + ":8081"
	for _, r := range []struct{ what, url, body string }{
		{"a beat", public + rig.BeatPath("job.example.com/backup"), ""},
		{"an alert", public + "/alerts/" + alertKey, `{"id":"1","host":"db1","title":"Full","status":"firing"}`},
		{"unsubscribing", link, oneClick},
	} {
		began := time.Now()
		if code, body := rig.Submit(r.url, r.body, ""); code != http.StatusOK {
			t.Fatalf("%s during the flood: %d %s", r.what, code, body)
		}
		t.Logf("%s took %v", r.what, time.Since(began))
	}
	s.AwaitMail("ops@example.com", "DOWN Full")
	s.WantNoAddressLogged()
}

const accountFails = "the status page shop can't send mail to its subscribers"

func wantFailingAccount(t *testing.T, s *rig.Shop) {
	t.Helper()
	for _, n := range s.Nodes {
		rig.Until(t, "the metric has the problem", func() bool {
			_, body := n.Get("/metrics")
			return strings.Contains(body, `dmonitor_problems{kind="subscribers",urgent="false"} 1`)
		})
		rig.Until(t, "/readyz lists it without failing", func() bool {
			code, body := n.Get("/readyz")
			return code == http.StatusOK && strings.Contains(body, "subscribers")
		})
	}
	var out string
	// Each node tries the account once, and stores its own name with the failure. For a moment, the nodes may have read different names.
	rig.Until(t, "status shows one problem that can wait", func() bool {
		var code int
		out, code = s.Nodes[1].Run("status")
		return code == 0 && strings.Count(out, accountFails) == 1
	})
	t.Log(out)
}

// floodForm enters new addresses from many visitors, over more connections than the listener has room for. It returns once the node has taken
// some and refused many.
func floodForm(t *testing.T, url string) (stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	var visitors sync.WaitGroup
	var sent, taken, refused atomic.Int64
	for i := range 600 {
		visitors.Go(func() {
			for ctx.Err() == nil {
				switch code, _ := rig.Submit(url, fmt.Sprint("email=stranger", sent.Add(1), rig.Customers), fmt.Sprintf("2001:db8:%x::1", i)); code {
				case http.StatusOK:
					taken.Add(1)
				case http.StatusTooManyRequests:
					refused.Add(1)
				}
			}
		})
	}
	rig.Until(t, "the flood is under way", func() bool { return taken.Load() > 0 && refused.Load() > 500 })
	return func() {
		cancel()
		visitors.Wait()
		t.Logf("of %d forms, %d were taken and %d refused as too many", sent.Load(), taken.Load(), refused.Load())
	}
}

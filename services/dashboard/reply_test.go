package dashboard

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAFailedReplyNeedsALogin(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ring := bustest.NewRing(t)
		s := newStage(t, Options{Key: func() *key.Ring { return ring }})
		c := events.Check{Host: "www.example.com", Test: "http"}
		s.configure(c)
		keyless := newStage(t, Options{Bus: s.bus})
		s.until("/", c.Host)
		keyless.until("/", c.Host)
		must(t, s.bus.Publish(&events.Result{
			ID: "1", Node: "fra", Site: "fra", Check: c, Status: events.Fail, Output: "status 503", Started: time.Now(), Reply: "<i>no database",
		}))
		ann := s.logIn(token(t, ring, "ann", time.Now()))
		for _, page := range []string{"/check/", "/why/"} {
			path := page + c.String()
			testkit.Eventually(t, path+" has the reply", func() bool { return strings.Contains(s.with(path, ann).body, "&lt;i&gt;no database") })
			for _, open := range []string{path, "/api" + path} {
				if strings.Contains(keyless.until(open, "status 503"), "no database") {
					t.Errorf("%s has the reply without a login", open)
				}
			}
		}
	})
}

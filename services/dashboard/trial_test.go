package dashboard

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// An operator sends test notifications on the page. Results that take long come later, and nobody can start another test meanwhile.
func TestTrialOnThePage(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ring := bustest.NewRing(t)
		s := newStage(t, Options{Key: func() *key.Ring { return ring }})
		s.configure(www)
		var node string
		testkit.Eventually(t, "the member answers in time", func() bool {
			members, err := s.bus.AskMembers(t.Context())
			must(t, err)
			for _, m := range members {
				node = m.Name
			}
			return node != ""
		})
		go func() {
			for t.Context().Err() == nil {
				s.present(node, nil)
				s.present("prober", nil) // It has no mailer, so nobody waits for it.
				time.Sleep(time.Second)
			}
		}()
		time.Sleep(2 * time.Second) // The page hears of the nodes.
		asked, slow := make(chan events.Trial, 4), make(chan struct{})
		sub, err := s.bus.AnswerTrials(func(about events.Trial, answer func(events.TrialResult)) {
			answer(events.TrialResult{Node: node, Left: 1})
			asked <- about
			go func() {
				<-slow
				answer(events.TrialResult{Node: node, Recipient: about.Recipients[0], Failure: "451 <later>", Remedy: "Wait"})
			}()
		})
		must(t, err)
		t.Cleanup(sub.Stop)
		s.until("/notices/test", "/do/notify")
		if body := s.with("/notices/test", s.logInViewer()).body; !strings.Contains(body, "Only operators may send a test") {
			t.Errorf("a viewer sees\n%s", body)
		}

		to := url.Values{"recipient": {"ops@example.com"}, "back": {trialsPath}}
		if res := s.post("/do/notify", to, nil); res.code != http.StatusForbidden || len(asked) > 0 {
			t.Fatalf("a stranger sends a test: %d", res.code)
		}
		ann := s.logIn(token(t, ring, "ann", time.Now()))
		testkit.Eventually(t, "the page offers the recipient", func() bool { return strings.Contains(s.with(trialsPath, ann).body, "<option>ops@example.com</option>") })
		for _, wrong := range []string{"", "somebody@example.com"} {
			if res := s.post("/do/notify", url.Values{"recipient": {wrong}}, ann); res.code != http.StatusBadRequest || len(asked) > 0 {
				t.Errorf("a test to %q: %d", wrong, res.code)
			}
		}

		began := time.Now()
		if res := s.post("/do/notify", to, ann); res.code != http.StatusSeeOther || res.to != trialsPath {
			t.Fatalf("%d to %q\n%s", res.code, res.to, res.body)
		}
		if took := time.Since(began); took > testrun.Patience()/2 {
			t.Errorf("the form took %v", took)
		}
		if about := <-asked; about.By != "ann" || len(about.Recipients) != 1 || about.Recipients[0] != "ops@example.com" {
			t.Errorf("asked for %+v", about)
		}
		if body := s.with(trialsPath, ann).body; !strings.Contains(body, "Waiting for results") || strings.Count(body, ">waiting</td>") != 1 {
			t.Errorf("meanwhile:\n%s", body)
		}
		if res := s.post("/do/notify", url.Values{"recipient": {everybody}}, ann); res.code != http.StatusSeeOther || len(asked) > 0 {
			t.Errorf("another test meanwhile: %d", res.code)
		}
		close(slow)
		s.until(trialsPath, "1 of 1 not delivered", "451 &lt;later&gt;. Wait.")
		if res := s.post("/do/notify", url.Values{"recipient": {everybody}}, ann); res.code != http.StatusSeeOther || len(asked) != 1 {
			t.Errorf("another test afterwards: %d", res.code)
		}
	})
}

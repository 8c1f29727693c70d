package dashboard

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAnswerBetweenTwoCrashes(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ring := bustest.NewRing(t)
		s := newStage(t, Options{Key: func() *key.Ring { return ring }})
		ssh := events.Check{Host: "www.example.com", Test: "ssh"}
		s.configure(ssh)
		o := s.open(ssh, "refused")
		end := o
		end.Event, end.ID, end.Time = events.Closed, events.EventID(o.Outage, events.Closed), time.Now()
		end.Votes = []events.NodeVote{{Node: "fra", Site: "fra", Vote: events.Up, Status: events.OK, Time: end.Time}}
		last, err := s.bus.LastOutage(t.Context(), ssh)
		must(t, err)
		_, err = s.bus.Propose(t.Context(), end, last.Seq)
		must(t, err)
		s.until("/check/www.example.com/ssh", "acknowledge it to stop the escalation")
		own := answerPath + ring.AnswerToken(key.Answer{Recipient: "ops@example.com", Outage: o.Outage, Expires: time.Now().Add(time.Hour)})
		s.until(own, "www.example.com/ssh was DOWN", ">Acknowledge as ops@example.com</button>")
		if got := s.send(http.MethodPost, own, nil); got.code != http.StatusOK || !strings.Contains(got.body, "each outage counts alone") {
			t.Errorf("got %d\n%s", got.code, got.body)
		}
		if n, by := s.acknowledged(o); n != 1 || by != "ops@example.com" {
			t.Errorf("%d remarks, by %s", n, by)
		}
	})
}

package mailer

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/remarkcode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// An acknowledgement is a reply's by its code, whatever a person has written. An older mailer knows it by the words that we still write.
func TestNonsenseInTheAcknowledgementOfAReply(t *testing.T) {
	for _, c := range []struct {
		code, reason string
		want         int
	}{{remarkcode.SMS, "nonsense", 1}, {remarkcode.Plain, bySMS, 0}, {"", bySMS, 1}} {
		is := bus.Answered{
			By:    &events.Remark{Code: c.code, Reason: c.reason, Time: time.Now()},
			Event: events.Opened,
		}
		if got := acknowledgedSince([]bus.Answered{is}, is.By.Time); len(got) != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

package alert_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAnOutageSaysWhyItBeganAndEnded(t *testing.T) {
	t.Parallel()
	paused := resolve("a")
	paused.Reason = "has paused it"
	for _, c := range []struct {
		end           alert.Report
		event, reason string
	}{
		{resolve("a"), "closed", "resolved by prom"},
		{paused, "removed", "prom has paused it"},
		{alert.Report{Action: alert.Close, Check: alert.CheckOf(fire("a")), By: "ann"}, "removed", "closed by ann"},
	} {
		a := newArbiter(t, small)
		a.commit(fire("a"), c.end)
		opened, ended := a.last("opened").Outage, a.last(c.event).Outage
		a.want(opened.Reason, "reported by prom")
		a.want(ended.Reason, c.reason)
		if hasVote := len(ended.Votes) > 0; hasVote != (c.event == "closed") || ended.Round == opened.Round || ended.ID == opened.ID {
			t.Errorf("%+v", ended)
		}
	}
}

func TestAnOutageSaysIfItNeverExpires(t *testing.T) {
	t.Parallel()
	manual := expiring("a", time.Hour)
	manual.Alert.Manual = true
	for name, c := range map[string]struct {
		report alert.Report
		limits alert.Limits
		want   bool
	}{
		"without a time": {fire("a"), small, true},
		"with a time":    {expiring("a", time.Hour), small, false},
		"of a person":    {manual, small, true},
		"an overflow":    {fire("a"), alert.Limits{}, false},
	} {
		a := newArbiter(t, c.limits)
		a.commit(c.report)
		if got := a.last("opened").Outage.Alert.NoExpiry; got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

func TestAWarningThatComesBackWithinADayIsNoNews(t *testing.T) {
	t.Parallel()
	for pause, isNews := range map[time.Duration]bool{alert.Memory - 1: false, alert.Memory: true} {
		a := newArbiter(t, small)
		a.commit(warn("a"), resolve("a"))
		first := a.last("warning").Finding
		a.jump(pause - alert.Tick)
		a.commit(warn("a"))
		if got := a.last("warning").Finding.Noted.After(first.Noted); got != isNews {
			t.Errorf("after %v, it is news: %t", pause, got)
		}
	}
}

func TestAnEndedWarningKeepsOnlyItsTitle(t *testing.T) {
	t.Parallel()
	a, r := newArbiter(t, small), warn("a")
	r.Alert.Description = "95 %"
	r.Alert.Severity = "info"
	a.commit(r, resolve("a"))
	text := a.last("calmed").Finding.Alert
	a.want(fmt.Sprintf("%s, %s, %q", text.Title, text.Severity, text.Description), `The disk is full, info, ""`)
}

func TestAnAcknowledgementNamesItsSender(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, small)
	a.commit(fire("a"), acknowledge("a"))
	r := a.last("remark").Remark
	a.want(r.By+": "+r.Reason, "prom: acknowledged in prom")
}

// A record has only the latest text.
func TestEachEventHasTheSeverityOfItsFiring(t *testing.T) {
	t.Parallel()
	a, mild, grave := newArbiter(t, small), warn("a"), fire("a")
	mild.Alert.Severity = "info"
	grave.Alert.Severity = "critical"
	a.commit(mild, grave)
	a.want(a.last("warning").Finding.Alert.Severity, "info")
	a.want(a.last("opened").Outage.Alert.Severity, "critical")
}

// A removal would end flapping and crash loops.
func TestAResolveWithACaveatIsARecovery(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, small)
	a.commit(fire("a"))
	r := resolve("a")
	r.Caveat = "no data"
	a.commit(r)
	o := a.last("closed").Outage
	a.want(o.Reason, "resolved by prom: no data")
	if err := o.Validate(); err != nil || o.Votes[0].Status != events.Warning || o.Votes[0].Output != r.Caveat {
		t.Error(o.Votes, err)
	}
}

package trouble_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

func covered(hosts ...string) trouble.Covered {
	return trouble.Covered{Is: func(c events.Check) bool { return slices.Contains(hosts, c.Host) }}
}

func TestByDefaultACheckIsBlindForFiveMinutes(t *testing.T) {
	w := newWorldWith(t, 2, trouble.DefaultRules())
	there(w)
	w.all(blind("a"))
	w.pass(5*time.Minute - time.Second)
	w.wantLog()
	w.pass(time.Second)
	w.wantLog("began blind 1")
	w.all(notBlind("a"))
	w.pass(trouble.DefaultGrace)
	w.wantLog("began blind 1", "ended blind")
}

func TestACoveredCheckCountsOnlyAfterwards(t *testing.T) {
	w := newWorld(t, 2)
	there(w)
	w.all(covered("a"))
	w.all(blind("a"))
	w.all(blind("b"))
	w.pass(time.Hour)
	w.wantLog("began blind 1")
	w.all(notBlind("b"))
	w.pass(time.Hour)
	w.wantLog("began blind 1", "ended blind")
	if got := w.log[1].Reason; !strings.HasSuffix(got, "except for 1 check in a silence or maintenance") {
		t.Errorf("the end says %q", got)
	}
	w.all(covered())
	w.pass(29 * time.Second)
	w.wantLog("began blind 1", "ended blind")
	w.pass(time.Second)
	w.wantLog("began blind 1", "ended blind", "began blind 1")
}

// Otherwise a check that is silenced for weeks would keep the trouble open, and nobody would hear of it afterwards.
func TestASilenceEndsTheTroubleForItsTime(t *testing.T) {
	w := newWorld(t, 1)
	there(w)
	w.all(blind("a"))
	w.pass(time.Minute)
	w.all(covered("a"))
	w.pass(29 * time.Second)
	w.wantLog("began blind 1")
	w.pass(time.Hour)
	w.all(covered())
	w.pass(time.Hour)
	w.wantLog("began blind 1", "ended blind", "began blind 1")
	if got := troublecode.Code(w.log[1].Code); got != troublecode.Covered {
		t.Errorf("the end has the code %q", got)
	}
}

func TestAnArbiterWithoutResultsEndsNothingForASilence(t *testing.T) {
	w := newWorld(t, 1)
	there(w)
	w.all(blind("a"))
	w.pass(time.Minute)
	w.arbiters[0].boot()
	there(w)
	w.all(covered("a"))
	w.pass(time.Hour)
	w.wantLog("began blind 1")
	w.all(blind("a"))
	w.pass(time.Minute)
	w.wantLog("began blind 1", "ended blind")
}

func TestBlindGivesTheReasonThatMostChecksShare(t *testing.T) {
	w := newWorld(t, 1)
	there(w)
	odd := blind("a")
	odd.Check.Reason = "no node has the plugin"
	for _, b := range []trouble.Blind{odd, blind("b"), blind("c")} {
		w.all(b)
	}
	w.pass(time.Minute)
	if got := w.log[0].Reason; !strings.Contains(got, "for example b/ssh: only fra") {
		t.Errorf("the reason is %q", got)
	}
}

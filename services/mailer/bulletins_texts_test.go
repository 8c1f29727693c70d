package mailer

import (
	"errors"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/digest"
)

// storeResult returns when the bus has a result as the latest one of ssh.
func storeResult(t *testing.T, b *bus.Bus, status events.Status, output string) {
	t.Helper()
	r := &events.Result{ID: string(status), Node: "fra", Site: "fra", Check: ssh, Status: status, Output: output, Started: time.Now()}
	testkit.Eventually(t, "the result is stored", func() (stored bool) {
		err := errors.Join(b.Publish(r), b.EachLastResult(t.Context(), func(last bus.Arrived) { stored = last.Output == output }))
		return err == nil && stored
	})
}

// warnedOfDisk returns a mailer that knows a warning of ssh, whose latest result is "disk 97%".
func warnedOfDisk(t *testing.T) (*Mailer, events.Finding) {
	t.Helper()
	m, _ := idle(t, faketime.Member(t).Bus(0), "")
	f := warnFinding(ssh.Host, time.Now().Add(-time.Hour))
	f.Check = ssh
	m.warned.put(f)
	storeResult(t, m.bus, events.Warning, "disk 97%")
	return m, f
}

func TestWarningHasTheTextOfItsLatestResult(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		m, f := warnedOfDisk(t)
		if got := m.latestWarnings(t.Context(), []digest.Finding{{Finding: f}}); got[ssh] != "disk 97%" {
			t.Errorf("the latest texts are %v", got)
		}
	})
}

func TestFailureIsNotQuotedAsTheWarningBeforeIt(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		m, _ := warnedOfDisk(t)
		storeResult(t, m.bus, events.Fail, "disk full")
		opened := time.Now().Add(time.Minute)
		if got := m.warningBefore(outageOf(ssh, "r1", events.Opened, opened, opened)); got.Output != "disk 97%" {
			t.Errorf("the warning was %q", got.Output)
		}
	})
}

func TestRepeatedFailuresAreTheWarningBeforeAnOutage(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		m, f := warnedOfDisk(t)
		opened := time.Now().Add(time.Minute)
		outage := outageOf(ssh, "r1", events.Opened, opened, opened)
		f.Kind = events.FindingFlaky
		f.Output = "failed 12 of its last 36 runs"
		m.warned.put(f)
		if got := m.warningBefore(outage); got.Output != f.Output {
			t.Errorf("the warning was %q", got.Output)
		}
		f.Ended = time.Now()
		m.warned.put(f)
		if got := m.warningBefore(outage); got.Output != "disk 97%" {
			t.Errorf("after their end, the warning was %q", got.Output)
		}
	})
}

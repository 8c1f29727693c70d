package prober

import (
	"context"
	"net/netip"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/others"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
)

var badAddress, goodAddress = netip.MustParseAddr("2001:db8::7"), netip.MustParseAddr("192.0.2.7")

// halfBroken stands for a host with one bad address. It sends nothing, and its surveys last until they are released.
type halfBroken struct {
	Runner
	surveys chan surveyCall
	release chan struct{}
}

type surveyCall struct {
	run     events.Run
	secrets []plugin.Secret
}

func (r halfBroken) Run(ctx context.Context, run events.Run, secrets ...plugin.Secret) plugin.Answer {
	v := plugin.Verdict{Status: events.Fail, Probe: &events.Probe{Address: badAddress, Failed: events.PhaseAnswer, Named: []netip.Addr{goodAddress, badAddress}}}
	v.Repeatable = true
	if slices.Contains(run.Args, others.EachAddress) {
		r.surveys <- surveyCall{run, secrets}
		select {
		case <-r.release:
		case <-ctx.Done():
		}
		v = plugin.Verdict{Status: events.Warning, Probe: &events.Probe{Address: goodAddress, Others: []events.Attempt{{Address: badAddress, Failed: events.PhaseAnswer}}}}
	}
	return plugin.Answer{Started: time.Now(), Verdict: v}
}

// The node has one slot.
func TestTheOtherAddressesAreTriedInTheBackground(t *testing.T) {
	t.Parallel()
	b, results := bustest.New(t, 1).Bus(0), make(chan events.Result, 10)
	if _, err := bus.Subscribe(b, events.AllResults, func(r events.Result) { results <- r }); err != nil {
		t.Fatal(err)
	}
	p, err := New(Options{
		Bus: b, Node: "tokyo", PluginDirs: []string{t.TempDir()}, Concurrency: 1,
		Secrets: func(string) (events.SecretValue, error) { return events.SecretValue{}, nil },
		Editors: func() confdir.Editors {
			return confdir.Editors{Deny: []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}, Secrets: []string{"token"}}
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	r := halfBroken{surveys: make(chan surveyCall, 10), release: make(chan struct{})}
	p.runner = r
	jobs := 0
	next := func() events.Result {
		jobs++
		p.handleJob(t.Context(), events.Job{ID: strconv.Itoa(jobs), Run: run("https").Restricted().WithSecrets([]string{"token"}), Interval: events.Millis(time.Minute)})
		testkit.Eventually(t, "a result comes", func() bool { return len(results) > 0 })
		got := <-results
		if got.Status != events.Fail {
			t.Fatalf("the result is %+v", got)
		}
		return got
	}
	next()
	testkit.Eventually(t, "a survey begins", func() bool { return len(r.surveys) == 1 })
	if got := next(); got.Probe.Others != nil {
		t.Errorf("before the survey has ended: %+v", got.Probe)
	}
	close(r.release)
	testkit.Eventually(t, "a failure has the other address", func() bool {
		return slices.Equal(next().Probe.Others, []events.Attempt{{Address: goodAddress}})
	})
	got := <-r.surveys
	keepsLimits := got.run.Plugin == events.RestrictedPlugin && got.run.Args[0] == "--deny-network=10.0.0.0/8"
	if !keepsLimits || len(got.secrets) != 1 || len(r.surveys) > 0 {
		t.Errorf("the survey ran as %+v, and %d more times", got, len(r.surveys))
	}
}

func TestWhichFailureIsRepeated(t *testing.T) {
	t.Parallel()
	b := bustest.New(t, 1).Bus(0)
	for _, c := range []struct {
		rule       string
		repeatable bool
		interval   time.Duration
		want       int
	}{
		{"it is harmless", true, 5 * time.Minute, 1},
		{"the plugin doesn't say so", false, time.Minute, 0},
		{"the next job comes too late", true, time.Hour, 0},
		{"no job comes", true, 0, 0},
	} {
		p, err := New(Options{Bus: b, Node: "tokyo", PluginDirs: []string{t.TempDir()}, Concurrency: 1})
		if err != nil {
			t.Fatal(err)
		}
		r := halfBroken{surveys: make(chan surveyCall, 1), release: make(chan struct{})}
		close(r.release)
		p.runner = r
		check := run("https")
		if c.interval > 0 {
			p.last.recordRequest(check.Check, c.interval, time.Now())
		}
		v := r.Run(t.Context(), check).Verdict
		v.Repeatable = c.repeatable
		p.survey(t.Context(), check, v)
		p.runs.Wait()
		if len(r.surveys) != c.want {
			t.Errorf("%s: %d surveys", c.rule, len(r.surveys))
		}
	}
}

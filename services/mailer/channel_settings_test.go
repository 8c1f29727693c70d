package mailer

import (
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAWrongSettingStopsNoPager(t *testing.T) {
	for name, value := range map[string]string{"priority": "loud", "answers": "{{secret.gone}}", "colour": "red"} {
		t.Run(name, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				var pushed atomic.Bool
				ntfy := memnet.Server(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					if body, _ := io.ReadAll(r.Body); strings.Contains(string(body), "DOWN") {
						pushed.Store(true)
					}
					_, _ = io.WriteString(w, `{"id": "a1", "event": "message"}`)
				}))
				t.Cleanup(ntfy.Close)
				b, now := faketime.Member(t).Bus(0), time.Now()
				check := events.Definition{Check: ssh, Plugin: "ssh", Timeout: events.Millis(time.Second), Interval: events.Millis(time.Hour), Agree: 2}
				files := events.Contribution{Node: "fra", Time: now, Checks: []events.Definition{check}, Recipients: []events.Recipient{{Address: "ntfy/ann"}}}
				if err := b.PutContribution(t.Context(), files); err != nil {
					t.Fatal(err)
				}
				m, _ := startMailer(t, defaultTiming, b, "mailer-1", transportTo(t, "smtp://localhost", "127.0.0.1:1"), io.Discard, func(o *Options) {
					o.Config = t.TempDir()
					o.Settings = func(events.Recipient) (events.ChannelSettings, error) {
						return events.ChannelSettings{URL: ntfy.URL + "/ann", Values: map[string]string{name: value}}, nil
					}
				})
				commit(t, b, outageOf(ssh, "r1", events.Opened, now, now), 0)
				testkit.Eventually(t, "the push has come", pushed.Load)
				problems := m.channels.problems(time.Now())
				p := problems["setting ntfy/ann"]
				if len(problems) != 1 || p.Urgent || problem.Code(p.Code) != problem.SettingLeftOut || !strings.Contains(p.Text, name) {
					t.Errorf("the problems are %+v", problems)
				}
			})
		})
	}
}

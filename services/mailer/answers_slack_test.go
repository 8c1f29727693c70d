package mailer

import (
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels/slacktest"
)

// slackTeam is a mailer whose recipients share one app. Each has its own app-level token.
type slackTeam struct {
	*slacktest.Server
	t     *testing.T
	b     *bus.Bus
	m     *Mailer
	found *problemtest.List
}

func newSlackTeam(t *testing.T, settings ...string) *slackTeam {
	return newSlackTeamOn(t, faketime.Member(t).Bus(0), settings...)
}

func newSlackTeamOn(t *testing.T, b *bus.Bus, settings ...string) *slackTeam {
	s := &slackTeam{t: t, b: b, found: &problemtest.List{}}
	s.Server = slacktest.New(t, map[string]string{"ann@example.com": "UANN", "bob@example.com": "UBOB"})
	ring := bustest.NewRing(t)
	s.m, _ = startMailer(t, defaultTiming, s.b, "mailer-1", transportTo(t, "smtp://localhost", "127.0.0.1:1"), io.Discard, func(o *Options) {
		o.Key = func() *key.Ring { return ring }
		o.Problems = s.found
		o.Settings = func(r events.Recipient) (events.ChannelSettings, error) {
			return s.Settings(append([]string{"answers", slacktest.AppToken + r.Address}, settings...)...), nil
		}
	})
	return s
}

func (s *slackTeam) down(host string) events.Outage {
	o := outageOf(events.Check{Host: host, Test: "ssh"}, host, events.Opened, time.Now(), time.Now())
	commit(s.t, s.b, o, 0)
	return o
}

func (s *slackTeam) message(n int) slacktest.Message {
	s.t.Helper()
	testkit.Eventually(s.t, "the message is there", func() bool { return len(s.Now().Messages) > n })
	return s.Now().Messages[n]
}

func (s *slackTeam) press(m slacktest.Message, button int, want string) {
	s.t.Helper()
	testkit.Eventually(s.t, "the mailer listens", func() bool { return s.Now().Listening == 1 })
	time.Sleep(time.Second) // A person presses later than the last thing happened.
	before := len(s.Now().Replies)
	s.Press(m, button, "annika")
	testkit.Eventually(s.t, "she gets a reply", func() bool { return len(s.Now().Replies) > before })
	if got := s.Now().Replies[before]; !strings.Contains(got, want) {
		s.t.Errorf("got %q, want %q", got, want)
	}
}

// Two recipients of one app share a connection. "Remind me" ends, and doesn't undo an acknowledgement.
func TestSlackButtons(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newSlackTeam(t)
		addRecipients(t, s.b, "slack/ops", "slack/web")
		o := s.down("www")
		first, second := s.message(0), s.message(1)
		s.press(first, 1, "A reminder comes in 1")
		is := answered(t, func() (bus.Answered, error) { return s.b.FindOutage(t.Context(), o.Outage) })
		if is.By == nil || is.By.Ends.Sub(is.By.Time).Round(time.Minute) != time.Hour {
			t.Errorf("got %+v", is.By)
		}
		s.press(second, 0, "No more reminders")
		s.press(first, 1, "Nothing has changed: annika pressed the button and acknowledged before you.")
		first.Buttons = []slacktest.Button{{ID: "acknowledge", Value: "nonsense"}}
		s.press(first, 0, notValid)
	})
}

// The newest message's button is for the earlier outage, too. It still is after a colleague has taken that message's own outage.
func TestSlackButtonIncludesEarlierOutages(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		addRecipients(t, b, "slack/ops")
		www := checkNotifying("www", "slack/ops")
		db := checkNotifying("db", "slack/ops")
		if err := b.PutContribution(t.Context(), events.Contribution{Node: "fra", Time: time.Now(), Checks: []events.Definition{www, db}}); err != nil {
			t.Fatal(err)
		}
		s := newSlackTeamOn(t, b) // If it learned of a check during its outage, that outage wouldn't escalate yet.
		testkit.Eventually(t, "the checks are known", func() bool { return s.m.running.Load() && len(s.m.drills.catalog().Checks) == 2 })
		s.down(www.Host)
		s.message(0)
		o := s.down(db.Host)
		testkit.Eventually(t, "the chat has both", func() bool { return len(deliveries(t, s.b)) == 2 })
		if m := s.message(1); m.Buttons[0].Label.Text != "Acknowledge all 2" {
			t.Fatalf("got %+v", m)
		}
		if _, err := s.b.Do(t.Context(), events.Order{By: "bob", Kind: events.OrderAcknowledge, Check: &o.Check}, nil); err != nil {
			t.Fatal(err)
		}
		testkit.Eventually(t, "the message is edited", func() bool { return strings.Contains(s.message(1).Text, "ACKNOWLEDGED") })
		s.press(s.message(1), 0, "Acknowledged 2 outages")
	})
}

func TestSlackRemindsOfABundle(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newSlackTeam(t)
		addRecipients(t, s.b, "slack/ops")
		var notices []events.Notice
		for _, host := range []string{"www", "db"} {
			notices = append(notices, events.Notice{Recipient: "slack/ops", Outage: s.down(host)})
		}
		m := s.message(0)
		m.Buttons = []slacktest.Button{{ID: "remind", Value: s.m.answerToken(notices...)}}
		s.press(m, 0, "Acknowledged 2 outages. A reminder comes in 1")
		m.Buttons[0].ID = "acknowledge"
		time.Sleep(time.Second)
		s.Press(m, 0, "bob")
		testkit.Eventually(t, "bob has them", func() bool { return len(s.Now().Replies) == 2 })
		s.press(m, 0, "Nothing has changed: bob pressed")
	})
}

// A drill mentions its own person, and nobody else.
func TestSlackDrill(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newSlackTeam(t, "mention", "person/ann, bob@example.com")
		annsSteps(t, s.b, "slack/ann", "ann@example.com")
		testkit.Eventually(t, "both are known", func() bool {
			way, _ := s.m.channels.route("slack/ann")
			return s.m.channels.mentions.ofOnCall(way).settings.Values["mention"] == "UBOB UANN"
		})
		startDrill(t, s.b, 0)
		m := s.message(0)
		if !strings.HasSuffix(m.Text, "\n<@UANN>") {
			t.Errorf("got %q", m.Text)
		}
		s.press(m, 0, drillAcknowledged)
	})
}

// The message goes out while the lookup still hangs.
func TestSlackLookupDelaysNothing(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newSlackTeam(t, "mention", "ann@example.com")
		s.Fail("users.lookupByEmail", slacktest.Hang)
		s.Fail("apps.connections.open", slacktest.Hang)
		addRecipients(t, s.b, "slack/ops")
		testkit.Eventually(t, "the lookup has begun", func() bool { return slices.Contains(s.Now().Requests, "users.lookupByEmail") })
		s.down("www")
		s.message(0)
		if failed := s.m.channels.mentions.problems(); len(failed) > 0 {
			t.Errorf("the lookup ended first: %+v", failed)
		}
	})
}

func TestSlackProblems(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newSlackTeam(t, "mention", "ann@example.com")
		s.Fail("users.lookupByEmail", "missing_scope")
		s.Fail("apps.connections.open", "missing_scope")
		addRecipients(t, s.b, "slack/ops")
		for name, want := range map[string]string{"mention slack/ops": "users:read.email", "answers slack/ops": "connections:write"} {
			testkit.Eventually(t, name, func() bool { p, _ := s.found.Get(name); return strings.Contains(p.Text, want) && !p.Urgent })
		}

		a := newAnswers(s.m) // A second connection is only reported if it stays.
		for _, after := range []time.Duration{0, time.Hour} {
			a.shared("app", source{recipients: []string{"slack/web"}}, time.Now().Add(after))
			if p, reported := s.found.Get("answers slack/web"); reported != (after > 0) {
				t.Errorf("after %s: got %+v", after, p)
			}
		}
	})
}

// Without the settings there is no lookup, no socket, no lease and no block.
func TestPlainSlackOnlyPosts(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newSlackTeam(t, "answers", "")
		addRecipients(t, s.b, "slack/ops")
		s.down("www")
		m := s.message(0)
		if m.Blocks != "" || len(newAnswers(s.m).sources()) > 0 || !slices.Equal(s.Now().Requests, []string{"chat.postMessage"}) {
			t.Errorf("got %+v", s.Now())
		}
		time.Sleep(aWhile)
		if later := s.Now().Requests; !slices.Equal(later, []string{"chat.postMessage", "auth.test"}) {
			t.Errorf("the requests are %q, want only the check of the token to follow", later)
		}
	})
}

package dashboard

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/access/link"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// linkStage returns a stage with checks of these hosts, and a function that returns an outage's link, with and without the proof of its time.
func linkStage(t *testing.T, hosts ...string) (*stage, func(events.Outage) (wide, plain string)) {
	ring := bustest.NewRing(t)
	s := newStage(t, Options{Key: func() *key.Ring { return ring }})
	var checks []events.Check
	for _, host := range hosts {
		checks = append(checks, events.Check{Host: host, Test: "ssh"})
	}
	s.configure(checks...)
	return s, func(o events.Outage) (wide, plain string) {
		token := ring.AnswerToken(key.Answer{Recipient: "ops@example.com", Outage: o.Outage, Expires: time.Now().Add(time.Hour)})
		return answerPath + token + "?sent=" + link.Proof(ring, token, o.Opened), answerPath + token
	}
}

// sent opens an outage, and records that its notification was delivered.
func (s *stage) sent(host, output string) events.Outage {
	o := s.open(events.Check{Host: host, Test: "ssh"}, output)
	must(s.t, s.bus.PutDelivery(s.t.Context(), events.Delivery{
		Notice: events.NoticeID(o.Outage, o.Event, "ops@example.com"), Outcome: events.Sent, Outage: o.Outage, Event: o.Event, Check: o.Check,
		Recipient: "ops@example.com", Time: o.Opened, Attempts: 1, By: "fra",
	}))
	return o
}

func TestALinkOffersOnlyWhatWasSentBefore(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, links := linkStage(t, "a", "b", "c", "db", "silenced", "unsent", "own", "newer")
		all := []events.Outage{
			s.sent("a", "refused"), s.sent("b", "refused"), s.sent("c", "refused"), s.sent("db", "full"), s.sent("silenced", "refused"),
			s.open(events.Check{Host: "unsent", Test: "ssh"}, "refused"),
		}
		_, err := s.bus.Do(t.Context(), events.Order{By: "ann", Kind: events.OrderSilence, Pattern: "silenced", For: events.Millis(time.Hour)}, nil)
		must(t, err)
		s.until("/", "6 DOWN")
		own := s.sent("own", "refused")
		s.until("/", "7 DOWN")
		newer := s.sent("newer", "refused")
		all = append(all, own, newer)
		wide, plain := links(own)
		page := s.until(wide, "Acknowledge all 5 outages", "ssh on 4 hosts", "db/ssh", "Still escalating: 2 more outages", strings.TrimPrefix(wide, "/"))
		if strings.Contains(page, "unsent") || strings.Contains(page, "newer/") {
			t.Errorf("the page names outages that the link isn't for:\n%s", page)
		}
		s.until(plain, "Acknowledge as", "Still escalating: 6 more outages")
		everything := url.Values{fieldAll: {"1"}}
		for _, step := range []struct {
			name, address string
			form          url.Values
			code          int
			want          string
		}{
			{"a row that isn't offered", wide, url.Values{fieldRow: {newer.Outage}}, http.StatusGone, ""},
			{"a push's button", wide + "&push=1", nil, http.StatusConflict, "own"},
			{"a script", wide, nil, http.StatusOK, "own"},
			{"a link without the proof", plain, everything, http.StatusOK, "own"},
			{"one row", wide, url.Values{fieldRow: {all[3].Outage}}, http.StatusOK, "db own"},
			{"all", wide, everything, http.StatusOK, "a b c db own"},
		} {
			got := s.post(step.address, step.form, nil)
			var taken []string
			for _, o := range all {
				if _, by := s.acknowledged(o); by != "" {
					taken = append(taken, o.Host)
				}
			}
			if got.code != step.code || strings.Join(taken, " ") != step.want || !strings.Contains(got.body, "Still escalating") {
				t.Fatalf("%s: got %d, and %v are acknowledged\n%s", step.name, got.code, taken, got.body)
			}
		}
	})
}

// The outage of her newest message may be over while the earlier ones go on.
func TestALinkOutlivesItsOwnOutage(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, links := linkStage(t, "a")
		earlier := s.sent("a", "refused")
		wide, _ := links(events.Outage{Outage: "0123456789abcdef", Opened: earlier.Opened.Add(time.Millisecond)})
		s.until(wide, "Acknowledge 1 outage")
		if got := s.post(wide, url.Values{fieldAll: {"1"}}, nil); got.code != http.StatusOK || !strings.Contains(got.body, "acknowledged by ops@example.com") {
			t.Errorf("got %d\n%s", got.code, got.body)
		}
	})
}

func TestALinksPageHelpsWithTheRepair(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, links := linkStage(t, "a")
		o := s.sent("a", "refused")
		s.diagnose(o.Check, o.Outage, "The port is closed.")
		address, plain := links(o)
		help := []string{"<b>Note:</b>", ">Runbook</a>", "The port is closed.", `href="../check/a/ssh"`}
		s.until(address, help...)
		overPlainHTTP := map[string]string{"Origin": "null"}
		for _, button := range []string{strings.Replace(address, answerPath, remindPath, 1), address + "&push=1"} {
			if got := s.send(http.MethodPost, button, overPlainHTTP); got.code != http.StatusOK {
				t.Errorf("got %d\n%s", got.code, got.body)
			}
		}
		s.until(address, append(help, "Add the comment")...)
		if got := s.post(plain, url.Values{fieldComment: {"hello"}}, nil); got.code != http.StatusForbidden || strings.Contains(got.body, "Add the comment") {
			t.Errorf("a link without the proof gets %d\n%s", got.code, got.body)
		}
		before, _ := s.acknowledged(o)
		for i := range 2 * mostLinkComments { // Each is sent twice.
			if got := s.post(address, url.Values{fieldComment: {fmt.Sprint("ticket ", i/2)}}, nil); got.code != http.StatusOK {
				t.Fatalf("got %d\n%s", got.code, got.body)
			}
		}
		got := s.post(address, url.Values{fieldComment: {"one too many"}}, nil)
		if after, _ := s.acknowledged(o); got.code != http.StatusConflict || after-before != mostLinkComments {
			t.Errorf("got %d, and %d comments", got.code, after-before)
		}
	})
}

func TestASilenceIsConfirmedWithoutAZone(t *testing.T) {
	t.Parallel()
	now := time.Now()
	s := &events.Silence{Pattern: "db", From: now.Add(3 * time.Hour), Until: now.Add(4 * time.Hour)}
	for kind, want := range map[events.OrderKind]string{
		events.OrderSilence: "Silenced db for 1 h. The checks go on.", events.OrderPlan: "Planned a silence of db for 1 h. It begins in 3 h.",
	} {
		if got := describeSilence(kind, s, now); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestALinkCountsOnlyWhatHasComeToHer(t *testing.T) {
	t.Parallel()
	c, b, now := apiGroup(2), board.New(), time.Now()
	c.Recipients[0].After = events.Millis(30 * time.Minute)
	b.Catalog(events.Merge([]events.Contribution{c}))
	b.Outage(new(opening(health(0), "")))
	waits := opening(health(1), "")
	b.Outage(&waits)
	b.Remark(events.Remark{ID: "w", Outage: waits.Outage, Kind: events.Suppressed, Step: 1, Event: events.Opened, Cause: events.ByFor, Until: now.Add(2 * time.Hour)})
	for after, want := range map[time.Duration]int{time.Minute: 0, time.Hour: 1} {
		if got := b.Offer(board.Link{Recipient: "ops@example.com"}, now.Add(after)); got.Later != want || got.Foreign != 1-want {
			t.Errorf("after %s: %+v", after, got)
		}
	}
}

func TestALinkSaysWhereItBreaksInHerZone(t *testing.T) {
	t.Parallel()
	spans := []board.Span{{Where: &events.Where{Text: "It expired at 2026-03-01 23:30 UTC."}}}
	if got := answerRows(board.New(), spans, time.FixedZone("CET", 3600), time.Now())[0].Breaks; got != "It expired at 2026-03-02 00:30 CET." {
		t.Error(got)
	}
}

func TestALinkHelpsWithoutTheLog(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, links := linkStage(t, "a")
		address, _ := links(s.sent("a", "refused"))
		s.until(address, "Acknowledge as")
		must(t, s.bus.Close(t.Context()))
		inOrder(t, s.send(http.MethodGet, address, nil).body, "Nothing can be acknowledged", "a/ssh", "refused", "<b>Note:</b>", ">Runbook</a>")
	})
}

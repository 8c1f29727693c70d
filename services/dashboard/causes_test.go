package dashboard

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// "On fra:" is only written before a problem that fra has.
func TestReporterIsNotBlamed(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		s.configure(events.Check{Host: "db1", Test: "ssh"})
		now := time.Now()
		s.reportProblems(
			events.Problem{Kind: string(events.TroubleMajority), Code: string(events.TroubleMajority), Text: "No majority", Urgent: true, Since: now},
			events.Problem{Kind: "config", Code: "config", Source: "git", Text: "A flaw (the file is in the source git)", Since: now},
			events.Problem{Kind: "disk", Code: "disk", Text: "Almost full", Since: now},
			events.Problem{Kind: "mail", Code: "mail", Text: "No mail", Urgent: true, Since: now},
		)
		page := s.until("/nodes", "Almost full")
		for text, want := range map[string]bool{"No majority": false, "A flaw": false, "Almost full": true, "No mail": true} {
			named := strings.Contains(page, "On fra: "+text) || strings.Contains(page, "On fra:</b> "+text)
			if !strings.Contains(page, text) || named != want {
				t.Errorf("%q is missing, or names fra: %t, want %t", text, named, want)
			}
		}
	})
}

// The log has an old count and one example. The page has the checks that are blind now, and each of their causes once.
func TestBlindChecksAreCurrent(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		checks := []events.Check{{Host: "a", Test: "ssh"}, {Host: "b", Test: "ssh"}, {Host: "c", Test: "ssh"}}
		s.configure(checks...)
		now, key := time.Now(), events.TroubleKey{Kind: events.TroubleBlind}
		s.d.watch.withBoard(t.Context(), func(b *board.Board) {
			b.Trouble(events.Trouble{TroubleKey: key, Event: events.Began, Began: now, Reason: "too few nodes can run a/ssh: long ago"}, 1)
			for _, node := range []string{"fra", "nyc"} {
				b.Presence(board.LastPresence{Node: node, Site: node, Plugins: []string{"ssh"}, Time: now})
				for i, output := range []string{"wrong clock", "client.pem has expired", "client.pem has expired"} {
					b.Result(&events.Result{Node: node, Site: node, Check: checks[i], Status: events.Unknown, Output: output}, now)
				}
			}
		})
		page := s.until("/", "3 blind")
		for text, want := range map[string]int{
			"Too few nodes can run 3 checks": 1, "b/ssh and c/ssh: fra and nyc report UNKNOWN (client.pem has expired)": 1,
			"a/ssh: fra and nyc report UNKNOWN (wrong clock)": 1, "Repair what the plugin": 1, "long ago": 0, "DMONITOR_AGREE": 0,
		} {
			if got := strings.Count(page, text); got != want {
				t.Errorf("%q is there %d times, want %d", text, got, want)
			}
		}
	})
}

func TestBlindCheckShowsItsDownVote(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		shop := events.Check{Host: "shop", Test: "ssh"}
		s.configure(shop)
		s.d.watch.withBoard(t.Context(), func(b *board.Board) {
			b.Presence(board.LastPresence{Node: "fra", Site: "fra", Plugins: []string{"ssh"}, Time: time.Now()})
			b.Result(&events.Result{Node: "fra", Site: "fra", Check: shop, Status: events.Fail, Output: "FAIL no greeting"}, time.Now())
		})
		s.until("/", "Blind, and down for fra: no greeting")
		s.until("/check/shop/ssh", "Blind:", "no greeting")
	})
}

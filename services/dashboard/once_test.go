package dashboard

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var signsOfVote = regexp.MustCompile(`class="votes|Votes|nodes? (agree|needed|reports)|>home<|home reports`)

// define configures one check, for which one node is enough.
func (s *stage) define(c events.Check, plugin string, args ...string) {
	s.t.Helper()
	run := events.Run{Check: c, Plugin: plugin, Args: args, Timeout: events.Millis(time.Second)}
	def := events.Definition{Run: run, Interval: events.Millis(time.Minute), Agree: 1, Edited: time.Now()}
	must(s.t, s.bus.PutContribution(s.t.Context(), events.Contribution{Node: "n0", Time: time.Now(), Checks: []events.Definition{def}}))
	s.until("/", `data-host="`+c.Host)
}

// With one node, no page shows votes. They are back when there is a prober, also while that is down.
func TestOneNodeShowsNoVotes(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		s.define(shop, "https")
		s.present("home", nil)
		s.result(shop, "home", events.Fail, "refused")
		o := opening(shop, "refused")
		o.Votes = []events.NodeVote{{Node: "home", Site: "home", Vote: events.Down, Status: events.Fail, Output: "refused", Time: o.Time, Result: "r"}}
		o.Agree, o.Able, o.Reason = 1, 1, "home reports DOWN; 1 node needed"
		_, err := s.bus.Propose(t.Context(), o, 0)
		must(t, err)
		s.until("/", "1 DOWN", "1 of 1 node up")
		pages := []string{"/", "/host/" + shop.Host, "/check/" + shop.String(), "/outage/" + o.Outage, "/outages", "/why/" + shop.String()}
		for _, path := range pages {
			s.present("home", nil)
			if sign := signsOfVote.FindString(s.until(path, "refused")); sign != "" {
				t.Errorf("%s has %s", path, sign)
			}
		}
		s.result(shop, "home", events.Fail, "refused 30 s ago")
		s.until("/outage/"+o.Outage, "refused 30 s ago", "Why it was down at first")
		s.present("office", nil)
		time.Sleep(events.PresenceTimeout)
		for _, path := range pages {
			s.present("home", nil)
			_, main, _ := strings.Cut(s.until(path, "1 of 2 nodes up", "refused"), "<main")
			if !signsOfVote.MatchString(main) {
				t.Errorf("%s has no votes while a prober is down", path)
			}
		}
	})
}

// The reason stands once, before the buttons. A node's own words are there if they differ.
func TestTheReasonIsGivenOnce(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		s.configure(shop)
		s.until("/", shop.Host)
		for node, output := range map[string]string{"fra": "refused in 2 ms", "nyc": "refused in 80 ms", "sgp": "no route"} {
			s.present(node, nil)
			s.result(shop, node, events.Fail, output)
		}
		o := opening(shop, "refused in 5 ms")
		o.Reason = "fra and nyc report DOWN"
		_, err := s.bus.Propose(t.Context(), o, 0)
		must(t, err)
		s.until("/check/"+shop.String(), "Down for", "no route")
		for _, path := range []string{"/check/" + shop.String(), "/outage/" + o.Outage} {
			page := s.get(path).body
			inOrder(t, page, "refused", `class="actions"`)
			if n := strings.Count(page, "refused"); n != 1 {
				t.Errorf("%s gives the reason %d times", path, n)
			}
		}
	})
}

func TestTheURLComesBeforeTheFlags(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		for command, want := range map[string]string{
			"https": "https://shop.example.com/",
			"http -s Welcome --insecure -p 8080 -u /health": "http://shop.example.com:8080/health",
			"http other.example.com --ssl --url=/a":         "https://other.example.com/a",
			"https -H 2001:db8::1 --onredirect=follow":      "https://[2001:db8::1]/",
		} {
			words := strings.Fields(command)
			s.define(shop, words[0], words[1:]...)
			inOrder(t, s.until("/check/"+shop.String(), "check_"+command+"<"), "<dd>"+want+"</dd>", "check_"+command)
		}
		s.define(shop, "http", "-sSuccess")
		if page := s.until("/check/"+shop.String(), "check_http -sSuccess<"); strings.Contains(page, "://"+shop.Host) {
			t.Error("the page takes a value's letters for options")
		}
	})
}

func TestAJobThatNeverReportedIsGrey(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{Public: []string{"db"}})
		job := events.Check{Host: "db", Test: "backup"}
		s.define(job, events.BeatPlugin, "--expect=daily 03:00 UTC")
		for _, node := range []string{"fra", "nyc"} {
			must(t, s.bus.Publish(&events.Presence{Node: node, Site: node, Version: "test", Instance: "i", Plugins: []string{events.BeatPlugin}}))
			now := time.Now()
			must(t, s.bus.Publish(&events.Result{
				ID: events.JobID(job, node, now), Node: node, Site: node, Check: job, Status: events.OK, Output: "first due 03:00 UTC", Started: now, AwaitsBeat: true,
			}))
		}
		s.until("/check/db/backup", "first due")
		for _, path := range []string{"/", "/?by=host", "/host/db", "/check/db/backup", "/status"} {
			_, main, _ := strings.Cut(s.get(path).body, "<main")
			main, _, _ = strings.Cut(main, `class="key"`)
			if green := regexp.MustCompile(`class="(i )?(ok|runs)"`).FindString(main); green != "" {
				t.Errorf("%s has %s", path, green)
			}
		}
		s.result(job, "fra", events.OK, "next due 03:00 UTC; last run 12:05 UTC")
		s.until("/", "The check is OK")
	})
}

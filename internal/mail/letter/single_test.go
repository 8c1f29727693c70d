package letter

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestTheOnlyNodeShowsNoVotes(t *testing.T) {
	t.Parallel()
	ev := opened(vote("home", "home", events.Fail, "FAIL refused", time.Second))
	ev.By, ev.Agree, ev.Able, ev.Reason = "home", 1, 1, "home reports DOWN; 1 node needed"
	other := ev
	other.Host, other.Outage = "db1", "other"
	down := Item{Notice: noticeOf(ev)}
	up := Item{Notice: noticeOf(closed(ev, time.Minute, vote("home", "home", events.OK, "OK", time.Second)))}
	for name, items := range map[string][]Item{
		"down": {down}, "up": {up}, "was down": {down, up}, "several": {down, {Notice: noticeOf(other)}},
		"reminder": {{Notice: remarked(ev, events.Reminded, time.Hour)}},
	} {
		o := Options{Now: decided, Lone: true}
		alone := WriteGroup(items, o)
		_, shown, _ := strings.Cut(alone.HTML, "<body")
		if votes := regexp.MustCompile(`(?i)home|node|vote`).FindString(alone.Text + shown); votes != "" {
			t.Errorf("%s has %q:\n%s\n%s", name, votes, alone.Text, shown)
		}
		o.HasProber = true
		if l := WriteGroup(items, o); l.Subject != alone.Subject || !strings.Contains(l.Text, "1 of 1 node (home)") {
			t.Errorf("%s, while a prober is down:\n%s\n%s", name, l.Subject, l.Text)
		}
	}
	if text := WriteTrial(Trial{Node: "home", By: "ann"}, Options{Lone: true}).Text; strings.Contains(text, "home") {
		t.Errorf("the test notification:\n%s", text)
	}
}

func TestTheReasonIsGivenOnce(t *testing.T) {
	t.Parallel()
	ev := opened(vote("fra", "fra", events.Fail, "refused in 2 ms", 0), vote("nyc", "nyc", events.Fail, "refused in 1.5 s", 0), parisDown)
	l := Write(noticeOf(ev), Options{Now: decided})
	for _, text := range []string{l.Text, l.HTML} {
		if strings.Count(text, "refused") != 1 || !strings.Contains(text, "No route to host") {
			t.Error(text)
		}
	}
}

// People read that a check was paused. Their programs get the state that they know.
func TestAPausedCheckIsNotCalledRemoved(t *testing.T) {
	t.Parallel()
	down := opened(vote("fra", "fra", events.Fail, "FAIL refused", time.Second))
	end := Item{Notice: noticeOf(paused(down, time.Hour))}
	o := optionsFor(end.Notice)
	for want, items := range map[string][]Item{
		"PAUSED ":   {end},
		"WAS DOWN ": {{Notice: noticeOf(down)}, end},
		"PAUSED 1":  append(storm(2), end),
	} {
		l := WriteGroup(items, o)
		all := strings.ToLower(l.Subject + l.Text + l.HTML)
		if !strings.Contains(l.Subject+l.Text, want) || !strings.Contains(all, "paused") || strings.Contains(all, "removed") {
			t.Errorf("want %s:\n%s\n%s", want, l.Subject, l.Text)
		}
	}
	if n := Notify([]Item{end}, o, nil); n.State != stateRemoved || !strings.HasPrefix(n.Title, "PAUSED ") || !n.Subjects[0].Ends {
		t.Errorf("a channel gets %+v", n)
	}
}

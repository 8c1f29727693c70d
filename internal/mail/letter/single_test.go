package letter

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestSentencesLeaveOutTheOnlyNode(t *testing.T) {
	t.Parallel()
	ev := opened(vote("home", "home", events.Fail, "FAIL refused", time.Second))
	ev.By, ev.Agree, ev.Able, ev.Reason = "home", 1, 1, "home reports DOWN; 1 node needed"
	n := noticeOf(ev)
	o := optionsFor(n)
	if text := Write(n, o).Text; !strings.Contains(text, "(home)") {
		t.Errorf("with other nodes:\n%s", text)
	}
	o.Lone = true
	if text := Write(n, o).Text; strings.Count(text, "home") != 1 || !strings.Contains(text, "\nhome  down") {
		t.Errorf("want the name only in the table:\n%s", text)
	}
	if text := WriteTrial(Trial{Node: "home", By: "ann"}, o).Text; strings.Contains(text, "home") {
		t.Errorf("the test notification:\n%s", text)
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

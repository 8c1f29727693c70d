package letter

import (
	"fmt"
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Some senders never resolve their alerts. If such an alert doesn't expire either, it stays open and reminds people until somebody closes it.

// isEndless reports whether an event begins an alert that may never end by itself.
func isEndless(ev *events.Outage) bool {
	return ev.Event == events.Opened && ev.Alert != nil && (ev.Alert.NoExpiry || ev.Alert.Manual)
}

// endless says that about one alert.
func endless(ev *events.Outage) string {
	if ev.Alert.Manual {
		return "This alert doesn't end by itself: close it when the problem is over."
	}
	return fmt.Sprintf("This alert may never end by itself: unless %s resolves it, close it when the problem is over.", sender(ev))
}

func closeCommand(ev *events.Outage) string { return command("resolve", *ev) }

// HowToClose returns the words before the command that closes the alert.
func (v *view) HowToClose() string {
	if v.AckPage != "" {
		return "To close it, open the link for acknowledging, or run"
	}
	return "To close it"
}

// offerClosing says in a letter about many outages which may never end by themselves, and how to close them. One command is an example.
func (s *sheet) offerClosing(lines []*outageLine) {
	lines = slices.DeleteFunc(slices.Clone(lines), func(x *outageLine) bool { return x.hasEnded() || x.opened == nil || !isEndless(x.opened) })
	if len(lines) == 0 {
		return
	}
	text := fmt.Sprintf("%d of these alerts may never end by themselves. When their problems are over, close them", len(lines))
	if len(lines) == 1 {
		text = fmt.Sprintf("The alert %q may never end by itself. When the problem is over, close it", lines[0].name)
	}
	if len(s.Answers) > 0 {
		text += " through the link for acknowledging, or"
	}
	s.Sentences = append(s.Sentences, text+" with dmonitor resolve.")
	if example := closeCommand(lines[0].opened); example != "" {
		s.Commands = append(s.Commands, example)
	}
}

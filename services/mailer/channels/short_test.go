package channels

import (
	"net/url"
	"strings"
	"testing"
)

// A short message has neither link in its text, so each service adds them. Its lines stay apart.
func TestShortMessagesKeepTheirLinks(t *testing.T) {
	const link, runbook = "https://monitor.example.com/ack/o1.?sent=x", "https://wiki.example.com/ssh"
	also := map[string][]string{
		"ntfy": {`"click":"` + link + `"`, "push=1"}, "gotify": {`"url":"` + link}, "pushbullet": {`"url":"` + link}, "pushover": {"url=" + link},
		"matrix": {"nodes.<br>Restart"},
	}
	each(t, func(t *testing.T, channel string, m *inbox, s Settings) {
		if !IsShort(channel) {
			return
		}
		n := opened(channel)
		n.Text = "Since 19:58 CET, 3 of 3 nodes.\nRestart it."
		n.Links = map[string]string{"page": "https://monitor.example.com/", "runbook": runbook}
		n.Subjects[0].Acknowledge = link
		requests := record(m, nil)
		_, _ = Send(t.Context(), channel, s, n) // Only the request matters.
		got, _ := url.QueryUnescape((*requests)[0])
		for _, want := range append(also[channel], link, runbook, "Restart it.") {
			if !strings.Contains(got, want) || strings.Contains(got, "nodes. Restart") {
				t.Errorf("want %s in %s", want, got)
			}
		}
	})
}

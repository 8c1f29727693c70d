package problem

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// These are the sentences of 1.0.0. They stay as they are when today's are reworded.
func TestSentencesOfOlderNodes(t *testing.T) {
	t.Parallel()
	const (
		unqueued    = "Notifications can't be queued, and are sent without the queue: "
		unavailable = "nats: API error: code=503 err_code=10008 description=JetStream system temporarily unavailable"
	)
	type facts struct{ lostMajority, inNoFolder, conflict bool }
	for _, c := range []struct {
		kind, text string
		want       facts
	}{
		{"mail", unqueued + "the log of outages has no leader", facts{lostMajority: true}},
		{"mail", unqueued + "the log of outages: " + unavailable, facts{lostMajority: true}},
		{"mail", unqueued + "context deadline exceeded", facts{}},
		{"alerts", "accepted alerts can't be stored in the history: 2 of them wait (" + unavailable + ")", facts{}},
		{"config", "alert.d/a@x: a@x is never notified (the file is in the source git)", facts{inNoFolder: true}},
		{"config", "secrets.d/shop: the secret shop has another value on nyc; the newest file is in force, that on fra", facts{conflict: true}},
		{"config", "secrets.d/db: the secret db has another value on nyc; the newest file is in force, that on fra", facts{}},
		{"config", "cluster.yaml: the secret shop is missing, so no mail can be sent through its server", facts{}},
	} {
		read := func(p events.Problem) facts {
			return facts{FollowsLostMajority(p), IsInNoFolder(p), IsSecretConflict(p, "secrets.d/shop") || IsSecretConflict(p, "cluster.yaml")}
		}
		p := events.Problem{Kind: c.kind, Text: c.text}
		if got := read(p); got != c.want {
			t.Errorf("%s: %+v, want %+v", c.text, got, c.want)
		}
		if got := read(New(QueueFails, p)); got != (facts{}) {
			t.Errorf("%s: the text is read although there is a code: %+v", c.text, got)
		}
	}
}

func TestSameAsAnOlderNodesProblem(t *testing.T) {
	t.Parallel()
	today := New(DiskFull, events.Problem{Subject: "/data", Text: "full"})
	for older, want := range map[events.Problem]bool{
		{Kind: "disk", Text: "full"}: true, {Kind: "disk", Text: "hangs"}: false, {Kind: "mail", Text: "full"}: false,
	} {
		if Same(today, older) != want || Same(older, today) != want {
			t.Errorf("%+v: want %t", older, want)
		}
	}
}

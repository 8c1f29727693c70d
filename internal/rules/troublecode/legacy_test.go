package troublecode

import (
	"cmp"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A trouble without a code is read by the words that releases have stored. With a code, no words count.
func TestBlindByOldWordsAndNonsense(t *testing.T) {
	const blind = "too few nodes can run db/ssh: no node can run this check; 2 nodes needed; "
	for released, want := range map[string]Code{
		"fra is down":                  "plain",
		"fra reports UNKNOWN (no key)": "abstains",
		"fra reports UNKNOWN (no key); nyc reports UNKNOWN (dropped: this node has more to do than it can run)": "overload",
	} {
		got := [...]Code{
			OfBlind(events.Trouble{Reason: blind + released}),
			OfBlind(events.Trouble{Reason: "nonsense", Code: string(want)}),
			OfBlind(events.Trouble{Reason: blind + released, Code: "plain"}),
		}
		if got != [...]Code{want, want, Plain} {
			t.Errorf("%q: got %v, want %s", released, got, want)
		}
	}
}

func TestNodeByOldWordsAndNonsense(t *testing.T) {
	const (
		since = "2026-03-01 03:00:00 UTC"
		named = "node sgp is down: node fra has waited for a message from it since " + since
	)
	for _, c := range []struct {
		code, reason string
		shown        string // empty: the reason
		saysSince    bool
	}{
		{"", "node sgp is down: this node has waited for a message from it since " + since, named, true},
		{"", "node sgp is down: no message from it since " + since, "", true},
		{"", "node sgp is up again, after 5 min", "", false},
		{"never_seen", "nonsense", named, true},
		{"gone", "nonsense", "", true},
		{"plain", "node sgp is down: this node has waited since " + since, "", false},
	} {
		x := events.Trouble{
			Kind: events.TroubleNode, Node: "sgp",
			Began: time.Date(2026, 3, 1, 3, 0, 0, 0, time.UTC), By: "fra", Code: c.code, Reason: c.reason,
		}
		if Reason(x) != cmp.Or(c.shown, c.reason) || SaysSince(x, since) != c.saysSince {
			t.Errorf("%+v: got %q, %v", c, Reason(x), SaysSince(x, since))
		}
		if SaysSince(x, "2026-03-01 04:00:00 CET") {
			t.Errorf("%+v has the time in another zone", c)
		}
	}
}

func TestQuotesByOldWordsAndNonsense(t *testing.T) {
	const (
		text     = "slack/ops can't be notified: 404"
		released = "node fra reports: " + text
	)
	today := events.Problem{Code: "refused", Subject: "slack/ops", Cause: "404", Text: text}
	for name, c := range map[string]struct {
		reason, quotes string
		reported       events.Problem
		want           bool
	}{
		"an old trouble":      {released, "", today, true},
		"another old trouble": {released, "", events.Problem{Code: "refused", Text: "slack/ops can't be notified: 500"}, false},
		"other words":         {"nonsense", Fingerprint(today), today, true},
		"another code":        {released, Fingerprint(events.Problem{Code: "slow", Subject: "slack/ops", Cause: "404"}), today, false},
		"another subject":     {released, Fingerprint(events.Problem{Code: "refused", Subject: "slack/dev", Cause: "404"}), today, false},
		"a later reply":       {released, Fingerprint(events.Problem{Code: "refused", Subject: "slack/ops", Cause: "500"}), today, true},
	} {
		if got := Quotes(events.Trouble{Reason: c.reason, Quotes: c.quotes}, c.reported); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestOnlyANodesTroubleWithAnAuthorNamesWhoHasWaited(t *testing.T) {
	t.Parallel()
	for kind, by := range map[events.TroubleKind]string{events.TroubleDisk: "fra", events.TroubleNode: ""} {
		trouble := events.Trouble{Kind: kind, By: by, Reason: "nyc: this node has waited"}
		if got := Reason(trouble); got != trouble.Reason {
			t.Errorf("%s by %q: %s", kind, by, got)
		}
	}
}

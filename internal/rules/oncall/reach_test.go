package oncall

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestOnlyAStepOfHerOwnHasHerName(t *testing.T) {
	t.Parallel()
	c := events.Catalog{Logins: events.Logins{People: []events.Person{
		{Name: "ann", Steps: []events.PersonStep{{To: "slack/ab"}}},
		{Name: "bob", Steps: []events.PersonStep{{To: "slack/ab"}, {To: "call/bob"}}},
	}}}
	if got := []string{Reader(c, "call/bob"), Reader(c, "slack/ab"), Reader(c, "x@x")}; !slices.Equal(got, []string{"bob", "slack/ab", "x@x"}) {
		t.Errorf("readers: %v", got)
	}
}

// If a step is notified as itself, too, others may read it. A file that only has the channel's settings doesn't change who reads it.
func TestAStepThatIsARecipientHasNoName(t *testing.T) {
	t.Parallel()
	for want, hosts := range map[string][]string{"ann": off, "ntfy/ann": nil} {
		c := withAlert(sendsTo(), events.Recipient{Address: "ntfy/ann", Hosts: hosts, Edited: night})
		if got := Reader(c, "ntfy/ann"); got != want {
			t.Errorf("with the hosts %q: got %q, want %q", hosts, got, want)
		}
	}
}

func TestMayReach(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		recipient, address string
		want               bool
	}{
		{"Bob@x", "bob@x", true},
		{"rota/ops", "bob@x", true},
		{"rota/ops", "ntfy/ann", true},
		{"person/ann", "ntfy/ann", true},
		{"rota/ops", "cy@x", false},
		{"person/ann", "bob@x", false},
		{"bob@x", "ntfy/ann", false},
	} {
		if MayReach(withAlert(sendsTo()), c.recipient, c.address) != c.want {
			t.Errorf("%s and %s: want %t", c.recipient, c.address, c.want)
		}
	}
}

// A step replaces a person if it goes to somebody else.
func TestReplaces(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		recipient, owner, to string
		want                 bool
	}{
		"her own step":            {"person/ann", "ann", "ntfy/ann", false},
		"the step of her else":    {"person/ann", "bob", "ntfy/bob", true},
		"an address as her else":  {"person/ann", "", "ops@x", true},
		"a person without a file": {"person/zed", "", "person/zed", false},
		"a rota":                  {"rota/ops", "ann", "ntfy/ann", false},
	} {
		s := Step{Recipient: events.Recipient{Address: c.recipient}, To: []string{c.to}, Name: c.owner}
		if Replaces(&s) != c.want {
			t.Errorf("%s: want %t", name, c.want)
		}
	}
}

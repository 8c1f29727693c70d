package events_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/mail"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// CHANNEL/NAME is a path, part of a program's name, and readable.
func TestValidateChannelRecipient(t *testing.T) {
	want := func(recipient, why string) refusal {
		return refusal{recipient, fmt.Sprintf("recipient %q: %s; want CHANNEL/NAME, such as slack/ops", recipient, why)}
	}
	letters := "; use letters, digits and - _"
	refuses(t, events.ValidateRecipient, []refusal{
		want("slack/", "has no name"),
		want("slack/ops.bak", "'.' is not allowed in the name"+letters),
		want("slack/on call", "' ' is not allowed in the name"+letters),
		want("slack/büro", "'ü' is not allowed in the name"+letters),
		want("slack/a/b", "'/' is not allowed in the name"+letters),
		want("slack/..", "'.' is not allowed in the name"+letters),
		want("slack/-ops", "the name must start with a letter or a digit"),
		want("slack/_ops", "the name must start with a letter or a digit"),
		want("slack/"+strings.Repeat("a", 65), "65 bytes after the /, at most 64 are allowed"),
		{"Slack/ops", `channel "Slack": 'S' is not allowed; use lower-case letters, digits and - _`},
		{"3com/ops", `channel "3com": must start with a lower-case letter`},
		{strings.Repeat("a", 33) + "/ops", `channel "` + strings.Repeat("a", 33) + `": 33 bytes, at most 32 are allowed`},
		{"/ops", `recipient "/ops": want an address such as ops@example.com, or CHANNEL/NAME such as slack/ops`},
		{"slack/ops@example.com", `recipient "slack/ops@example.com": want a bare address, such as ops@example.com`},
	})
	accepts(t, events.ValidateRecipient, "slack/ops", "ntfy/On-Call_2", "my_channel-2/7", strings.Repeat("a", 32)+"/"+strings.Repeat("b", 64))
}

func TestChannelOf(t *testing.T) {
	for recipient, want := range map[string][2]string{
		"slack/ops": {"slack", "ops"}, "ops@example.com": {}, "ops": {}, "/ops": {}, "": {}, "a/b@example.com": {},
	} {
		if channel, name := events.ChannelOf(recipient); [2]string{channel, name} != want {
			t.Errorf("%q: %q and %q, want %q", recipient, channel, name, want)
		}
	}
}

// oldRecipients returns what nodes of the first release read as mail addresses. They refuse a contribution in which one isn't.
func oldRecipients(t *testing.T, data []byte) (all []string) {
	var old struct {
		Checks []struct {
			Recipients []string `json:"recipients"`
		} `json:"checks"`
		Recipients []struct {
			Address string `json:"address"`
		} `json:"recipients"`
	}
	if err := json.Unmarshal(data, &old); err != nil {
		t.Fatal(err)
	}
	for _, c := range old.Checks {
		all = append(all, c.Recipients...)
	}
	for _, r := range old.Recipients {
		all = append(all, r.Address)
	}
	return all
}

// Wherever a contribution has a channel's recipient, its message has it in a field that old nodes skip, and every reader finds it in the
// merged configuration.
func TestOldNodesReadContributions(t *testing.T) {
	eachSeed(t, 200, func(t *testing.T, g gen) {
		c := events.Contribution{
			Node: g.node(), Time: g.time(), Checks: some(g, 4, g.definition),
			Recipients: some(g, 9, func() events.Recipient { return events.Recipient{Address: g.recipient(), Edited: g.time()} }),
		}
		if g.IntN(2) == 0 { // as it was read from a message
			c.Recipients, c.Channels = nil, c.Recipients
		}
		before := events.Merge([]events.Contribution{c})
		data, err := events.Encode(&c)
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range oldRecipients(t, data) {
			if a, err := mail.ParseAddress(r); err != nil || a.Address != r || strings.Contains(r, "/") {
				t.Errorf("an old node refuses the contribution because of %q", r)
			}
		}
		read, err := events.Decode[events.Contribution](c.Subject(), data)
		if err != nil {
			t.Fatal(err)
		}
		after := events.Merge([]events.Contribution{read})
		if !reflect.DeepEqual(addresses(before), addresses(after)) {
			t.Errorf("recipients are %v, want %v", addresses(after), addresses(before))
		}
		for check, d := range before.Checks {
			got := after.Checks[check]
			if len(got.Channels) != 0 || !slices.Equal(slices.Sorted(slices.Values(got.Recipients)), slices.Sorted(slices.Values(d.Recipients))) {
				t.Errorf("%s: %v and %v, want %v", check, got.Recipients, got.Channels, d.Recipients)
			}
		}
	})
}

func addresses(c events.Catalog) (all []string) {
	for _, r := range c.Recipients {
		all = append(all, r.Address)
	}
	return all
}

// Neither printing nor JSON shows a channel's settings.
func TestSettingsStaySecret(t *testing.T) {
	s := events.ChannelSettings{URL: "https://example.com/geheim", Values: map[string]string{"token": "geheim"}}
	data, err := json.Marshal(map[string]any{"settings": s, "pointer": &s})
	if text := fmt.Sprintf("%v %+v %#v %s %v %s", s, s, s, s, &s, data); err != nil || strings.Contains(text, "geheim") {
		t.Errorf("%s, %v", text, err)
	}
	if got, err := events.ParseChannelSettings(s.Reveal()); err != nil || !reflect.DeepEqual(got, s) {
		t.Errorf("read back as %s, %v", got.Reveal(), err)
	}
}

// Releases up to 1.3 have stored messages about notifications with the versions 2 to 6.
func TestVersionsOfNotifications(t *testing.T) {
	for _, to := range []string{"ops@example.com", "slack/ops"} {
		n := *sampleNotice()
		n.Recipient, n.ID = to, events.NoticeID(n.Outage.Outage, n.Outage.Event, to)
		waiting := n
		waiting.Waited = &events.Waited{Round: 1, Attempts: 1, Since: n.Created}
		w := events.Waiting{Notice: waiting, For: events.ForRecipient, Due: n.Created, By: "n1"}
		d := events.Delivery{Notice: n.ID, Outcome: events.Sent, Outage: n.Outage.Outage, Event: n.Outage.Event, Check: n.Outage.Check, Recipient: to, Time: n.Created, By: "n1"}
		told := events.Told{By: "n1", About: events.OutageSubject(n.Outage.Event, n.Outage.Check), Event: n.Outage.ID, Recipients: []string{to}, Time: n.Created}
		readsVersions(t, &n)
		readsVersions(t, &w)
		readsVersions(t, &d)
		readsVersions(t, &told)
	}
}

func readsVersions[T any, P interface {
	*T
	events.Message
}](t *testing.T, m P,
) {
	t.Helper()
	data, err := events.Encode(m)
	rest, isFirst := strings.CutPrefix(string(data), `{"v":1,`)
	if err != nil || !isFirst {
		t.Fatalf("%T: %v, %.20s", m, err, data)
	}
	for v := 1; v <= 7; v++ {
		stored := fmt.Sprintf(`{"v":%d,`, v) + strings.Replace(rest, `"notice":{"v":1,`, fmt.Sprintf(`"notice":{"v":%d,`, v), 1)
		_, err := events.Decode[T, P](m.Subject(), []byte(stored))
		if v < 7 && err != nil || v == 7 && !errors.Is(err, events.ErrVersion) {
			t.Errorf("%T of version %d: %v", m, v, err)
		}
	}
}

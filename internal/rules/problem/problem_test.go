package problem

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Without a row, a problem would have no kind, and readers would refuse the node's whole report. They must also accept any facts.
func TestEveryCodeMakesAValidReport(t *testing.T) {
	t.Parallel()
	source, err := os.ReadFile("codes.go")
	if err != nil {
		t.Fatal(err)
	}
	declared := regexp.MustCompile(`Code = "(.*)"`).FindAllStringSubmatch(string(source), -1)
	if len(declared) != len(table) {
		t.Errorf("%d codes, but %d rows: each code needs one in table.go", len(declared), len(table))
	}
	odd := strings.Repeat("\x00\xffä", events.MaxReason)
	for _, match := range declared {
		p := New(Code(match[1]), events.Problem{Subject: odd, Cause: odd[1:], Source: odd})
		h := events.Health{Node: "fra", Problems: []events.Problem{p, {Kind: "newer", Code: odd}}}
		if h.Validate() == nil {
			t.Errorf("%s: valid before Tidy", p.Code)
		}
		h.Tidy()
		if err := h.Validate(); err != nil {
			t.Errorf("%s: %v", p.Code, err)
		}
	}
}

func TestLostMajorityExplainsOnlyWhatNeedsALeader(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		code  Code
		cause string
		want  bool
	}{
		{QueueFails, Facts(NoLeader, "in any words"), true},
		{ConfigUnpublished, "nats: JetStream system temporarily unavailable", true},
		{ConfigUnpublished, "it is too large", false},
		{AlertsUnstored, "nats: JetStream system temporarily unavailable", false},
	} {
		if got := FollowsLostMajority(New(c.code, events.Problem{Cause: c.cause})); got != c.want {
			t.Errorf("%s, %s: %t", c.code, c.cause, got)
		}
	}
}

func TestGroupsAndSameProblems(t *testing.T) {
	t.Parallel()
	of := func(code Code, subject, cause, source string) events.Problem {
		return New(code, events.Problem{Subject: subject, Cause: cause, Source: source})
	}
	flaw := of(FileFlawed, "a", "odd", "")
	for name, c := range map[string]struct {
		a, b          events.Problem
		grouped, same bool
	}{
		"equal facts":            {flaw, flaw, true, true},
		"another subject":        {flaw, of(FileFlawed, "b", "odd", ""), true, false},
		"another cause":          {flaw, of(FileFlawed, "a", "wrong", ""), false, false},
		"another code":           {flaw, of(FileInvalid, "a", "odd", ""), false, false},
		"another source":         {flaw, of(FileFlawed, "b", "odd", "git"), false, false},
		"each needs an upgrade":  {of(NodeLacksFeatures, "fra", "", ""), of(NodeLacksFeatures, "nyc", "", ""), false, false},
		"mailers know no source": {of(FileLacksSecret, "a", "hook", "git"), of(ChannelLacksSecret, "a", "hook", ""), true, false},
	} {
		if grouped, same := GroupOf(c.a) == GroupOf(c.b), Same(c.a, c.b); grouped != c.grouped || same != c.same {
			t.Errorf("%s: grouped: %t, same: %t", name, grouped, same)
		}
	}
}

func TestCauseLacksWhatDiffersBetweenAttempts(t *testing.T) {
	t.Parallel()
	for cause, want := range map[string]string{
		Facts(2, nil, "", errors.New("no")):         "2; no",
		"<ann> is not anna, Joann or ann2":          "<*> is not anna, Joann or ann2",
		"read tcp 10.0.0.1:40001->10.0.0.9:25: EOF": "read tcp 10.0.0.9:25: EOF",
		"lookup x on 10.0.0.1:53: no such host":     "lookup x: no such host",
		"421 busy session123456":                    "421 busy ",
		"421 busy server-12345":                     "421 busy server-12345",
		"554 203.0.113.10 is listed":                "554 203.0.113.10 is listed",
	} {
		if got := New(MailboxRefused, events.Problem{Subject: "ann", Cause: cause}).Cause; got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

// A busy disk is no lost majority, however its error is wrapped. Any other error stays.
func TestOnlySlownessIsExcused(t *testing.T) {
	t.Parallel()
	if err := UnlessSlow(fmt.Errorf("ask the log: %w", ErrSlow)); err != nil {
		t.Errorf("a slow bus: %v", err)
	}
	if err := UnlessSlow(ErrNoLeader); !errors.Is(err, ErrNoLeader) {
		t.Errorf("a bus without a leader: %v", err)
	}
}

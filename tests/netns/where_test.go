//go:build netns

package netns

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// fault is one host of a lab, what happens to it, and what dmonitor must say.
type fault struct {
	name    string
	plugin  string // empty: http
	address string // empty: its own
	v6      bool
	pinged  bool // it has a ping check, too
	deaf    bool // no router ever answers a trace to it
	neverUp bool // its check is added when it has failed

	play       play
	at         string // the machine with the rule or the commands
	rule       string // of nftables, for packets to the address
	start, end string // commands; %s is the address

	kind    events.WhereKind // empty: the fault is ambiguous, and dmonitor must say nothing
	says    string           // an expression for the sentence
	first   string           // for what it may say until the traces are there; empty: the same
	atOnce  bool             // the first mail has the sentence
	oneNode bool             // there is no outage
	shares  string           // the address or router that it has in common with other faults of its lab
	crowd   int              // the number of these hosts that must be found; 0: that depends on the traces

	outage string // its id, once it is seen
	told   string // the latest sentence
}

func (f *fault) host() string      { return f.name + ".example.com" }
func (f *fault) test() string      { return cmp.Or(f.plugin, "http") }
func (f *fault) recipient() string { return f.name + "@example.com" }

const reset = "tcp dport 80 reject with tcp reset"

func TestWhereServersBreak(t *testing.T) {
	const twins = "10.79.2.100"
	newLab(t, []*fault{
		{name: "no-name", play: noName, kind: events.WhereName, says: `the DNS[^.]*\. Until .* it led to 10\.79\.2\.10\.`, atOnce: true},
		{
			name: "one-address", play: otherAddress, at: hosts, rule: reset,
			kind: events.WhereAddress, says: `10\.79\.2\.11 fails for node-1 and node-2; 10\.79\.2\.2 answers node-3\.`,
		},
		{name: "refused", v6: true, at: hosts, rule: reset, kind: events.WherePort, says: "nothing listens on port 80", atOnce: true},
		{name: "expired", plugin: "https", play: expired, kind: events.WhereTLS, says: "certificate (that )?expired at", atOnce: true},
		{name: "wrong-name", plugin: "https", v6: true, play: wrongName, kind: events.WhereTLS, says: "certificate (is )?for another name", atOnce: true},
		{name: "no-handshake", plugin: "https", play: noHandshake, kind: events.WhereTLS, says: "the TLS handshake doesn't finish"},
		{name: "no-answer", play: noAnswer, kind: events.WhereApplication, says: `connect in \d+ ms, but the server doesn't answer`},
		{name: "status-500", play: status500, kind: events.WhereApplication, says: "but not (as|the) expected", atOnce: true},
		{name: "twin-1", address: twins, at: hosts, rule: reset, kind: events.WherePort, says: "nothing listens", shares: twins, crowd: 2},
		{name: "twin-2", address: twins, kind: events.WherePort, says: "nothing listens", shares: twins, crowd: 2},
		{name: deadIPv6, at: hosts, rule: reset, kind: events.WherePort, says: "nothing listens on port 80"},
		{name: "each-its-own", play: eachItsOwn},
		{name: "own-plugin", plugin: "own", at: hosts, rule: reset},
	}).run()
}

func TestWherePacketsVanish(t *testing.T) {
	const notThree = "ip saddr != 10.77.0.3 drop"
	l := newLab(t, []*fault{
		{name: "cut", pinged: true, at: near, rule: "drop", kind: events.WherePath, says: "no further than " + near4 + `\.`, shares: near4, crowd: 2},
		{
			name: "cut-for-two", at: near, rule: notThree, kind: events.WherePath, shares: near4, crowd: 2,
			says: "node-1 and node-2 get no further than " + near4 + "; node-3 gets through", first: "node-3 gets through",
		},
		{
			name: "cut-for-one", v6: true, at: near, rule: "ip6 saddr fd77::2 drop", kind: events.WherePath, oneNode: true,
			says: "node-2 gets no further than " + near6 + "; node-1 and node-3 get through", first: "gets? through",
		},
		{name: "silent", at: hosts, rule: "drop", kind: events.WhereHost, says: "Nothing on this host answers, not even ping"},
		{name: "filtered", at: hosts, rule: "tcp dport 80 drop", kind: events.WherePort, says: "The host is up, but .* answer on port 80"},
		{name: "deaf-routers", deaf: true, at: near, rule: "drop"},
		{name: "never-reached", neverUp: true, at: near, rule: "drop"},
	})
	l.awaitUsualPaths()
	l.run()
}

// The routers' errors use up the ICMP messages that they may send, so they answer fewer traces.
func TestWhereRoutersReportErrors(t *testing.T) {
	const orNone = "|no answer from any router"
	l := newLab(t, []*fault{
		{
			name: "no-route", at: near, start: "ip route add unreachable %s", end: "ip route del unreachable %s",
			kind: events.WherePath, says: "no further than " + near4 + orNone,
		},
		{
			name: "rejected", v6: true, at: near, rule: "reject with icmpx host-unreachable",
			kind: events.WherePath, says: "no further than " + near6 + orNone,
		},
		{
			name: "gone", at: hosts, start: "ip address del %s/32 dev in", end: "ip address add %s dev in",
			kind: events.WhereHost, says: "Nothing on this host answers",
		},
		{name: "silent", v6: true, at: hosts, rule: "drop", kind: events.WhereHost, says: "Nothing on this host answers, not even ping"},
	})
	l.awaitUsualPaths()
	l.run()
}

func TestWherePacketsCircleOrAreForbidden(t *testing.T) {
	l := newLab(t, []*fault{
		{
			name: "loop", at: far, start: "ip route add %s via 10.79.1.1", end: "ip route del %s",
			kind: events.WherePath, says: "into a routing loop at " + near4 + " and " + far4,
		},
		{
			name: "prohibited", at: hosts, rule: "tcp dport 80 reject with icmp type host-prohibited",
			kind: events.WherePort, says: "a firewall rejects it", first: "port 80",
		},
		{name: "silent", pinged: true, at: hosts, rule: "drop", kind: events.WhereHost, says: "Nothing on this host answers, not even ping"},
	})
	l.awaitUsualPaths()
	l.run()
}

// run causes the faults, waits for the right answers, and ends the faults. No answer in between may be wrong.
func (l *lab) run() {
	l.t.Helper()
	mails, known := len(l.inbox.Mails()), len(l.nodes[one].outages.Events())
	l.cause()
	l.untilAll("each fault has its answer", func(f *fault, a answer) bool {
		if !f.oneNode && (a.Outage == "" || !strings.HasSuffix(l.mailsAbout(f, mails), "DOWN")) {
			return false
		}
		if f.outage = a.Outage; f.kind == "" { // All evidence has come, and the check has failed again since.
			return (f.rule != "drop" || len(a.Traces) == len(nodes)) && !slices.ContainsFunc(nodes, func(n string) bool {
				return !strings.HasSuffix(l.votes(f, n), "ddd")
			})
		}
		return a.Where != nil && regexp.MustCompile(f.says).MatchString(a.Where.Text) &&
			(f.crowd == 0 || a.Where.Shared != nil && a.Where.Shared.Hosts >= f.crowd)
	})
	during := "--at=" + time.Now().Format(time.RFC3339)
	l.mend()
	l.untilAll("each host is back", func(f *fault, _ answer) bool {
		return l.isUp(f) && (f.oneNode || strings.HasSuffix(l.mailsAbout(f, mails), "UP"))
	})
	for _, f := range l.faults {
		var a answer
		rig.Until(l.t, "why answers", func() (ok bool) { a, ok = l.why(f, during); return ok })
		switch {
		case f.oneNode && l.mailsAbout(f, mails) != "":
			l.t.Errorf("%s: mails %q, want none", f.name, l.mailsAbout(f, mails))
		case !f.oneNode && (a.Outage != f.outage || f.kind != "" && (a.Where == nil || !regexp.MustCompile(f.says).MatchString(a.Where.Text))):
			l.t.Errorf("%s: after the recovery: outage %q, %+v; want the diagnosis of %q", f.name, a.Outage, a.Where, f.outage)
		}
		l.judgeMails(f, mails)
		for _, e := range l.nodes[one].outages.Events()[known:] { // Webhooks have what these have.
			var o events.Outage
			if json.Unmarshal(e.Data, &o) == nil && o.Host == f.host() && o.Test == f.test() {
				l.judge(f, "the event", o.Where)
			}
		}
	}
}

// untilAll asks about all faults in turns, until the condition holds for all in one turn.
func (l *lab) untilAll(what string, holds func(*fault, answer) bool) {
	l.t.Helper()
	var missing []string
	defer func() {
		if len(missing) > 0 {
			l.t.Logf("still waiting for %v", missing)
		}
	}()
	rig.Until(l.t, what, func() bool {
		missing = nil
		for _, f := range l.faults {
			if a, ok := l.why(f); !ok || !holds(f, a) {
				missing = append(missing, f.name)
			}
		}
		return len(missing) == 0
	})
}

// answer is what `dmonitor why --json` prints.
type answer struct {
	Outage string
	Where  *events.Where
	Traces []events.Trace
	Unread []string // sources that a busy node could not read
}

// why asks about a fault's check, and judges the answer.
func (l *lab) why(f *fault, args ...string) (a answer, ok bool) {
	l.t.Helper()
	out, _ := l.nodes[two].dmonitor(append([]string{"why", f.host() + "/" + f.test(), "--json"}, args...)...)
	if json.Unmarshal([]byte(out), &a) != nil || len(a.Unread) > 0 {
		return a, false
	}
	if w := a.Where; w != nil && w.Text != f.told {
		f.told = w.Text
		l.t.Logf("%s: %s: %s", f.name, w.Kind, w.Text)
		l.judge(f, "why", w)
	}
	return a, true
}

func (l *lab) judge(f *fault, source string, w *events.Where) {
	l.t.Helper()
	switch {
	case w == nil:
	case w.Kind != f.kind:
		l.t.Errorf("%s: %s has the kind %q, want %q: %s %q", f.name, source, w.Kind, f.kind, w.Text, w.Evidence)
	case w.Shared != nil && slices.Contains([]string{far4, far6}, w.Shared.Router) && (f.kind == events.WherePath || f.kind == events.WhereHost):
		// That is the last router of every host.
	case w.Shared != nil && w.Shared.Address+w.Shared.Router != f.shares:
		l.t.Errorf("%s: %s says that it shares %+v, want %q", f.name, source, *w.Shared, f.shares)
	}
}

// mailsAbout returns the first words of the subjects of a fault's mails, except for the first mails of the inbox.
func (l *lab) mailsAbout(f *fault, skip int) string {
	var words []string
	for _, m := range l.inbox.Mails()[skip:] {
		if word, _, _ := strings.Cut(m.Subject, " "); slices.Contains(m.To, f.recipient()) && (word == "DOWN" || word == "UP") {
			words = append(words, word)
		}
	}
	return strings.Join(words, " ")
}

func (l *lab) judgeMails(f *fault, skip int) {
	l.t.Helper()
	right := regexp.MustCompile(cmp.Or(f.first, f.says))
	for _, m := range l.inbox.Mails()[skip:] {
		if !slices.Contains(m.To, f.recipient()) || !strings.Contains(m.Subject, f.host()) {
			continue
		}
		_, sentence, has := strings.Cut(strings.Join(strings.Fields(m.Text()), " "), "Where it br")
		if has && (f.kind == "" || !right.MatchString(sentence)) || !has && f.atOnce && strings.HasPrefix(m.Subject, "DOWN") {
			l.t.Errorf("%s: want %q in the mail %q:\n%s", f.name, right, m.Subject, m.Text())
		}
	}
}

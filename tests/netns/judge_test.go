//go:build netns

package netns

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// run causes the faults, waits for the right answers, and ends the faults. No answer in between may be wrong.
func (l *lab) run() {
	l.t.Helper()
	mails, known := len(l.inbox.Mails()), len(l.nodes[one].outages.Events())
	l.cause()
	explained := func(f *fault, a answer) bool { return l.isExplained(f, a, mails) }
	l.untilAll("each fault has its answer", explained)
	l.awaitVotes(2)
	l.untilAll("each fault still has its answer when all nodes have voted again", explained)
	for _, f := range l.faults {
		f.last = f.told
	}
	during := "--at=" + time.Now().Format(time.RFC3339)
	l.mend()
	l.recovering = true
	l.untilAll("each host is back", func(f *fault, _ answer) bool {
		return l.isUp(f) && (f.oneNode || strings.HasSuffix(l.mailsAbout(f, mails), "UP"))
	})
	l.recovering = false
	for _, f := range l.faults {
		var a answer
		rig.Until(l.t, "why answers", func() (ok bool) { a, ok = l.why(f, during); return ok })
		switch {
		case f.oneNode && l.mailsAbout(f, mails) != "":
			l.t.Errorf("%s: mails %q, want none", f.name, l.mailsAbout(f, mails))
		case !f.oneNode && (a.Outage != f.outage || !f.keepsItsSentence(a.Where)):
			l.t.Errorf("%s: after the recovery: outage %q, %+v; want %q with %q", f.name, a.Outage, a.Where, f.outage, f.last)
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

// isExplained reports whether people have heard of a fault, and the answer is the final one. It notes the fault's outage.
func (l *lab) isExplained(f *fault, a answer, oldMails int) bool {
	notified := a.Outage != "" && strings.HasSuffix(l.mailsAbout(f, oldMails), "DOWN")
	if !f.oneNode && !notified {
		return false
	}
	f.outage = a.Outage
	if f.kind == "" { // All evidence has come, and the check has failed again since.
		traced := f.rule != "drop" || len(a.Traces) == len(nodes)
		return traced && !slices.ContainsFunc(nodes, func(n string) bool { return !strings.HasSuffix(l.votes(f, n), "ddd") })
	}
	return f.isExplainedBy(a.Where) && (f.crowd == 0 || a.Where.Shared != nil && a.Where.Shared.Hosts >= f.crowd)
}

// awaitVotes waits until each node has voted n more times about each fault.
func (l *lab) awaitVotes(n int) {
	l.t.Helper()
	had := map[[2]string]int{}
	for _, f := range l.faults {
		for _, node := range nodes {
			had[[2]string{f.name, node}] = len(l.votes(f, node))
		}
	}
	l.untilAll("the nodes vote again", func(f *fault, _ answer) bool {
		return !slices.ContainsFunc(nodes, func(node string) bool { return len(l.votes(f, node)) < had[[2]string{f.name, node}]+n })
	})
}

// varying matches the parts of a sentence that may change while the fault stays the same.
var varying = regexp.MustCompile(` in \d+ ms| \d+ hosts failed in the same minute.*`)

// keepsItsSentence reports whether the conclusion after the recovery is the last one of the outage.
func (f *fault) keepsItsSentence(w *events.Where) bool {
	if f.kind == "" {
		return w == nil
	}
	if !f.isExplainedBy(w) {
		return false
	}
	// A trace that was under way may still change which nodes and routers the sentence names.
	restsOnTraces := f.kind == events.WherePath || f.kind == events.WhereHost
	return restsOnTraces || varying.ReplaceAllString(w.Text, "") == varying.ReplaceAllString(f.last, "")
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
	if w == nil {
		return
	}
	l.judgeTruth(f, source, w.Text)
	isFirst := w.Kind == f.firstKind && f.matches(f.first, w.Text)
	stoppedPings := f.kind == events.WhereHost || f.kind == events.WherePath
	pingIsBackFirst := l.recovering && stoppedPings && w.Kind == events.WherePort && strings.Contains(w.Text, "answers pings")
	switch {
	case pingIsBackFirst: // That is true for a moment. After the recovery, the fault's own sentence must be back.
	case w.Kind != f.kind && !isFirst:
		l.t.Errorf("%s: %s has the kind %q, want %q: %s %q", f.name, source, w.Kind, f.kind, w.Text, w.Evidence)
	case w.Shared != nil && slices.Contains([]string{far4, far6}, w.Shared.Router) && (f.kind == events.WherePath || f.kind == events.WhereHost):
		// That is the last router of every host.
	case w.Shared != nil && w.Shared.Address+w.Shared.Router != f.shares:
		l.t.Errorf("%s: %s says that it shares %+v, want %q", f.name, source, *w.Shared, f.shares)
	}
}

// judgeTruth fails the test if a sentence says what is untrue of the fault, or mentions a node that has seen nothing yet.
func (l *lab) judgeTruth(f *fault, source, sentence string) {
	l.t.Helper()
	if f.untrue != "" && f.matches("(?i)"+f.untrue, sentence) {
		l.t.Errorf("%s: %s says %q, but %q is untrue", f.name, source, sentence, f.untrue)
	}
	if strings.Contains(sentence, "pending") {
		l.t.Errorf("%s: %s mentions a pending node: %q", f.name, source, sentence)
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

// whereInMail finds the sentence in the text of a mail. Its later lines are indented.
var whereInMail = regexp.MustCompile(`Where it br[^:]*:(.*(?:\n +.*)*)`)

func (l *lab) judgeMails(f *fault, skip int) {
	l.t.Helper()
	for _, m := range l.inbox.Mails()[skip:] {
		if !slices.Contains(m.To, f.recipient()) || !strings.Contains(m.Subject, f.host()) {
			continue
		}
		found := whereInMail.FindAllStringSubmatch(m.Text(), -1)
		if found == nil && f.atOnce && strings.HasPrefix(m.Subject, "DOWN") {
			l.t.Errorf("%s: the mail %q has no sentence:\n%s", f.name, m.Subject, m.Text())
		}
		for _, match := range found {
			sentence := strings.Trim(strings.Join(strings.Fields(match[1]), " "), `"`)
			l.judgeTruth(f, "the mail "+m.Subject, sentence)
			if !f.matches(f.says, sentence) && !f.matches(f.first, sentence) {
				l.t.Errorf("%s: want %q in the mail %q:\n%s", f.name, f.says, m.Subject, m.Text())
			}
		}
	}
}

//go:build far

package far

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// An absence is a time in which a node didn't run.
type absence struct {
	node     *rig.Node
	from, to time.Time
}

// noticedWithin is how long after an absence the nodes may still find that its connections have ended.
const noticedWithin = 5 * time.Second

// without records that a node is absent while f runs.
func (l *life) without(n *rig.Node, f func()) {
	from := time.Now().Truncate(time.Second) // as in the logs
	defer func() { l.absences = append(l.absences, absence{n, from, time.Now().Add(noticedWithin)}) }()
	f()
}

func (l *life) absent(n *rig.Node, at time.Time) bool {
	return slices.ContainsFunc(l.absences, func(a absence) bool { return a.node == n && !at.Before(a.from) && at.Before(a.to) })
}

// wantCalm waits until the cluster is calm. Then each node is asked only once, because an untrue answer is a fault.
func (l *life) wantCalm(t *testing.T) {
	began := time.Now()
	if rate, err := l.awaitCalm(); err != nil {
		t.Error(err)
	} else {
		t.Logf("calm after %.0f s, with %.1f times the idle traffic", (time.Since(began) - window).Seconds(), rate/l.idle)
	}
	for _, n := range l.nodes {
		if err := well(n); err != nil {
			t.Errorf("%s %v", clock(time.Now()), err)
		}
		run(t, n, "nodes")
	}
}

// judge looks at the mails and the logs since its last call.
func (l *life) judge(t *testing.T) {
	since := l.judged
	l.judged = time.Now()
	for _, mail := range l.post.Letters() {
		if mail.Taken.After(since) && !l.isTrue(mail) {
			t.Errorf("%s an untrue mail to %v: %s\n%.400s", clock(mail.Taken), mail.To, mail.Subject, mail.Text)
		}
	}
	var wrong []string
	for _, d := range l.drops(since) {
		if !l.absent(d.by, d.Time) && !l.absent(d.peer, d.Time) {
			wrong = append(wrong, fmt.Sprintf("%s %s: %s", clock(d.Time), d.by.Name, d.Message))
		}
	}
	if len(wrong) > 0 {
		slices.Sort(wrong)
		t.Errorf("%d lines say that healthy nodes lost a connection; the first:\n%s", len(wrong), strings.Join(wrong[:min(len(wrong), 6)], "\n"))
	}
}

// isTrue reports whether a mail is about hosts that have failed, about a node that is absent, or about the end of a problem.
func (l *life) isTrue(mail rig.Letter) bool {
	trouble := mail.Header.Get("X-Dmonitor-Trouble")
	if trouble == "" {
		names := hostsIn(mail)
		return len(names) > 0 && !slices.ContainsFunc(names, func(host string) bool { return l.failedAt(host).IsZero() })
	}
	if mail.Header.Get("X-Dmonitor-Event") == string(events.Ended) {
		return true
	}
	return slices.ContainsFunc(l.nodes, func(n *rig.Node) bool {
		gone := events.TroubleKey{Kind: events.TroubleNode, Node: n.Name}
		return trouble == gone.String() && l.absent(n, mail.Taken)
	})
}

// A drop is a line in the log of a node that has lost a connection to a peer.
type drop struct {
	Time     time.Time
	Message  string
	by, peer *rig.Node
}

// Two nodes have several connections. The server logs each that it gives up, and dmonitor logs when none is left, for whatever reason.
var (
	hungUp = regexp.MustCompile(`([\d.]+):\d+ - rid:\d+ .*Router connection closed: (?:Stale|Slow)`)
	lost   = regexp.MustCompile(`lost the connection to the (?:node|member) ([\w-]+)`) // With COMMIT, an earlier release may run.
)

func (l *life) drops(since time.Time) (all []drop) {
	for _, n := range l.nodes {
		for line := range strings.Lines(n.Log()) {
			d := drop{by: n, peer: l.droppedIn(line)}
			if d.peer != nil && json.Unmarshal([]byte(line), &d) == nil && d.Time.After(since) {
				all = append(all, d)
			}
		}
	}
	return all
}

// droppedIn returns the peer that a line of a log says was lost; nil if the line is about something else.
func (l *life) droppedIn(line string) *rig.Node {
	if !strings.Contains(line, " connection ") {
		return nil // This is much faster than the patterns.
	}
	named := slices.Concat(hungUp.FindStringSubmatch(line), lost.FindStringSubmatch(line))
	for _, n := range l.nodes {
		if slices.Contains(named, n.Addr) || slices.Contains(named, n.Name) {
			return n
		}
	}
	return nil
}

// hungUpOn reports whether a server has given up a connection to a node.
func (l *life) hungUpOn(n *rig.Node, since time.Time) bool {
	return slices.ContainsFunc(l.drops(since), func(d drop) bool { return d.peer == n && hungUp.MatchString(d.Message) })
}

func clock(t time.Time) string { return t.UTC().Format(time.TimeOnly) }

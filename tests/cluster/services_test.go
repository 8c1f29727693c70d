//go:build cluster

package cluster

import (
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// services are three notification services. They refuse what the real ones refuse.
type services struct {
	*httptest.Server
	mu   sync.Mutex
	got  map[string][]message // by recipient
	last time.Time            // Slack accepts one message a second
}

// stateIn finds what happened to the host. Some services get a sign before it.
var (
	stateIn  = regexp.MustCompile(`\b(WAS DOWN|DOWN|UP)\b`)
	outageIn = regexp.MustCompile(`(?:outage": ?"|/outage/|/ack/)([0-9a-f]{16})\b`) // A short message has the id only in its links.
	corrects = regexp.MustCompile(`"correction": ?true|repeats the current state`)
)

// message is a message that a service has accepted.
type message struct {
	outage, state string
	took          time.Time
	correction    bool
}

func newServices(t *testing.T) *services {
	v := &services{got: map[string][]message{}}
	v.Server = httptest.NewServer(http.HandlerFunc(v.serve))
	t.Cleanup(v.Close)
	return v
}

// files returns the recipients' files. They are no operators, who would also hear that a node keeps dying.
func (v *services) files() map[string]string {
	const start = "operator: false\nurl: "
	return map[string]string{
		"webhook/tickets": start + v.URL + "/hook\nsettings:\n  token: s3cret\n",
		"ntfy/oncall":     start + v.URL + "/topic\nsettings:\n  token: tk_s3cret\n",
		"slack/ops":       start + v.URL + "/services/T0/B0/s3cret\n",
	}
}

func (v *services) serve(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	var m struct{ State, Topic, Title, Message, Text string }
	if r.Method == http.MethodPost && json.Unmarshal(body, &m) != nil {
		http.Error(w, "invalid_payload", http.StatusBadRequest)
		return
	}
	login := r.Header.Get("Authorization")
	v.mu.Lock()
	defer v.mu.Unlock()
	accept := func(recipient, text, reply string) {
		m := message{state: stateIn.FindString(text), took: time.Now(), correction: corrects.Match(body)}
		if id := outageIn.FindSubmatch(body); id != nil {
			m.outage = string(id[1])
		}
		if m.state == "WAS DOWN" { // It stands for both, so after a DOWN it needs the excuse of a double.
			v.got[recipient] = append(v.got[recipient], message{m.outage, "DOWN", m.took, m.correction})
			m.state = "UP"
		}
		v.got[recipient] = append(v.got[recipient], m)
		fmt.Fprint(w, reply)
	}
	switch {
	case r.URL.Path == "/hook" && login == "Bearer s3cret":
		accept("webhook/tickets", m.State, "{}")
	case r.URL.Path == "/v1/account" && login == "Bearer tk_s3cret", r.Method == http.MethodPut && strings.HasSuffix(r.URL.Path, "/clear"):
		fmt.Fprint(w, `{"id":"x"}`)
	case r.URL.Path == "/" && login == "Bearer tk_s3cret" && m.Topic == "topic" && len(m.Message) <= 4096:
		accept("ntfy/oncall", m.Title, `{"id":"x"}`)
	case r.URL.Path == "/services/T0/B0/s3cret" && m.Text != "" && time.Since(v.last) < time.Second:
		w.Header().Set("Retry-After", "1")
		http.Error(w, "rate_limited", http.StatusTooManyRequests)
	case r.URL.Path == "/services/T0/B0/s3cret" && m.Text != "":
		v.last = time.Now()
		accept("slack/ops", m.Text, "ok")
	default:
		http.Error(w, "refused", http.StatusForbidden)
	}
}

// have returns how many recipients have so many messages with this state.
func (v *services) have(state string, n int) (recipients int) {
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, all := range v.got {
		count := 0
		seen := map[string]bool{}
		for _, m := range all {
			if m.state == state && !seen[m.outage] {
				seen[m.outage] = true
				count++
			}
		}
		if count >= n {
			recipients++
		}
	}
	return recipients
}

// check compares what a recipient got with the outages: one DOWN and one UP for each. A message may follow once more only if a node failed
// before the first copy was acknowledged: then one node alone has logged that it was sent. A correction is a message of its own. As with
// mails (misordered), it may follow only after a node has failed during an earlier message.
func check(got []message, outages int, crashes []span, acked func(outage, state string) int) (wrong []string) {
	type event struct{ outage, state string }
	first, count := map[event]message{}, map[string]int{}
	interrupted := func(m message) bool {
		return slices.ContainsFunc(crashes, func(c span) bool { return c.from.After(m.took.Add(-window)) && c.from.Before(m.took.Add(ackFor)) })
	}
	corrections, corrected := map[event]int{}, 0
	for _, m := range got {
		if m.correction {
			corrections[event{m.outage, m.state}]++
			corrected++
		}
	}
	if corrected > max(1, outages/2) { // A node fails at every event, but a needless correction is rare.
		wrong = append(wrong, fmt.Sprintf("%d corrections in %d outages", corrected, outages))
	}
	for i, m := range got {
		e := event{m.outage, m.state}
		before, again := first[e]
		if !again {
			first[e] = m
			count[m.state]++
			continue
		}
		excused := acked(m.outage, m.state)-corrections[e] == 1 && interrupted(before)
		if m.correction {
			excused = corrections[e] == 1 && slices.ContainsFunc(got[:i], interrupted)
		}
		if !excused {
			wrong = append(wrong, fmt.Sprintf("%s of outage %s again after %v; correction: %t", m.state, m.outage, m.took.Sub(before.took), m.correction))
		}
	}
	if count["DOWN"] != outages || count["UP"] != outages || len(first) != 2*outages {
		wrong = append(wrong, fmt.Sprintf("messages %v about %d outages", count, outages))
	}
	return wrong
}

// TestServicesCheck: check finds what is lost, and what is doubled without an excuse.
func TestServicesCheck(t *testing.T) {
	now := time.Now()
	at := func(state string, s int) message {
		return message{"a", state, now.Add(time.Duration(s) * time.Second), false}
	}
	earlier, correction := at("DOWN", 3), at("UP", 30)
	earlier.correction, correction.correction = true, true
	crash := []span{{from: now.Add(100 * time.Millisecond)}}
	for i, c := range []struct {
		got     []message
		crashes []span
		acked   int
		wrong   int
	}{
		{[]message{at("DOWN", 0), at("UP", 5)}, nil, 1, 0},
		{[]message{at("DOWN", 0)}, nil, 1, 1},
		{[]message{at("DOWN", 0), at("UP", 5), at("UP", 6)}, nil, 1, 1},
		{[]message{at("DOWN", 0), at("UP", 5), at("DOWN", 20)}, crash, 1, 0},
		{[]message{at("DOWN", 0), at("UP", 5), at("DOWN", 20)}, crash, 2, 1},
		{[]message{at("DOWN", 0), at("UP", 5), at("UP", 9)}, crash, 1, 1},
		{[]message{at("DOWN", 0), at("UP", 5), correction}, crash, 2, 0},
		{[]message{at("DOWN", 0), at("UP", 5), correction}, nil, 2, 1},
		{[]message{at("DOWN", 0), at("UP", 5), correction, correction}, crash, 3, 3},
		{[]message{at("DOWN", 0), earlier, at("UP", 5), correction}, crash, 2, 1},
	} {
		if wrong := check(c.got, 1, c.crashes, func(string, string) int { return c.acked }); len(wrong) != c.wrong {
			t.Errorf("%d: %q", i, wrong)
		}
	}
}

// TestKillRoundsWithChannels plays outages, and kills a node at each event: just when the host changes, or just after a service has accepted
// the first message. Each recipient of a webhook, ntfy and Slack gets one message about each event. Only one node fails at a time: a
// sender without a majority can't record its message, and a mailer that is still starting doesn't hear of it.
func TestKillRoundsWithChannels(t *testing.T) {
	t.Parallel()
	s, v := newStage(t, nodesOfStage, 1), newServices(t)
	for _, a := range s.nodes[:holders(len(s.nodes))] {
		rig.Write(t, filepath.Join(a.Etc(), "cluster.yaml"), "url: https://monitor.example.com\n")
		for name, text := range v.files() {
			path := filepath.Join(a.Etc(), "alert.d", name)
			rig.Write(t, path+"~", text) // Only a whole file with the right mode may be read.
			if err := os.Chmod(path+"~", 0o640); err != nil {
				t.Fatal(err)
			}
			if err := os.Rename(path+"~", path); err != nil {
				t.Fatal(err)
			}
		}
	}
	s.until("every node knows the recipients", func() bool {
		return !slices.ContainsFunc(s.nodes, func(a *actor) bool { return !knows(a, len(recipients)+len(v.files())) })
	})
	n := max(2, *rounds/stages)
	for i := range n {
		for _, event := range []string{"DOWN", "UP"} {
			s.awaitRecovery()
			victim := s.nodes[rand.IntN(len(s.nodes))]
			atOnce := rand.IntN(2) == 0
			if event == "DOWN" {
				s.down(0)
			} else {
				s.up(0)
			}
			if !atOnce {
				s.until("a service has accepted the first message", func() bool { return v.have(event, i+1) > 0 })
			}
			t.Logf("outage %d, %s: node-%d is killed, at once: %v", i+1, event, victim.i+1, atOnce)
			s.hit(victim, blow{kind: kill, away: 2 * time.Second})
			s.until("everybody has the message", func() bool { return v.have(event, i+1) == len(v.files()) })
			s.until("the node is back", func() bool { return victim.life == healthy })
			s.settle()
		}
	}
	s.awaitQuiet()
	acks := s.acks()
	v.mu.Lock()
	defer v.mu.Unlock()
	for recipient := range v.files() {
		for _, m := range v.got[recipient] {
			if m.correction {
				t.Logf("%s: a correction repeats %s of outage %s", recipient, m.state, m.outage)
			}
		}
		acked := func(outage, state string) (n int) {
			for _, a := range acks {
				if a.notice == (notice{thread(outage, recipient), map[string]string{"DOWN": "opened", "UP": "closed"}[state], recipient}) {
					n++
				}
			}
			return n
		}
		for _, w := range check(v.got[recipient], n, s.spans, acked) {
			t.Errorf("%s: %s", recipient, w)
		}
	}
}

// holders returns how many nodes need the recipients' files: without a cluster key the secrets stay there.
func holders(nodes int) int {
	if rig.Key() != "" {
		return 1
	}
	return nodes
}

// knows reports whether a node's merged configuration has so many recipients.
func knows(a *actor, recipients int) bool {
	out, _ := a.Run("status", "--json")
	return strings.Contains(out, fmt.Sprintf(`"recipients": %d`, recipients))
}

//go:build far

package far

import (
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/far/verdict"
	"github.com/dmonitor/dmonitor/tests/rig"
)

var (
	soakFor  = flag.Duration("duration", time.Minute, "how long the soak runs between its two measurements")
	soakSeed = flag.Uint64("seed", 0, "decides the order of the soak's events, and their nodes")
)

// The kinds of findings outside the inboxes.
const (
	unwell verdict.Kind = "unwell"
	growth verdict.Kind = "growth"
)

// soak is the example team's cluster, and what has happened to it.
type soak struct {
	life
	t       *testing.T
	random  *rand.Rand
	outside *outside
	began   time.Time
	out     io.Writer

	repository, logs string   // folders
	alertPath, token string   // of Prometheus
	rota             []string // the first person is on call
	rested           []string // the fragile hosts that are up

	story    verdict.Story
	findings []verdict.Finding
	took     []time.Duration // from a host's first failed request to the push
	edits    int
	crashed  []time.Time // when killed nodes were started again
	stalls   atomic.Int64
}

func TestSoak(t *testing.T) {
	s := newSoak(t)
	rig.Background(t, s.watchMachine)
	s.say("starting; the seed is %d, and the logs are in %s", *soakSeed, s.logs)
	s.start()
	s.judged = time.Now()
	defer s.report()

	s.say("warming up")
	s.round(1, func() bool { return false })
	first := s.measure()
	end := time.Now().Add(*soakFor)
	over := func() bool { return time.Now().After(end) }
	for i := 0; !over(); i++ {
		s.handOver() // Meanwhile the last messages of the round before arrive.
		s.say("round %d; %v are left; findings so far: %d", i+1, time.Until(end).Round(time.Second), len(s.verdict().Findings))
		s.round(1+i%4, over) // In the longer rounds, an outage reaches the next person.
	}
	s.compare(first, s.measure())
}

func newSoak(t *testing.T) *soak {
	s := &soak{
		t: t, random: rand.New(rand.NewPCG(*soakSeed, 0)), began: time.Now(), repository: t.TempDir(),
		rota: []string{"carol", "ann", "bob"}, rested: slices.Clone(fragile),
	}
	s.logs = filepath.Join(rig.Root(t), ".cache", "soak", s.began.UTC().Format("20060102-150405"))
	must(t, os.MkdirAll(s.logs, 0o755))
	log, err := os.Create(filepath.Join(s.logs, "soak.log"))
	must(t, err)
	t.Cleanup(func() { log.Close() })
	s.out = io.MultiWriter(log, os.Stdout)
	return s
}

func (s *soak) say(format string, args ...any) {
	fmt.Fprintln(s.out, clock(time.Now()), fmt.Sprintf(format, args...))
}

// find records a finding. The soak goes on.
func (s *soak) find(kind verdict.Kind, format string, args ...any) {
	f := verdict.Finding{At: time.Now(), Kind: kind, Text: fmt.Sprintf(format, args...)}
	s.findings = append(s.findings, f)
	fmt.Fprintln(s.out, f)
}

// open records a fault. Call it before the fault begins, and end before it ends, so that no true message is earlier than the record.
func (s *soak) open(name string) *verdict.Fault {
	s.say("%s fails", name)
	f := &verdict.Fault{Name: name, From: time.Now(), Rota: s.rota}
	s.story.Faults = append(s.story.Faults, f)
	return f
}

func (s *soak) end(f *verdict.Fault, as verdict.State) {
	f.To = time.Now()
	f.EndsAs = as
}

// awaitNews gives the person on call time to hear the present state of some faults. If she doesn't, the verdict will say so.
func (s *soak) awaitNews(faults ...*verdict.Fault) {
	defer s.keepInboxes()
	for _, f := range faults {
		if f.EndsAs != "" {
			s.awaitPush(f.Name, f.EndsAs, f.To)
			continue
		}
		at, came := s.awaitPush(f.Name, verdict.Down, f.From)
		if failed := s.failedAt(f.Name); came && !failed.IsZero() {
			s.took = append(s.took, at.Sub(failed))
		}
	}
}

func (s *soak) awaitPush(name string, state verdict.State, since time.Time) (at time.Time, came bool) {
	for ; ; time.Sleep(250 * time.Millisecond) {
		for _, m := range s.messages() {
			if m.At.After(since) && m.Inbox == verdict.Phone(s.rota[0]) && m.Says()[name] == state {
				s.say("%s %s reached %s after %.1f s", state, name, m.Inbox, m.At.Sub(since).Seconds())
				return m.At, true
			}
		}
		if time.Since(since) > verdict.Deadline {
			s.say("%s %s has NOT reached %s", state, name, s.rota[0])
			return time.Time{}, false
		}
	}
}

// await tries something until it works. If it doesn't in time, that is a finding.
func (s *soak) await(try func() error) {
	began := time.Now()
	for err := try(); err != nil; err = try() {
		if time.Since(began) > verdict.Deadline {
			s.find(unwell, "for %v: %v", verdict.Deadline, err)
			return
		}
		time.Sleep(time.Second)
	}
}

// awaitNode waits until a node is ready, and has its copies. Only then may the next one fail.
func (s *soak) awaitNode(n *rig.Node) {
	s.await(func() error {
		if _, err := s.request(http.MethodGet, address(n)+"/readyz", ""); err != nil {
			return err
		}
		if out, errs, _ := n.RunAll("status"); !strings.Contains(out, "1 node may fail") {
			return fmt.Errorf("status on %s says: %.500s%s", n.Name, out, errs)
		}
		return nil
	})
}

// revive starts the nodes that have ended by themselves.
func (s *soak) revive() {
	for _, n := range s.nodes {
		if code, ended := n.Ended(); ended {
			s.find(unwell, "%s has ended by itself, with exit code %d", n.Name, code)
			n.Start()
			s.awaitNode(n)
		}
	}
}

// command runs a command that must succeed, and returns its output. After a failure it tries twice more, because the story needs it.
func (s *soak) command(n *rig.Node, args ...string) string {
	for range 3 {
		out, errs, code := n.RunAll(args...)
		if code == 0 {
			return out
		}
		s.find(unwell, "%s on %s has exit code %d: %.500s%s", args[0], n.Name, code, out, errs)
		time.Sleep(noticedWithin)
	}
	return ""
}

// request returns a node's reply if it is a success. It reads with the token of Prometheus.
func (s *soak) request(method, url, body string) (string, error) {
	r, err := http.NewRequestWithContext(s.t.Context(), method, url, strings.NewReader(body))
	must(s.t, err)
	r.Header.Set("Content-Type", "application/json")
	if method == http.MethodGet {
		r.Header.Set("Authorization", "Bearer "+s.token)
	}
	client := http.Client{Timeout: 30 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
	resp, err := client.Do(r)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	reply, err := io.ReadAll(resp.Body)
	if resp.StatusCode >= http.StatusMultipleChoices {
		return "", fmt.Errorf("%s %s: %s: %.500s", method, url, resp.Status, reply)
	}
	return string(reply), err
}

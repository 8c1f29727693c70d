//go:build far

package far

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/tests/far/verdict"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// stormSize is how many alerts one host has in a storm.
const stormSize = 30

// round lets each event happen so many times, in the seed's order, unless the time is over. Meanwhile two hosts are down: the outage of
// one is acknowledged, and that of the other escalates.
func (s *soak) round(times int, over func() bool) {
	lasting := s.failHosts(s.pick(2)...)
	s.awaitNews(lasting...)
	s.command(s.anyNode(), "ack", lasting[0].Name)
	lasting[0].Acknowledged = time.Now()
	events := slices.Repeat([]func(){s.shopFails, s.jobFails, s.alertsFire, s.checkComesAndGoes, s.nodeRestarts, s.nodeCrashes}, times)
	s.random.Shuffle(len(events), func(i, k int) { events[i], events[k] = events[k], events[i] })
	for _, happen := range events {
		if over() {
			break
		}
		happen()
		s.revive()
		s.beat("") // A soak may run at the job's hour.
		s.say("%s has %v", s.steady().Name, s.sample())
	}
	s.mendHosts(lasting...)
}

func (s *soak) shopFails() {
	faults := s.failHosts(append(s.pick(s.random.IntN(3)), shop)...)
	s.awaitNews(faults...)
	s.mendHosts(faults...)
}

func (s *soak) jobFails() {
	f := s.open(database)
	s.beat("/1")
	s.awaitNews(f)
	s.end(f, verdict.Up)
	s.beat("")
	s.awaitNews(f)
}

// alertsFire lets Alertmanager report one alert, and then a storm. It repeats each report, as a pair of Alertmanagers does.
func (s *soak) alertsFire() {
	for _, count := range []int{1, stormSize} {
		f := s.open(s.newHost("app"))
		f.Storm = count > 1
		for range 2 {
			s.deliver(s.alertPath, webhook(f, "firing", count))
		}
		s.awaitNews(f)
		if f.Storm {
			time.Sleep(20 * time.Second) // The host's other alerts follow the first after 15 s.
		}
		s.end(f, verdict.Up)
		s.deliver(s.alertPath, webhook(f, "resolved", count))
		s.awaitNews(f)
	}
}

func webhook(f *verdict.Fault, status string, count int) string {
	var alerts []string
	for i := range count {
		alerts = append(alerts, fmt.Sprintf(
			`{"status":%q,"labels":{"alertname":"QueueFull","instance":%q,"queue":"%d"},"startsAt":%q,"endsAt":%q,"fingerprint":"%012x%04x"}`,
			status, f.Name, i, f.From.Format(time.RFC3339Nano), f.To.Format(time.RFC3339Nano), f.From.UnixMilli(), i))
	}
	return fmt.Sprintf(`{"version":"4","receiver":"dmonitor","groupKey":%q,"status":%q,"alerts":[%s]}`, f.Name, status, strings.Join(alerts, ","))
}

// checkComesAndGoes adds the check of a host that is down, and removes it again.
func (s *soak) checkComesAndGoes() {
	f := s.failHosts(s.newHost("new"))[0]
	s.writeCheck(f.Name, 15*time.Second)
	s.apply()
	s.awaitNews(f)
	s.end(f, verdict.Removed)
	must(s.t, os.RemoveAll(filepath.Join(s.repository, "hosts.d", f.Name)))
	s.apply()
	s.awaitNews(f)
}

// nodeRestarts restarts a node while a host fails. Nobody may hear of the node.
func (s *soak) nodeRestarts() {
	n := s.otherNode()
	faults := s.failHosts(s.pick(1)...)
	s.say("%s restarts", n.Name)
	s.without(n, func() {
		n.Stop()
		if code, _ := n.Ended(); code != 0 {
			s.find(unwell, "%s has stopped with exit code %d", n.Name, code)
		}
		n.Start()
	})
	s.awaitNews(faults...)
	s.mendHosts(faults...)
	s.awaitNode(n)
}

// nodeCrashes kills a node while a host fails, and starts it when the person on call has heard of both.
func (s *soak) nodeCrashes() {
	if n := len(s.crashed); n >= 2 && time.Since(s.crashed[n-2]) < 10*time.Minute {
		s.nodeRestarts() // A third crash might be one of a node that keeps dying, which rightly stops its heartbeat.
		return
	}
	n := s.otherNode()
	faults := s.failHosts(s.pick(1)...)
	gone := s.open(n.Name)
	s.without(n, func() {
		n.Kill()
		s.awaitNews(faults...)
		s.mendHosts(faults...)
		s.awaitNews(gone)
		s.end(gone, verdict.Up)
		n.Start()
	})
	s.awaitNews(gone)
	s.awaitNode(n)
	s.crashed = append(s.crashed, time.Now())
}

// handOver puts the next person on call. Her week began yesterday, so the calendar never ends it.
func (s *soak) handOver() {
	s.rota = slices.Concat(s.rota[1:], s.rota[:1])
	s.say("an edit puts %s on call", s.rota[0])
	yesterday := time.Now().UTC().AddDate(0, 0, -1).Format(time.DateOnly)
	s.write("oncall.d/ops", fmt.Sprintf("weekly from %s 09:00 Europe/Berlin %s\n", yesterday, strings.Join(s.rota, ", ")))
	s.story.HandOvers = append(s.story.HandOvers, verdict.HandOver{At: time.Now(), To: s.rota[0]})
	s.apply()
	time.Sleep(noticedWithin)
}

func (s *soak) apply() {
	s.edits++
	s.command(s.anyNode(), "apply", s.repository)
}

func (s *soak) beat(exitCode string) { s.deliver(rig.BeatPath(cronJob)+exitCode, "") }

// deliver posts to one node after the other, until one accepts the request.
func (s *soak) deliver(path, body string) {
	next := s.random.IntN(len(s.nodes))
	s.await(func() error {
		next++
		_, err := s.request(http.MethodPost, address(s.nodes[next%len(s.nodes)])+path, body)
		return err
	})
}

func (s *soak) anyNode() *rig.Node { return s.nodes[s.random.IntN(len(s.nodes))] }

// otherNode returns a node that may be restarted.
func (s *soak) otherNode() *rig.Node { return s.nodes[1+s.random.IntN(len(s.nodes)-1)] }

func (s *soak) newHost(kind string) string {
	return fmt.Sprintf("%s-%d.example.com", kind, len(s.story.Faults))
}

// pick returns the fragile hosts that have been up for the longest time.
func (s *soak) pick(count int) []string {
	picked := slices.Clone(s.rested[:count])
	s.rested = s.rested[count:]
	return picked
}

func (s *soak) failHosts(names ...string) (faults []*verdict.Fault) {
	for _, name := range names {
		faults = append(faults, s.open(name))
	}
	s.fail(names...)
	return faults
}

func (s *soak) mendHosts(faults ...*verdict.Fault) {
	for _, f := range faults {
		s.end(f, verdict.Up)
		s.mendOne(f.Name)
		if slices.Contains(fragile, f.Name) {
			s.rested = append(s.rested, f.Name)
		}
	}
	s.awaitNews(faults...)
}

//go:build upgrade

package upgrade

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// All nodes of a released format are stopped, and started as today's. Their stored data is still there.
func TestStoredDataOpens(t *testing.T) {
	t.Parallel()
	eachFormat(t, func(t *testing.T, commit string) {
		t.Run("history", func(t *testing.T) { t.Parallel(); storedHistory(t, commit) })
		if commit == lastRelease {
			t.Run("notifications", func(t *testing.T) { t.Parallel(); storedNotifications(t, commit) })
		}
		if commit == format3 || commit == lastRelease {
			t.Run("features", func(t *testing.T) { t.Parallel(); storedFeatures(t, commit) })
		}
		if hasAllOf(commit, format5) {
			t.Run("team", func(t *testing.T) { t.Parallel(); storedTeam(t, commit) })
		}
		if hasAllOf(commit, format6) {
			t.Run("shop", func(t *testing.T) { t.Parallel(); storedShop(t, commit) })
		}
		if hasAllOf(commit, format9) {
			t.Run("sites", func(t *testing.T) { t.Parallel(); storedSites(t, commit) })
		}
		if hasAllOf(commit, format10) {
			t.Run("websites", func(t *testing.T) { t.Parallel(); storedWebsites(t, commit) })
		}
	})
}

// The same for the notifications of the older formats. Each needs five nodes, which is too much for the gate.
func TestOlderNotificationsAreSent(t *testing.T) {
	t.Parallel()
	eachFormat(t, func(t *testing.T, commit string) {
		if commit != lastRelease {
			storedNotifications(t, commit)
		}
	})
}

// The same for the features of the formats between the first that had them and the last release.
func TestOlderFeaturesOpen(t *testing.T) {
	t.Parallel()
	eachFormatSince(t, format5, func(t *testing.T, commit string) {
		if commit != lastRelease {
			storedFeatures(t, commit)
		}
	})
}

// storedNotifications: notifications that wait for a retry are sent, once. Those that a node sent without a majority, and so wrote only into
// its told.log, are not sent again when the outage is committed.
func storedNotifications(t *testing.T, commit string) {
	c := quick(t, commit)
	c.nodes, c.env = 5, "DMONITOR_GRACE=5s" // Two of five agree on an outage without a majority, and soon notify people.
	s := c.start(t, "late.example", "told.example")
	accept := s.downAndRefused("late.example")
	if commit != format1 { // There they wait in the queue.
		s.awaitRecords()
	}
	// Released mailers send an event that they have heard again without the queue, if those who took its notices are gone. It would share
	// a mail with the next one, and the server would refuse both. After a restart they don't know of it.
	for i, n := range s.nodes[:2] {
		n.Stop()
		n.Start()
		s.ready(i)
	}
	for _, n := range s.nodes[2:] {
		n.Stop()
	}
	s.down("told.example", 1)
	rig.Until(t, "told.log has everybody", func() bool {
		told, _ := os.ReadFile(filepath.Join(s.nodes[0].Data(), "told.log")) // It notifies people, because its name comes first.
		return !slices.ContainsFunc(recipients, func(to string) bool { return !strings.Contains(string(told), to) })
	})
	s.nodes[1].Stop()
	s.nodes[0].Stop()

	for i, n := range s.nodes {
		n.Use("")
		n.Start()
		rig.WaitClients(t, s.nodes[i:i+1])
	}
	s.ready(0)
	s.awaitEvent("told.example", events.Opened)
	s.up("told.example", 1)
	accept()
	s.finished(0)
	s.wantMails("told.example", map[events.Event]int{events.Opened: 1, events.Closed: 1})
	s.wantMails("late.example", map[events.Event]int{events.Opened: 1})
}

// storedHistory: outages, the reasons why people were notified or not, silences, remarks and comments. The first node to start has no
// majority, and knows from its data folder what to check.
func storedHistory(t *testing.T, commit string) {
	s := quick(t, commit).start(t, "past.example", "taken.example", "quiet.example")
	s.down("past.example", 1)
	s.up("past.example", 1)
	s.down("taken.example", 1)
	rig.Until(t, "the outage is acknowledged", func() bool { // The command of format 1 may read a copy that lacks it yet.
		_, code := s.nodes[0].Run("ack", "taken.example/tcp", "--because", "on my way")
		return code == 0
	})
	if hasAllOf(commit, format7) {
		prints(t, s.nodes[0], "comment taken.example/tcp unplugged")
		prints(t, s.nodes[0], "why taken.example/tcp --json", "unplugged")
	}
	s.mustRun("silence", "quiet.example", "--for", "1h", "--because", "new disks")
	s.downUnnoticed("quiet.example")
	s.finished(0)
	if open := s.openOutages(); len(open) != 2 {
		t.Fatalf("the open outages are %v, want those of taken.example and quiet.example", open)
	}

	stillAnswers := s.remember("outages --json", "silences --json", "why past.example/tcp --json", "why taken.example/tcp --json",
		"why quiet.example/tcp --json")
	for _, n := range s.nodes {
		n.Stop()
		n.Use("")
	}
	s.nodes[2].Start() // It has no configuration files of its own.
	rig.WaitClients(t, s.nodes[2:])
	results := rig.Subscribe(t, s.nodes[2].Addr+":4222", events.AllResults)
	rig.Until(t, "a node without a majority runs the checks that it remembers", func() bool { return len(results.Events()) >= len(s.hosts) })
	s.nodes[0].Start()
	s.nodes[1].Start()
	s.ready(0)
	stillAnswers()
	s.awaitOneConsumer()

	if hasAllOf(commit, format3) { // Older nodes worded the reasons of a round differently.
		s.mustRun("replay")
	}

	s.mustRun("unsilence", "quiet.example")
	s.awaitMails("quiet.example", events.Event(events.Reminded), 1)
	s.finished(0)
	s.wantMails("past.example", map[events.Event]int{events.Opened: 1, events.Closed: 1})
	s.wantMails("taken.example", map[events.Event]int{events.Opened: 1})
}

// awaitOneConsumer waits until the logs of outages and of troubles have one consumer each. Releases up to 1.3 have stored a second one.
func (s *stage) awaitOneConsumer() {
	s.t.Helper()
	nc, js := s.connect(0)
	defer nc.Close()
	for _, name := range []string{events.StreamOutages, events.StreamTroubles} {
		rig.Until(s.t, name+" has one consumer", func() bool {
			stream, err := js.Stream(s.t.Context(), name)
			return err == nil && stream.CachedInfo().State.Consumers == 1
		})
	}
}

// remember runs commands that print JSON. The function that it returns runs them again, and checks that their answers have lost nothing.
func (s *stage) remember(commands ...string) (stillAnswers func()) {
	s.t.Helper()
	before, open := map[string][]any{}, s.openOutages()
	for _, command := range commands {
		before[command] = s.wholeAnswer(strings.Fields(command))
		for _, value := range before[command] {
			forgetWording(value, open)
		}
	}
	return func() {
		s.t.Helper()
		for _, command := range commands {
			if missing := lacks(command, before[command], s.wholeAnswer(strings.Fields(command))); missing != "" {
				s.t.Errorf("after the upgrade %s", missing)
			}
		}
	}
}

// openOutages returns the ids of the outages that are open.
func (s *stage) openOutages() (ids []string) {
	s.t.Helper()
	for _, o := range s.history(0) {
		ids = slices.DeleteFunc(ids, func(id string) bool { return id == o.Outage })
		if o.Event == events.Opened {
			ids = append(ids, o.Outage)
		}
	}
	return ids
}

// forgetWording leaves only the kind of "where it breaks" in an answer about an open outage. Nodes go on rewriting the rest as votes come
// and go. A node of format 5 does so even while the others stop: it then stores that it alone is refused.
func forgetWording(value any, open []string) {
	answer, _ := value.(map[string]any)
	if id, _ := answer["outage"].(string); !slices.Contains(open, id) {
		return
	}
	delete(answer, "traces")
	if where, ok := answer["where"].(map[string]any); ok {
		answer["where"] = map[string]any{"kind": where["kind"]}
	}
}

// mustRun runs a command that has to succeed.
func (s *stage) mustRun(args ...string) {
	s.t.Helper()
	if out, code := s.nodes[0].Run(args...); code != 0 {
		s.t.Fatalf("dmonitor %v: exit code %d\n%s", args, code, out)
	}
}

// wholeAnswer waits for an answer for which the command could read all logs. Nodes run their checks before each log has a leader, and
// meanwhile dmonitor why answers with what it has.
func (s *stage) wholeAnswer(args []string) (all []any) {
	s.t.Helper()
	rig.Until(s.t, "a whole answer to "+strings.Join(args, " "), func() bool {
		if all = s.answer(args); all == nil {
			return false
		}
		first, _ := all[0].(map[string]any)
		return first["unread"] == nil
	})
	return all
}

// answer returns the JSON values that a command prints; nil if it prints none.
func (s *stage) answer(args []string) (all []any) {
	s.t.Helper()
	out, _ := s.nodes[0].Run(args...)
	for d := json.NewDecoder(strings.NewReader(out)); d.More(); {
		var v any
		if err := d.Decode(&v); err != nil {
			s.t.Fatalf("dmonitor %v printed %q: %v", args, out, err)
		}
		all = append(all, v)
	}
	return all
}

// asked are the fields with the time of the question, and those that explain the answer in a sentence of the program. Failed tries are
// counted in the latest results, which are only in memory.
var asked = []string{"at", "from", "to", "answer", "why", "failed_tries"}

// lacks returns where a newer answer differs from an older one, or lacks something; empty if it has everything. It may have
// more.
func lacks(at string, old, now any) string {
	switch old := old.(type) {
	case map[string]any:
		m, _ := now.(map[string]any)
		for key, v := range old {
			if slices.Contains(asked, key) {
				continue
			}
			if why := lacks(filepath.Join(at, key), v, m[key]); why != "" {
				return why
			}
		}
	case []any:
		l, _ := now.([]any)
		if len(l) != len(old) {
			return fmt.Sprintf("%s has %d values, not %d: %v", at, len(l), len(old), now)
		}
		for i := range old {
			if why := lacks(fmt.Sprintf("%s[%d]", at, i), old[i], l[i]); why != "" {
				return why
			}
		}
	default:
		if !reflect.DeepEqual(old, now) {
			return fmt.Sprintf("%s is %v, not %v", at, now, old)
		}
	}
	return ""
}

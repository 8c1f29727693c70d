//go:build years

package years

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

const (
	day  = 24 * time.Hour
	year = 365 * day

	senderKey = "0123456789abcdef0123456789abcdef"
)

// team has three nodes with the status page of the guide, a rota, a boss who is notified later, a sender of alerts and a script.
type team struct {
	*rig.Shop
	t      *testing.T
	clocks []clock
	ahead  time.Duration // of the right time, compared to this machine's
}

func newTeam(t *testing.T) *team {
	t.Helper()
	m := &team{t: t, Shop: rig.SetShop(t, "../..", 3, map[string]string{
		"people.d/ann":             "role: operator\nnotify: ann@example.com\n",
		"people.d/bob":             "role: operator\nnotify: bob@example.com\n",
		"people.d/deploy":          "role: viewer\n",
		"oncall.d/ops":             "weekly from 2020-01-06 09:00 UTC ann\n",
		"alert.d/rota/ops":         "hosts: ['*']\n",
		"alert.d/boss@example.com": "hosts: [db1.example.com]\nafter: 3s\n",
		"inbound.d/script":         "key: " + senderKey + "\n",
	})}
	must(t, os.Chmod(filepath.Join(m.Nodes[0].Etc(), "inbound.d/script"), 0o600))
	program := build(t)
	for _, n := range m.Nodes {
		n.Use(program)
		m.clocks = append(m.clocks, newClock(t, n))
	}
	m.Start()
	m.awaitReady()
	return m
}

func (m *team) now() time.Time { return time.Now().Add(m.ahead) }

func (m *team) awaitReady() {
	m.t.Helper()
	for _, n := range m.Nodes {
		rig.Until(m.t, n.Addr+" is ready", func() bool {
			code, _ := rig.Get("http://"+n.Addr+":8080/readyz", "localhost")
			return code == http.StatusOK
		})
	}
}

// jumpTo sets all clocks, whether the nodes run or not.
func (m *team) jumpTo(ahead time.Duration) {
	m.t.Logf("day %d", ahead/day)
	m.ahead = ahead
	for _, c := range m.clocks {
		c.set(ahead)
	}
}

// offUntil stops all nodes, and starts them on a later day.
func (m *team) offUntil(ahead time.Duration) {
	m.t.Helper()
	for _, n := range m.Nodes {
		n.Stop()
	}
	m.jumpTo(ahead)
	for _, n := range m.Nodes {
		n.Start()
	}
	m.awaitReady()
}

// runUntil is offUntil for nodes that have run all the time. They remove old data by the time that they have counted, and not by their clocks.
func (m *team) runUntil(ahead time.Duration) {
	m.t.Helper()
	ring, err := key.Parse("key", []byte(rig.Key()))
	must(m.t, err)
	anyDate := nats.Secure(ring.DialTLS()) // By this process's clock, the node's certificate isn't valid yet.
	nc, err := nats.Connect("nats://"+m.Nodes[0].Addr+":4222", append(rig.Login(m.t), anyDate)...)
	must(m.t, err)
	defer nc.Close()
	js, err := jetstream.New(nc)
	must(m.t, err)
	counted := time.Now().Add(ahead).UTC().Format(time.RFC3339)
	rig.Until(m.t, "the counted time is stored", func() bool {
		_, err := js.Publish(m.t.Context(), events.RecordSubject("retention", "time"), []byte(counted))
		return err == nil
	})
	m.offUntil(ahead)
}

// do runs a command on the first node until it succeeds, and returns what it has printed.
func (m *team) do(args ...string) (out string) {
	m.t.Helper()
	rig.Until(m.t, "dmonitor "+strings.Join(args, " ")+" succeeds", func() bool {
		var code int
		out, code = m.Nodes[0].Run(args...)
		return code == 0
	})
	return out
}

// awaitStatus waits until "dmonitor status" has a text, or no longer has it.
func (m *team) awaitStatus(text string, has bool) {
	m.t.Helper()
	rig.Until(m.t, "a change of the status about: "+text, func() bool {
		out, _ := m.Nodes[0].Run("status")
		return strings.Contains(out, "dmonitor itself") && strings.Contains(out, text) == has
	})
}

// outages returns the outage log, as a node reads it.
func (m *team) outages(n *rig.Node) (all []events.Outage) {
	m.t.Helper()
	var out string
	rig.Until(m.t, "the outages can be read", func() bool {
		var code int
		out, code = n.Run("outages", "--since", "2000d", "--json")
		return code == 0
	})
	for d := json.NewDecoder(strings.NewReader(out)); d.More(); {
		var o events.Outage
		must(m.t, d.Decode(&o))
		all = append(all, o)
	}
	return all
}

// alert reports an alert about a host, or its end.
func (m *team) alert(host, status string) {
	m.t.Helper()
	body := `{"id": "disk-` + host + `", "host": "` + host + `", "title": "Disk is full", "status": "` + status + `"}`
	rig.Until(m.t, "the alert is accepted", func() bool {
		reply := m.request(http.MethodPost, ":8081/alerts/"+senderKey, "", body)
		return reply.StatusCode/100 == 2
	})
}

// request sends a request to the first node. The reply has no body.
func (m *team) request(method, portAndPath, token, body string) http.Response {
	m.t.Helper()
	r, err := http.NewRequestWithContext(m.t.Context(), method, "http://"+m.Nodes[0].Addr+portAndPath, strings.NewReader(body))
	must(m.t, err)
	r.Host = "localhost"
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	reply, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(r)
	must(m.t, err)
	reply.Body.Close()
	return *reply
}

// subjects returns those of a person's mails that begin with a word, and name a host.
func (m *team) subjects(person, word, host string) (all []string) {
	for _, l := range m.Mails(person + "@example.com") {
		if strings.HasPrefix(l.Subject, word) && strings.Contains(l.Subject, host) {
			all = append(all, l.Subject)
		}
	}
	return all
}

// awaitMails waits until each of some people has so many of those mails.
func (m *team) awaitMails(want int, word, host string, people ...string) {
	m.t.Helper()
	for _, person := range people {
		rig.Until(m.t, person+" has "+word+" of "+host, func() bool { return len(m.subjects(person, word, host)) >= want })
		if got := m.subjects(person, word, host); len(got) > want {
			m.t.Errorf("%s has %q, want %d", person, got, want)
		}
	}
}

// incidents returns the ids of the incidents that a node shows to customers, sorted.
func (m *team) incidents(n *rig.Node) (ids []string) {
	m.t.Helper()
	var page struct{ Incidents []struct{ ID string } }
	must(m.t, json.Unmarshal([]byte(m.Shows(n, "api/v2/incidents.json", `"incidents"`)), &page))
	for _, in := range page.Incidents {
		ids = append(ids, in.ID)
	}
	slices.Sort(ids)
	return ids
}

//go:build upgrade

package upgrade

import (
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/demo/host"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// recipients are notified of every outage; only the second is notified about dmonitor itself.
var recipients = []string{"day@example.com", "night@example.com"}

// stage is some nodes, hosts by name, and a mail server that knows who sends.
type stage struct {
	t     *testing.T
	nodes []*rig.Node
	isNew []bool // runs the newer dmonitor
	hosts map[string]*host.Host
	post  *rig.Post
	login []nats.Option
}

// newStage starts nodes of today's version.
func newStage(t *testing.T, nodes int, env string, hosts ...string) *stage {
	t.Helper()
	return newStageOf(t, "", nodes, env, hosts...)
}

// newStageOf is newStage with nodes of another program; empty: today's.
func newStageOf(t *testing.T, binary string, nodes int, env string, hosts ...string) *stage {
	t.Helper()
	return setup{binary: binary, nodes: nodes, env: env, interval: 10 * time.Second}.start(t, hosts...)
}

// setup describes a stage.
type setup struct {
	binary   string // empty: today's
	nodes    int
	env      string
	interval time.Duration // of the checks, and their timeout
	keyed    bool          // the nodes have a cluster key
}

// quick returns the setup of three nodes of a released format that check often. Nobody is notified about dmonitor itself while a node is
// away.
func quick(t *testing.T, commit string) setup {
	t.Helper()
	return setup{binary: programOf(t, commit), nodes: 3, env: "DMONITOR_GRACE=1h", interval: 3 * time.Second}
}

// start starts the nodes. All of them have to agree on hosts whose names begin with "all", two on others.
func (c setup) start(t *testing.T, hosts ...string) *stage {
	t.Helper()
	s := &stage{t: t, isNew: make([]bool, c.nodes), hosts: map[string]*host.Host{}, post: rig.NewPost(t, c.nodes)}
	files := map[string]string{"alert.d/" + recipients[0]: "operator: false\n", "alert.d/" + recipients[1]: ""}
	if c.keyed {
		s.login = rig.Login(t)
	} else {
		files[rig.KeyFile] = ""
	}
	for _, name := range hosts {
		agree := 2
		if strings.HasPrefix(name, "all") {
			agree = c.nodes
		}
		files["hosts.d/"+name+"/tcp"] = s.addHost(name, c.interval, agree)
	}
	s.nodes = rig.NewNodes(t, c.nodes, files, c.env, "DMONITOR_MAIL_FROM=dmonitor@example.com")
	for i, n := range s.nodes {
		n.Set("DMONITOR_SMTP_URL", s.post.URL(i))
		n.Use(c.binary)
		n.Start()
	}
	s.ready(0)
	return s
}

// addHost starts a host, and returns the file of its check. Each check has its own host: outages at the same moment may share a mail.
func (s *stage) addHost(name string, interval time.Duration, agree int) string {
	s.t.Helper()
	h, err := host.New(host.Options{HTTPListen: "127.0.0.1:0"})
	must(s.t, err)
	rig.Background(s.t, h.Run)
	s.hosts[name] = h
	_, port, err := net.SplitHostPort(h.HTTPAddr())
	must(s.t, err)
	return fmt.Sprintf("interval: %s\ntimeout: %[1]s\nagree: %d\nargs: [-H, 127.0.0.1, -p, %q]\n", interval, agree, port)
}

// replace stops a node politely and starts it with another program on the same data; empty: today's.
func (s *stage) replace(i int, binary string) {
	s.t.Helper()
	s.nodes[i].Stop()
	s.nodes[i].Use(binary)
	s.isNew[i] = filepath.Base(filepath.Dir(binary)) == nextVersion
	s.nodes[i].Start()
	s.ready(i)
}

// ready waits until node i has received presence and results of every check from all nodes, each in that node's version.
func (s *stage) ready(i int) {
	s.t.Helper()
	rig.WaitClients(s.t, s.nodes[i:i+1])
	presence := rig.Subscribe(s.t, s.nodes[i].Addr+":4222", events.AllPresence)
	results := rig.Subscribe(s.t, s.nodes[i].Addr+":4222", events.AllResults)
	missing := map[string]bool{}
	rig.Until(s.t, fmt.Sprintf("node %d gets results of all nodes", i+1), func() bool {
		clear(missing)
		for n := range s.nodes {
			missing[fmt.Sprintf("dmonitor.presence.node-%d", n+1)] = true
			for name := range s.hosts {
				missing[fmt.Sprintf("dmonitor.results.node-%d.tcp.%s", n+1, name)] = true
			}
		}
		for _, e := range append(presence.Events(), results.Events()...) {
			for n := range s.nodes {
				name := strings.Split(e.Subject, ".")[2]
				if name == fmt.Sprintf("node-%d", n+1) && strings.Contains(string(e.Data), `"later":{"word":"later"`) == s.isNew[n] {
					delete(missing, e.Subject)
				}
			}
		}
		return len(missing) == 0
	})
}

// down takes a host down, and waits until everybody was notified of its outages.
func (s *stage) down(name string, times int) {
	s.t.Helper()
	s.hosts[name].Down()
	s.awaitMails(name, events.Opened, times)
}

// up brings it back, and waits in the same way.
func (s *stage) up(name string, times int) {
	s.t.Helper()
	if err := s.hosts[name].Up(); err != nil {
		s.t.Fatal(err)
	}
	s.awaitMails(name, events.Closed, times)
}

func (s *stage) awaitMails(name string, event events.Event, times int) {
	s.t.Helper()
	rig.Until(s.t, fmt.Sprintf("everybody is notified for the %dth time that %s was %s", times, name, event), func() bool {
		for _, to := range recipients {
			if s.mails(name, event, to) < times {
				return false
			}
		}
		return true
	})
}

// downAndRefused takes a host down, and waits until the mail server has refused everybody's notification of that for now. It refuses them
// until accept is called, which waits for them.
func (s *stage) downAndRefused(name string) (accept func()) {
	s.t.Helper()
	var refused sync.Map
	s.post.Watch(func(step rig.Step, l *rig.Letter) error {
		if step != rig.Content || !slices.Contains(l.Header["X-Dmonitor-Check"], name+"/tcp") {
			return nil
		}
		refused.Store(l.To[0], true)
		return rig.ErrNotNow
	})
	s.hosts[name].Down()
	for _, to := range recipients {
		rig.Until(s.t, "the mail server refuses the notification of "+to, func() bool { _, ok := refused.Load(to); return ok })
	}
	return func() {
		s.t.Helper()
		s.post.Watch(nil)
		s.awaitMails(name, events.Opened, 1)
	}
}

// awaitRecords waits until a notification for each recipient waits in the stream of records.
func (s *stage) awaitRecords() {
	s.t.Helper()
	_, js := s.connect(0)
	rig.Until(s.t, "the notifications wait as records", func() bool {
		records, err := js.Stream(s.t.Context(), "RECORDS")
		if err != nil {
			return false
		}
		info, err := records.Info(s.t.Context(), jetstream.WithSubjectFilter("dmonitor.records.waiting.>"))
		return err == nil && len(info.State.Subjects) >= len(recipients)
	})
}

// mails counts the mails about one event of a host's outages that somebody got.
func (s *stage) mails(name string, event events.Event, to string) (n int) {
	for _, l := range s.post.Letters() {
		if slices.Contains(l.To, to) && l.Header.Get("X-Dmonitor-Check") == name+"/tcp" && l.Header.Get("X-Dmonitor-Event") == string(event) {
			n++
		}
	}
	return n
}

// connect connects to a node as another program would.
func (s *stage) connect(i int) (*nats.Conn, jetstream.JetStream) {
	s.t.Helper()
	nc, err := nats.Connect("nats://"+s.nodes[i].Addr+":4222", append([]nats.Option{
		nats.MaxReconnects(-1), nats.ReconnectWait(50 * time.Millisecond), nats.IgnoreDiscoveredServers(), nats.Timeout(rig.Patience),
	}, s.login...)...)
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(nc.Close)
	js, err := jetstream.New(nc)
	if err != nil {
		s.t.Fatal(err)
	}
	return nc, js
}

// finished waits until the queues are empty: then nobody will be notified any more.
func (s *stage) finished(i int) {
	s.t.Helper()
	_, js := s.connect(i)
	rig.Until(s.t, "the queues are empty", func() bool {
		for stream, consumer := range map[string]string{events.StreamOutages: events.ConsumerFanOut, events.StreamNotices: events.ConsumerSend} {
			c, err := js.Consumer(s.t.Context(), stream, consumer)
			if err != nil {
				return false
			}
			if info, err := c.Info(s.t.Context()); err != nil || info.NumPending > 0 || info.NumAckPending > 0 {
				return false
			}
		}
		return true
	})
}

// history returns the log of outages, as a node prints it. The log can't always be read while the members elect a leader.
func (s *stage) history(i int) (all []events.Outage) {
	s.t.Helper()
	var out string
	rig.Until(s.t, "the log of outages can be read", func() bool {
		var code int
		out, code = s.nodes[i].Run("outages", "--json", "--since", "100h")
		return code == 0
	})
	for line := range strings.Lines(out) {
		var o events.Outage
		if err := json.Unmarshal([]byte(line), &o); err != nil {
			s.t.Fatalf("outages --json printed %q: %v", line, err)
		}
		all = append(all, o)
	}
	return all
}

// notice is a notification that a recipient should get.
type notice struct {
	check string
	event events.Event
	to    string
}

// once compares the mails with the log: everybody was notified once of each event, and of nothing else. It returns how often
// the operator was notified about dmonitor itself, by event; also only once each.
//
// A mail that was sent without a majority stands for the log's event of the same check, whatever the id of the outage: the
// majority may have decided in a separate round, and then nobody is notified twice.
func (s *stage) once(history []events.Outage) (troubles map[string]int) {
	s.t.Helper()
	troubles = map[string]int{}
	want := map[string]notice{}
	for _, o := range history {
		for _, to := range recipients {
			want["<"+events.NoticeID(o.Outage, o.Event, to)+"@"+letter.Domain+">"] = notice{o.Check.String(), o.Event, to}
		}
	}
	for _, l := range s.post.Letters() {
		if what := l.Header.Get("X-Dmonitor-Trouble"); what != "" {
			if troubles[l.MessageID]++; troubles[l.MessageID] > 1 {
				s.t.Errorf("notified more than once about dmonitor itself: %s", l.Subject)
			}
			troubles[l.Header.Get("X-Dmonitor-Event")]++
			continue
		}
		id := l.MessageID
		if _, ok := want[id]; !ok && strings.Contains(l.Text, "without a majority") {
			for other, n := range want {
				if n.check == l.Header.Get("X-Dmonitor-Check") && string(n.event) == l.Header.Get("X-Dmonitor-Event") && slices.Contains(l.To, n.to) {
					id = other
				}
			}
		}
		if _, ok := want[id]; !ok {
			s.t.Errorf("sent once too often, or about nothing in the log: %s to %v by node %d", l.Subject, l.To, l.By+1)
		}
		delete(want, id)
	}
	if len(want) > 0 {
		s.t.Errorf("%d notices were not sent: %v", len(want), slices.Collect(maps.Values(want)))
	}
	return troubles
}

// mentions counts how often somebody was notified about a host's check, whether in a separate mail or together with others.
func (s *stage) mentions(name, to string) (n int) {
	for _, l := range s.post.Letters() {
		for _, check := range l.Header["X-Dmonitor-Check"] {
			if slices.Contains(l.To, to) && check == name+"/tcp" {
				n++
			}
		}
	}
	return n
}

// logLine is a line of a node's log.
type logLine struct {
	Level, Error, Message string
}

// logs returns what all nodes have logged above the level info. It leaves out that a node waits for its very first configuration: all nodes
// still have one version then, and how long they take to form a cluster depends on the machine.
func (s *stage) logs() (all []logLine) {
	s.t.Helper()
	for _, n := range s.nodes {
		formed := false
		for line := range strings.Lines(n.Log()) {
			l := logLine{Level: "error", Message: line} // If it is not JSON, the program crashed.
			_ = json.Unmarshal([]byte(line), &l)
			formed = formed || strings.HasPrefix(l.Message, "using the merged configuration")
			waits := !formed && strings.HasPrefix(l.Message, "can't read the merged configuration; until then")
			if l.Level != "info" && l.Level != "debug" && !waits {
				all = append(all, l)
			}
		}
	}
	return all
}

// downUnnoticed takes a host down, and waits only until its outage is in the log.
func (s *stage) downUnnoticed(name string) {
	s.t.Helper()
	s.hosts[name].Down()
	s.awaitEvent(name, events.Opened)
}

func (s *stage) awaitEvent(name string, event events.Event) {
	s.t.Helper()
	rig.Until(s.t, fmt.Sprintf("the log says that the outage of %s was %s", name, event), func() bool {
		return slices.ContainsFunc(s.history(0), func(o events.Outage) bool { return o.Host == name && o.Event == event })
	})
}

package wide

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

const (
	groupSize = 20 // hosts of a customer
	rotaSize  = 5  // people
	mostPages = 15 // of customers; one more shows all
)

// estate is one node with a year of history, and some of everything.
type estate struct {
	b      *testing.B
	node   *rig.Node
	token  string
	device rig.Device
	words  map[string]string // that stand for $UP and the like
	calls  int
}

// newEstate returns when each of two checks of so many hosts has run. The seed chooses the hosts that are down, silenced or have an alert.
func newEstate(b *testing.B, hosts int) *estate {
	b.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/down" {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	b.Cleanup(server.Close)
	address, err := url.Parse(server.URL)
	must(b, err)

	e := &estate{b: b, words: map[string]string{"PORT": address.Port(), "MONTH": time.Now().UTC().Format("2006-01")}}
	files := map[string]string{"alert.d/ops@example.com": "", "people.d/rig": "role: admin\n", "hosts.d/added.example.com/tcp": httpCheck(address.Port(), "/")}
	chance := rand.New(rand.NewPCG(*seed, 0))
	var silenced, alerted []string
	var everybody strings.Builder
	for g := range hosts / groupSize {
		var own []string
		for i := range groupSize {
			own = append(own, rig.HostName(g*groupSize+i))
		}
		addCustomer(files, g, own, address.Port())
		rest := own[1:] // The first one is their parent.
		chance.Shuffle(len(rest), func(i, j int) { rest[i], rest[j] = rest[j], rest[i] })
		files["hosts.d/"+rest[0]+"/http"] = httpCheck(address.Port(), "/down")
		e.words["DOWN"], e.words["UP"] = rest[0], rest[1]
		silenced, alerted = append(silenced, rest[2]), append(alerted, rest[3])
		if g < 100 { // A page takes no more.
			fmt.Fprintf(&everybody, "  Customer %d: '@c%d'\n", g, g)
		}
	}
	files["status.d/all/page"] = "title: All\ncomponents:\n" + everybody.String()

	e.start(files, hosts)
	for i := range silenced {
		e.must("POST /api/v1/silences", fmt.Sprintf(`/api/v1/silences {"pattern":%q,"for":"2h"}`, silenced[i]))
		e.must("POST /api/v1/alerts", fmt.Sprintf(`/api/v1/alerts {"host":%q,"title":"The disk is full"}`, alerted[i]))
		time.Sleep(200 * time.Millisecond) // A person may write ten times a second.
	}
	time.Sleep(70 * time.Second) // an interval, and the retries
	e.must("GET /api/v1/outages", "/api/v1/outages?state=open&pattern=$DOWN/http")
	e.words["OUTAGE"] = e.words["ID"]
	return e
}

// addCustomer adds a group with its checks, an editor who is on call, and perhaps a status page.
func addCustomer(files map[string]string, g int, hosts []string, port string) {
	group := fmt.Sprintf("groups.d/c%d/", g)
	files[group+"hosts"] = strings.Join(hosts[1:], "\n") + "\n"
	files[group+"_host"] = "parents: [" + hosts[0] + "]\n"
	files[group+"_maintenance"] = "sun 02:00 for 1h Europe/Berlin\n"
	for _, test := range []string{"http", "login"} {
		files[group+test] = httpCheck(port, "/") + fmt.Sprintf("recipients: [rota/r%d]\n", g/rotaSize)
		files["hosts.d/"+hosts[0]+"/"+test] = httpCheck(port, "/")
	}
	files["hosts.d/"+hosts[0]+"/backup"] = "expect: daily 03:00 Europe/Berlin\n"
	files[fmt.Sprint("people.d/p", g)] = fmt.Sprintf("role: editor\nnotify: p%d@example.com\n", g)
	if rota := fmt.Sprint("oncall.d/r", g/rotaSize); files[rota] == "" {
		files[rota] = fmt.Sprint("weekly from 2026-11-02 09:00 Europe/Berlin p", g)
	} else {
		files[rota] += fmt.Sprint(", p", g)
	}
	if g < mostPages {
		page := fmt.Sprintf("status.d/c%d/page", g)
		files[page] = fmt.Sprintf("title: Customer %d\ncomponents:\n", g)
		for i, host := range hosts {
			files[page] += fmt.Sprintf("  Site %d: %s/http\n", i, host)
		}
	}
}

func httpCheck(port, path string) string {
	return fmt.Sprintf("plugin: http\nargs: [-H, 127.0.0.1, -p, %q, -u, %s]\n", port, path)
}

func (e *estate) start(files map[string]string, hosts int) {
	b := e.b
	data, err := os.MkdirTemp("/dev/shm", "dmonitor-wide-") // rig.WriteHistory wants it in memory.
	must(b, err)
	b.Cleanup(func() { os.RemoveAll(data) })
	rig.WriteHistory(b, data, hosts, 365)
	e.node = rig.NewNodes(b, 1, files, "DMONITOR_DATA="+data, "DMONITOR_SMTP_URL="+rig.NewPost(b, 1).URL(0), "DMONITOR_MAIL_FROM=dmonitor@example.com")[0]
	e.node.WritePrivate("secrets.d/ping", strings.Repeat("a", 40))
	e.words["FILES"] = b.TempDir()
	for name, text := range files {
		rig.Write(b, filepath.Join(e.words["FILES"], name), text)
	}
	e.node.Start()
	e.node.AwaitReady()
	token, _, _ := e.node.RunAll("creds", "token", "rig")
	e.token = strings.TrimSpace(token)
}

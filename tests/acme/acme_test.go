//go:build acme

package acme

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// Three nodes get one certificate for each name, although the node that orders dies, and each challenge goes to another node. They keep it
// through a change of the key, and a start without a majority.
func TestIssue(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 90*24*time.Hour)
	killed := make(chan *rig.Node, 1)
	first := true
	w.letPass(func(port string, orderer *rig.Node) bool {
		if first {
			first = false
			orderer.Kill()
			killed <- orderer
			return false
		}
		return port == httpPort
	})
	for _, n := range w.Nodes {
		n.Start()
	}
	rig.Until(t, "the node that orders is killed", func() bool { return len(killed) > 0 })
	rig.Until(t, "another node gets the certificate", func() bool { return w.serial(w.Nodes[0], page)+w.serial(w.Nodes[1], page) != "" })
	(<-killed).Start()
	serial := w.shared(page, "")
	w.wantIssued(1)

	// Status pages are added. Port 80 is closed now, and one name leads nowhere.
	w.letPass(func(port string, _ *rig.Node) bool { return port == tlsPort })
	w.resolve(shop, true)
	for name, host := range map[string]string{"shop": shop, "absent": absent} {
		rig.Write(t, filepath.Join(w.Nodes[0].Etc(), "status.d", name, "page"), "url: https://"+host+":"+tlsPort+"\ncomponents:\n  Web: 127.0.0.1/tcp\n")
	}
	w.shared(shop, "")
	w.statusSays("CERTIFICATE", absent+" has no certificate: the authority says:")
	secure, plain := "https://"+page+":"+tlsPort, "http://"+page+":"+httpPort
	for address, want := range map[string]int{
		secure + "/nodes": 303, secure + "/metrics": 403, secure + "/servingz": 200, plain + "/pnig/id": 400, plain + "/ping/unknown": 404,
		"https://" + shop + ":" + tlsPort + "/": 200, "https://" + shop + ":" + tlsPort + "/nodes": 404, "http://" + shop + ":" + httpPort + "/": 307,
		"https://other.example.test:" + tlsPort + "/": 0,
	} {
		if code, body := get(w.client(w.Nodes[1]), address); code != want {
			t.Errorf("%s: %d, want %d: %.200s", address, code, want, body)
		}
	}

	next := key.New()
	for i, keys := range []string{rig.Key() + "\n" + next, next + "\n" + rig.Key(), next} {
		for _, n := range w.Nodes {
			n.WriteKey(keys + "\n")
		}
		for _, n := range w.Nodes {
			rig.Until(t, "the node has the keys", func() bool { return strings.Count(n.Log(), "the cluster key has changed") > i })
		}
	}
	for _, n := range w.Nodes {
		n.Stop()
	}
	w.Nodes[2].Start()
	rig.Until(t, "a node without a majority has the certificate", func() bool { return w.serial(w.Nodes[2], page) == serial })
	w.must(os.RemoveAll(filepath.Join(w.Nodes[1].Data(), "certificates")))
	w.Nodes[1].Start()
	rig.Until(t, "a node without a copy gets the certificate", func() bool { return w.serial(w.Nodes[1], page) == serial })
	w.wantIssued(2)
}

// A certificate that lasts a minute is renewed in time. When that fails, status, the page and the metrics say so, and the operators are
// notified.
func TestRenew(t *testing.T) {
	t.Parallel()
	w := newWorld(t, time.Minute)
	for _, n := range w.Nodes {
		n.Start()
	}
	serial := w.shared(page, w.shared(page, ""))
	w.resolve(page, false)
	w.wantIssued(2)
	w.statusSays("CERTIFICATE", "the certificate for "+page, "the authority says:", "let all addresses of "+page)
	for path, texts := range map[string][]string{
		"/nodes": {"the authority says:"}, "/readyz": {"problem: the certificate for " + page},
		"/metrics": {`dmonitor_problems{kind="certificate",urgent="false"} 1`, "\ndmonitor_certificate_expiry_timestamp_seconds 1."},
	} {
		rig.Until(t, path+" shows the problem", func() bool {
			_, body := w.Nodes[1].Get(path)
			return hasAll(body, texts...)
		})
	}
	mailed := func(texts ...string) {
		rig.Until(t, "a mail says "+texts[0], func() bool {
			all, _ := json.Marshal(w.Inbox.Mails())
			return hasAll(string(all), texts...)
		})
	}
	mailed("CERTIFICATE can't be ordered or renewed", page)
	w.resolve(page, true)
	w.shared(page, serial)
	mailed("CERTIFICATES are OK again")
}

// The name in public_url gets a certificate, and has beats and alerts but no login. Addresses under the page's name still work. Prometheus
// reads each node with a viewer's token, even one that starts without a majority.
func TestPublicNameAndMetrics(t *testing.T) {
	t.Parallel()
	const jobs, check = "jobs.example.test", "db/backup"
	w := newWorld(t, 90*24*time.Hour)
	first := w.Nodes[0]
	w.resolve(jobs, true)
	rig.WritePing(t, first.Etc())
	for file, text := range map[string]string{"hosts.d/" + check: "expect: every 1h\n", "people.d/prometheus": "role: viewer\n", "inbound.d/script": ""} {
		rig.Write(t, filepath.Join(first.Etc(), file), text)
	}
	for _, n := range w.Nodes {
		n.Start()
	}
	w.shared(page, "")
	file := filepath.Join(first.Etc(), "cluster.yaml")
	before, err := os.ReadFile(file)
	w.must(err)
	public, secure := "https://"+jobs+":"+tlsPort, "https://"+page+":"+tlsPort
	rig.Write(t, file, "public_url: "+public+"\n"+string(before))
	w.shared(jobs, "")

	if out, _ := w.Nodes[2].Run("checks", check); !strings.Contains(out, "reports to: "+public+rig.BeatPath(check)+"\n") {
		t.Errorf("the job's address:\n%s", out)
	}
	for address, want := range map[string]int{public + rig.BeatPath(check): 200, secure + rig.BeatPath(check): 200, public + "/login": 404} {
		if code, body := get(w.client(w.Nodes[1]), address); code != want {
			t.Errorf("%s: %d, want %d: %.200s", address, code, want, body)
		}
	}
	printed, _ := first.Run("inbound", "script")
	webhook := regexp.MustCompile(regexp.QuoteMeta(public) + `\S+`).FindString(printed)
	res, err := w.client(w.Nodes[1]).Post(webhook, "application/json", strings.NewReader(`{"id":"a","host":"db","title":"A test","status":"firing"}`))
	w.must(err)
	if res.Body.Close(); res.StatusCode >= 300 {
		t.Errorf("an alert gets %s", res.Status)
	}

	token, _ := first.Run("creds", "token", "prometheus")
	last := w.Nodes[2]
	for token, want := range map[string]int{"": 403, "dmonitor-person-1-wrong": 401, token: 200} {
		if code := w.scrape(last, token); code != want {
			t.Errorf("the metrics with %.20q: %d, want %d", token, code, want)
		}
	}
	for _, n := range w.Nodes {
		n.Stop()
	}
	last.Start()
	rig.Until(t, "a node without a majority has metrics", func() bool { return w.scrape(last, token) == http.StatusOK })
}

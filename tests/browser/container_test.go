//go:build browser && compose

package browser

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// home is a machine with Docker. Its address on Docker's bridge stands for a private network, with a shop and an ntfy server.
type home struct {
	t             *testing.T
	image, name   string
	address, port string // at which the web page is published
	shop, topic   string // URLs
	options       string // further ones for docker run
	shopIsDown    atomic.Bool
}

func newHome(t *testing.T, image string) *home {
	t.Helper()
	h := &home{t: t, image: image, name: fmt.Sprint("dmonitor-test-container-", os.Getpid())}
	rig.Docker(t, "network", "create", h.name)
	t.Cleanup(func() { rig.Docker(t, "network", "rm", h.name) })
	h.address = rig.Docker(t, "network", "inspect", "-f", "{{(index .IPAM.Config 0).Gateway}}", h.name)
	shop := &httptest.Server{Listener: h.listen(), Config: &http.Server{Handler: h, ReadHeaderTimeout: rig.Patience}}
	shop.Start()
	t.Cleanup(shop.Close)
	h.shop = shop.URL
	h.startNtfy()
	h.port = h.freePort()
	t.Cleanup(func() {
		if t.Failed() {
			log, _ := exec.Command("docker", "logs", h.name).CombinedOutput() // There may be no container.
			t.Logf("%s", log)
		}
		rig.Docker(t, "rm", "-f", h.name)
		rig.Docker(t, "volume", "rm", "-f", h.name, h.name+"-etc")
	})
	return h
}

// ServeHTTP is the shop.
func (h *home) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	if h.shopIsDown.Load() {
		w.WriteHeader(http.StatusServiceUnavailable)
	}
}

func (h *home) listen() net.Listener {
	l, err := net.Listen("tcp", h.address+":0")
	if err != nil {
		h.t.Fatal(err)
	}
	return l
}

func (h *home) freePort() string {
	l := h.listen()
	defer l.Close()
	_, port, _ := net.SplitHostPort(l.Addr().String())
	return port
}

func (h *home) startNtfy() {
	at := net.JoinHostPort(h.address, h.freePort())
	config := filepath.Join(h.t.TempDir(), "server.yml")
	rig.Write(h.t, config, "listen-http: "+at+"\nvisitor-request-limit-burst: 1000000\n")
	server := exec.CommandContext(h.t.Context(), "../../.cache/ntfy/usr/bin/ntfy", "serve", "--config", config)
	if err := server.Start(); err != nil {
		h.t.Fatalf("%v; make test-container downloads it", err)
	}
	h.t.Cleanup(func() { _ = server.Wait() }) // It is killed.
	rig.Until(h.t, "ntfy answers", func() bool { return strings.Contains(bodyAt("http://"+at+"/v1/health"), "true") })
	h.topic = "http://" + at + "/ann-5tKx9"
}

// bodyAt returns a server's answer, or the error.
func bodyAt(url string) string {
	answer, err := (&http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: rig.Patience}).Get(url)
	if err != nil {
		return err.Error()
	}
	defer answer.Body.Close()
	body, _ := io.ReadAll(answer.Body)
	return string(body)
}

func (h *home) pushes() string { return bodyAt(h.topic + "/json?poll=1") }

// awaitPush returns the first push whose title matches.
func (h *home) awaitPush(title string) (push string) {
	h.t.Helper()
	rig.Until(h.t, "ntfy has the push "+title, func() bool {
		push = regexp.MustCompile(`.*"title":"` + title + `.*`).FindString(h.pushes())
		return push != ""
	})
	h.t.Log(push)
	return push
}

// run runs the guide's command, with the test's own names and network. It publishes the port as the guide says for a home network.
func (h *home) run() {
	h.t.Helper()
	line := strings.NewReplacer(
		"--name dmonitor", "--name "+h.name+" --network "+h.name+" "+h.options, "-v dmonitor", "-v "+h.name, "-p 127.0.0.1:8080", "-p "+h.address+":"+h.port,
		"dmonitor run", h.image+" run", `\`, "",
	).Replace(h.inGuide(`docker run .*\n.*`))
	rig.Docker(h.t, strings.Fields(line)[1:]...)
}

// inGuide returns the first part of the guide that matches a pattern.
func (h *home) inGuide(pattern string) string {
	h.t.Helper()
	guide, err := os.ReadFile("../../docs/guides/one-machine.md")
	found := regexp.MustCompile(pattern).Find(guide)
	if found == nil {
		h.t.Fatalf("the guide lacks %s (%v)", pattern, err)
	}
	return string(found)
}

// page returns the web page's address for another machine in the network.
func (h *home) page() string { return "http://nas.test:" + h.port }

// link returns the login link in the log, changed as the log says; empty if there is none.
func (h *home) link() string {
	link := regexp.MustCompile(`http\S+/login\?link=\S+`).FindString(rig.Docker(h.t, "logs", h.name))
	return strings.Replace(link, "http://localhost:8080", h.page(), 1)
}

// command runs a command in the container, and returns the part of its output that must match a pattern.
func (h *home) command(pattern string, args ...string) string {
	h.t.Helper()
	out := rig.Docker(h.t, append([]string{"exec", h.name, "dmonitor"}, args...)...)
	h.t.Logf("dmonitor %s\n%s", strings.Join(args, " "), out)
	found := regexp.MustCompile(pattern).FindString(out)
	if found == "" {
		h.t.Fatalf("want %s", pattern)
	}
	return found
}

// One command and a browser lead to an outage's push. A new container goes on where the first one has stopped.
func TestContainer(t *testing.T) {
	h := newHome(t, rig.Image(t))
	b := newTab(t, 1280, 900, chromedp.Flag("host-resolver-rules", "MAP nas.test "+h.address), chromedp.Flag("no-proxy-server", true))
	h.run()
	h.firstSteps(b)
	h.shopIsDown.Store(true)
	if push := h.awaitPush("DOWN"); !strings.Contains(push, h.page()) {
		t.Error("the push has no link to the web page")
	}
	b.open(h.page())
	b.says("#open", "Notified") // A node that is killed before it has stored that sends the push again.

	rig.Docker(t, "rm", "-f", h.name)
	h.run()
	rig.Until(t, "the new container serves", func() bool { return bodyAt("http://"+h.address+":"+h.port+"/readyz") == "ok\n" })
	b.open(h.page())
	b.says("#open", "503") // with the old session
	b.picture("replaced")
	h.shopIsDown.Store(false)
	h.awaitPush("UP")
	if n := strings.Count(h.pushes(), `"title":"DOWN`); n != 1 {
		t.Errorf("%d pushes for one outage", n)
	}
	if h.link() != "" {
		t.Error("the log has a link, although somebody has logged in")
	}
	h.commands(b, "home")
	rig.Docker(t, "exec", h.name, "sh", "-ec", "curl -fsS http://localhost:8080/healthz; ssh -V") // People's own plugins use them.
	b.wantNoErrors()
	rig.Docker(t, "stop", h.name)
	h.wrongMounts()
}

func (h *home) firstSteps(b *tab) {
	rig.Until(h.t, "the log has a link", func() bool { return h.link() != "" })
	h.t.Log(rig.Docker(h.t, "logs", h.name))
	b.open(h.page())
	b.says("main", "docker logs dmonitor")
	b.picture("stranger")
	b.open(h.link())
	b.tap(".login button")
	b.picture("welcome")
	b.mouseHand().write("#first-check [name=url]", h.shop)
	b.tap("#first-check button")
	b.picture("added")
	b.tap("#store-url button")
	b.mouseHand().write("#add-recipient [name=address]", h.topic)
	b.tap("#add-recipient button")
	h.awaitPush(`(?i)[^"]*test`)
	b.picture("tested")
}

// commands tests that commands in the container know the node's name, key and agree, and that a cron job can report.
func (h *home) commands(b *tab, node string) {
	h.command("1 OK; 1 of 1 node up", "status")
	h.command(node, "nodes")
	const visit = `exec 3<>/dev/tcp/127.0.0.1/8080; printf 'GET / HTTP/1.0\r\nHost: localhost\r\n\r\n' >&3; head -n 1 <&3`
	if got := rig.Docker(h.t, "exec", h.name, "bash", "-c", visit); !strings.Contains(got, "303") {
		h.t.Errorf("on loopback, a stranger gets %s; want the login", got)
	}
	h.command("ntfy", "notify", "--add", h.topic+"-bob")
	beat := h.command(h.page()+`/ping/\w+/backup`, "add", "nas", "backup", "--expect", "every 1h")
	rig.Until(h.t, "the beat is taken", func() bool { return strings.HasPrefix(bodyAt(strings.Replace(beat, "nas.test", h.address, 1)), "OK") })
	h.command(`(?s)on `+node+`.*agree +1`, "checks", "nas/backup")
	h.command("1 check", "validate")
	b.open(h.command(h.page()+`/login\S+`, "login", "admin"))
	b.says("main", "with the role admin")
}

// wrongMounts tests that the node ends with a remedy if it can't work with its volumes.
func (h *home) wrongMounts() {
	foreign := h.t.TempDir()
	for mount, remedy := range map[string]string{
		foreign + ":/etc/dmonitor":     "chown -R 12929:12929",
		foreign + ":/etc/dmonitor:ro":  "without :ro",
		foreign + ":/var/lib/dmonitor": "chown -R 12929:12929",
		h.name + ":/var/lib/dmonitor":  "Mount the same configuration folder",
	} {
		// Without an input, a node that starts after all stops at once.
		out, err := exec.Command("docker", "run", "--rm", "--network", "none", "-v", mount, h.image, "run", "--init", "--until-eof").CombinedOutput()
		h.t.Logf("-v %s\n%s", mount, out)
		if err == nil || !strings.Contains(string(out), remedy) {
			h.t.Errorf("%v; want a failure with %q", err, remedy)
		}
	}
}

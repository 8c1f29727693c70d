//go:build setup

package setup

import (
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/demo/inbox"
	"github.com/dmonitor/dmonitor/tests/rig"
)

const (
	sitePage    = root + "/docs/guides/second-site.md"
	machinePage = root + "/docs/guides/one-machine.md"
)

// commandsIn returns the block of a page that has all these texts.
func commandsIn(t *testing.T, page string, texts ...string) string {
	t.Helper()
	for _, e := range rig.Examples(t, page) {
		if !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(e.Text, text) }) {
			return e.Text
		}
	}
	t.Fatalf("%s has no block with %q", page, texts)
	return ""
}

// TestSecondSiteWithThePackage types the guide's commands for setup.
func TestSecondSiteWithThePackage(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	home := w.add("home.example.com", "rented.example.com", "fra.example.com", "nyc.example.com")[0]
	flags := []string{"--package", todaysPackage(t), "--yes"}
	w.setup(0, with(flags, "root@home.example.com", "--notify", "you@example.com", "--smtp", w.SMTPURL))
	home.watch()
	for outages, step := range []struct{ block, agree, says string }{
		{"--prober", "2", "check_from:"}, {"--remove", "1", "and forget it"}, {"root@fra", "2", "check_from:"},
	} {
		w.setup(0, with(flags, strings.Fields(commandsIn(t, sitePage, "dmonitor setup", step.block))[2:]...), step.says)
		home.run("dmonitor checks www.test/web | grep '^agree *" + step.agree + " '")
		w.Host.Down()
		w.awaitMails("DOWN web", outages+1)
		w.Host.Up()
		w.awaitMails("UP web", outages+1)
	}
}

// dockerOfMachine stands in for the program on each machine, which are all this one. It gives the names of containers and volumes the machine's
// name, puts them into the machine's network, and publishes their ports at the machine's address.
const dockerOfMachine = `#!/bin/bash
. "$HOME/$MACHINE.env"
args=() before= named=
for word in "$@"; do
  case $before:$word in
    -v:*) word=$NAME-$word ;;
    -p:*) word=$ADDRESS:${word#127.0.0.1:} ;;
    --name:dmonitor | exec:dmonitor | stop:dmonitor | rm:dmonitor) word=$NAME ;;
    *:dmonitor) [[ $1 == run && -z $named ]] && word=$IMAGE named=yes ;;
  esac
  args+=("$word") before=$word
done
[[ $1 == run ]] && args=(run --network "$NAME" --dns 127.0.0.1 $OPTIONS "${args[@]:1}")
PATH=${PATH#*:} exec docker "${args[@]}"
`

// town has machines with Docker, a mail server, and services that can fail. Only home reaches the private ones.
type town struct {
	t        *testing.T
	dir      string
	address  map[string]string // of each machine
	inbox    *inbox.Inbox
	isDown   atomic.Bool
	outages  int // of each check
	port     string
	jobs     []string // their addresses
	admin    *http.Client
	foreign  atomic.Int64 // requests to private hosts from other machines
	accepted int          // the mails up to here have been judged
}

// The checks, by their hosts: each kind from the form and from a file.
var townHosts = []string{
	"www-form.example.com", "www-file.example.com", "shop-form.example.com", "shop-file.example.com",
	"nas-form.lan", "nas-file.lan", "job-form.lan", "job-file.lan",
}

func newTown(t *testing.T) *town {
	t.Helper()
	image, id := rig.Image(t), rand.IntN(64)
	w := &town{t: t, dir: t.TempDir(), address: map[string]string{}}
	name := func(machine string) string { return fmt.Sprintf("dmonitor-town-%d-%s", os.Getpid(), machine) }
	network := func(machine, cidr string) (gateway string) {
		subnet := netip.MustParsePrefix(cidr)
		gateway = subnet.Addr().Next().String()
		rig.Docker(t, "network", "create", "--subnet", cidr, "--gateway", gateway, name(machine))
		t.Cleanup(func() {
			if log, err := exec.Command("docker", "logs", "--tail", "60", name(machine)).CombinedOutput(); err == nil && t.Failed() {
				t.Logf("the log of %s:\n%s", machine, log)
			}
			rig.Docker(t, "rm", "-f", "-v", name(machine))
			rig.Docker(t, "volume", "rm", "-f", name(machine)+"-dmonitor", name(machine)+"-dmonitor-etc")
			rig.Docker(t, "network", "rm", name(machine))
		})
		return gateway
	}
	public := network("internet", fmt.Sprintf("198.51.100.%d/30", 4*id))
	options := "-e DMONITOR_FLAPPING=0 -e DMONITOR_TRACES=off" // The hosts fail more often than real ones.
	for i, machine := range []string{"home", "rented", "fra", "nyc"} {
		w.address[machine] = network(machine, fmt.Sprintf("10.230.%d.0/24", 4*id+i))
		options += " --add-host " + machine + ".example.com:" + w.address[machine]
	}
	for _, host := range townHosts {
		options += " --add-host " + host + ":" + map[bool]string{true: w.address["home"], false: public}[strings.HasSuffix(host, ".lan")]
	}
	for machine, address := range w.address {
		rig.Write(t, filepath.Join(w.dir, machine+".env"), fmt.Sprintf("NAME=%s ADDRESS=%s IMAGE=%s OPTIONS=%q", name(machine), address, image, options))
	}
	must(t, os.Mkdir(filepath.Join(w.dir, "bin"), 0o755))
	must(t, os.WriteFile(filepath.Join(w.dir, "bin/docker"), []byte(dockerOfMachine), 0o755))
	must(t, os.WriteFile(filepath.Join(w.dir, "bin/ssh"), []byte("#!/bin/bash\nMACHINE=${1%%.*} exec bash -c \"${*:2}\"\n"), 0o755))

	for _, address := range []string{public, w.address["home"]} {
		l, err := net.Listen("tcp", net.JoinHostPort(address, w.port))
		must(t, err)
		_, w.port, _ = net.SplitHostPort(l.Addr().String())
		server := &httptest.Server{Listener: l, Config: &http.Server{Handler: w, ReadHeaderTimeout: patience}}
		server.Start()
		t.Cleanup(server.Close)
	}
	var err error
	w.inbox, err = inbox.New(inbox.Options{SMTPListen: public + ":0", HTTPListen: "127.0.0.1:0", MaxMails: 1000})
	must(t, err)
	rig.Background(t, w.inbox.Run)
	return w
}

// ServeHTTP is all hosts.
func (w *town) ServeHTTP(out http.ResponseWriter, r *http.Request) {
	fromHome := strings.HasPrefix(r.RemoteAddr, strings.TrimSuffix(w.address["home"], "1"))
	switch {
	case strings.HasPrefix(r.Host, "nas") && !fromHome:
		w.foreign.Add(1)
		out.WriteHeader(http.StatusBadGateway)
	case strings.HasPrefix(r.Host, "shop") && r.Header.Get("X-Key") != "sesame":
		out.WriteHeader(http.StatusUnauthorized)
	case w.isDown.Load():
		out.WriteHeader(http.StatusServiceUnavailable)
	}
}

// try types commands at home.
func (w *town) try(commands string) (string, int) {
	w.t.Helper()
	cmd := exec.CommandContext(w.t.Context(), "bash", "-e", "-o", "pipefail", "-c", commands)
	cmd.Env = []string{"HOME=" + w.dir, "MACHINE=home", "PATH=" + w.dir + "/bin:" + os.Getenv("PATH")}
	return try(w.t, cmd)
}

func (w *town) paste(commands string) string {
	w.t.Helper()
	out, code := w.try(commands)
	w.t.Logf("$ %s\n%s", commands, out)
	if code != 0 {
		w.t.Fatalf("exit code %d", code)
	}
	return out
}

// await repeats a command of dmonitor at home until its output matches, and returns the match.
func (w *town) await(command, pattern string) (found string) {
	w.t.Helper()
	var out string
	defer func() { w.t.Logf("$ dmonitor %s\n%s", command, out) }()
	(&world{t: w.t}).eventually(command+" to show "+pattern, func() bool {
		out, _ = w.try("docker exec dmonitor dmonitor " + command)
		found = regexp.MustCompile(pattern).FindString(out)
		return found != ""
	})
	return found
}

func (w *town) appendTo(file, text string) {
	w.t.Helper()
	rig.Write(w.t, filepath.Join(w.dir, "text"), text)
	w.paste(fmt.Sprintf(`docker exec dmonitor sh -c 'umask 077; mkdir -p "${1%%/*}"; printf %%s "$2" >>"$1"' - /etc/dmonitor/%s "$(cat ~/text)"$'\n'`, file))
}

// post sends a form to a machine's web page, and returns the page that follows.
func (w *town) post(machine, path string, form url.Values) string {
	w.t.Helper()
	page := "http://" + w.address[machine] + ":8080"
	r, err := http.NewRequestWithContext(w.t.Context(), http.MethodPost, page+path, strings.NewReader(form.Encode()))
	must(w.t, err)
	r.Header = http.Header{"Origin": {page}, "Accept": {"text/html"}, "Content-Type": {"application/x-www-form-urlencoded"}}
	answer, err := w.admin.Do(r)
	must(w.t, err)
	defer answer.Body.Close()
	body, _ := io.ReadAll(answer.Body)
	if answer.StatusCode != http.StatusOK {
		w.t.Fatalf("%s on %s: %s\n%s", path, machine, answer.Status, body)
	}
	return string(body)
}

func (w *town) logIn(machine string) {
	w.t.Helper()
	jar, _ := cookiejar.New(nil)
	w.admin = &http.Client{Jar: jar, Transport: &http.Transport{DisableKeepAlives: true}}
	out, _ := w.try("ssh " + machine + " docker exec dmonitor dmonitor login admin")
	link, err := url.Parse(regexp.MustCompile(`http\S+`).FindString(out))
	must(w.t, err)
	contains(w.t, w.post(machine, "/login", link.Query()), "Log out")
}

// begin starts one machine, and adds the checks.
func (w *town) begin() {
	start, _, _ := strings.Cut(commandsIn(w.t, machinePage, "docker run -d"), "docker logs")
	w.paste(start)
	w.await("status", "no checks")
	w.appendTo("cluster.yaml", "smtp_url: smtp://"+w.inbox.SMTPAddr()+"\nmail_from: dmonitor@example.com")
	w.appendTo("alert.d/you@example.com", "# everything")
	w.appendTo("secrets.d/shop", "sesame")
	w.appendTo("editors.yaml", "secrets: [shop]")
	w.logIn("home")
	for _, host := range townHosts {
		form := url.Values{"do": {"save"}, "kind": {"url"}, "host": {host}, "test": {"it"}, "interval": {"5s"}, "url": {"http://" + host + ":" + w.port}}
		text := "interval: 5s\nurl: " + form.Get("url")
		switch kind, _, _ := strings.Cut(host, "-"); kind {
		case "shop":
			text += "\nheaders: {X-Key: \"{{secret.shop}}\"}\ncleartext: true"
			form.Set("kind", "file") // The fields have no cleartext.
			form.Set("text", text)
		case "job":
			form.Set("kind", "heartbeat")
			form.Set("expect", "every 1d")
			text = "interval: 5s\nexpect: every 1d"
		}
		if strings.Contains(host, "-form") {
			w.post("home", "/edit", form)
		} else {
			w.appendTo("hosts.d/"+host+"/it", text)
		}
		if strings.HasPrefix(host, "job") {
			w.jobs = append(w.jobs, "http://"+w.address["home"]+":8080"+w.await("checks "+host+"/it", `/ping/\w+/it`))
		}
	}
	w.set(false)
}

// set lets all hosts and jobs fail, or work.
func (w *town) set(down bool) {
	w.isDown.Store(down)
	for _, job := range w.jobs {
		rig.Until(w.t, "the job reports", func() bool { return rig.Beat(job+map[bool]string{true: "/fail"}[down], "") })
	}
}

// awaitMails waits until new mails with a word in their subjects have named all hosts. Any other new mail is untrue.
func (w *town) awaitMails(word string) {
	w.t.Helper()
	missing := slices.Clone(townHosts)
	(&world{t: w.t}).eventually("a mail with "+word+" for each host", func() bool {
		for _, m := range w.inbox.Mails()[w.accepted:] {
			w.accepted++
			w.t.Log("mail: " + m.Subject)
			if !strings.HasPrefix(m.Subject, word) {
				w.t.Errorf("an untrue or needless mail:\n%s", m.Raw)
			}
			about, _, _ := strings.Cut(m.Subject+m.Parts[0].Text, "Still down")
			missing = slices.DeleteFunc(missing, func(host string) bool { return strings.Contains(about, host) })
		}
		return len(missing) == 0
	})
}

// judge wants that nobody is notified while all is well, and that an outage of each check is notified, with so many votes.
func (w *town) judge(nodes string, public, job int) {
	w.t.Helper()
	w.await("status", `8 OK; `+nodes)
	time.Sleep(20 * time.Second) // four intervals, in which a false alarm could come
	if early := w.inbox.Mails()[w.accepted:]; len(early) > 0 {
		w.t.Fatalf("all hosts are up, but this came:\n%s", early[0].Raw)
	}
	w.set(true)
	w.awaitMails("DOWN")
	w.set(false)
	w.awaitMails("UP")

	out, _ := w.try("docker exec dmonitor dmonitor outages --json")
	type outage struct {
		Event  string
		Host   string
		Agree  int
		Opened time.Time
	}
	var all []outage
	for line := range strings.Lines(out) {
		var o outage
		must(w.t, json.Unmarshal([]byte(line), &o))
		if o.Event == "opened" {
			all = append(all, o)
		}
	}
	if w.outages++; len(all) != w.outages*len(townHosts) {
		w.t.Fatalf("want %d outages of each check:\n%s", w.outages, out)
	}
	slices.SortFunc(all, func(a, b outage) int { return b.Opened.Compare(a.Opened) })
	for _, o := range all[:len(townHosts)] {
		kind, _, _ := strings.Cut(o.Host, "-")
		if want := map[string]int{"www": public, "shop": public, "nas": 1, "job": job}[kind]; o.Agree != want {
			w.t.Errorf("the outage of %s has needed %d votes; want %d", o.Host, o.Agree, want)
		}
	}
}

// TestSecondSiteWithDocker pastes the guide's commands for Docker, in their order.
func TestSecondSiteWithDocker(t *testing.T) {
	t.Parallel()
	w := newTown(t)
	guide := func(texts ...string) string { return w.paste(commandsIn(t, sitePage, texts...)) }
	w.begin()
	w.judge("1 of 1", 1, 1)

	advice := guide("nodes advice")
	contains(t, advice, "nas-file.lan/it, nas-form.lan/it\n", "secret: shop-file.example.com/it, shop-form.example.com/it\n")
	w.appendTo("cluster.yaml", regexp.MustCompile(`(?s)check_from:.*?\n\n`).FindString(advice))
	guide("secrets.d/shop")
	contains(t, w.paste("docker exec dmonitor dmonitor creds prober unused >/dev/null"), "secret: shop-file") // In the guide, the node may still be starting.
	guide("creds prober")
	w.await("nodes", `rented +- +up`)
	w.await("checks www-form.example.com/it", `agree +2 `)
	w.judge("", 2, 1)

	guide("nodes forget")
	w.judge("1 of 1", 1, 1)

	guide("for node in")
	w.judge("3 of 3", 2, 2)
	w.logIn("fra")
	if n := w.foreign.Load(); n > 0 {
		t.Errorf("other sites have asked the private hosts %d times", n)
	}
}

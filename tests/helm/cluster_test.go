//go:build helm

package helm

import (
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/dmonitor/dmonitor/demo/host"
	"github.com/dmonitor/dmonitor/demo/inbox"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// release is the chart in a cluster, with a host to check and an inbox.
type release struct {
	*cluster
	host   *host.Host
	inbox  *inbox.Inbox
	config map[string]string
	values []string // all but config
}

// TestLife follows a release through its life. Each step builds on the last one.
func TestLife(t *testing.T) {
	image := rig.Image(t)
	r := newRelease(t, image)
	for _, step := range []struct {
		name string
		run  func()
	}{
		{"install", r.install},
		{"the page", r.page},
		{"edits", r.edits},
		{"an outage, in which a pod is replaced", r.outage},
		{"a fourth node comes and goes", r.scale},
		{"a remote prober", func() { r.witnesses(image) }},
	} {
		t.Log(step.name)
		if step.run(); t.Failed() {
			return
		}
	}
}

func newRelease(t *testing.T, image string) *release {
	t.Helper()
	r := &release{cluster: newCluster(t)}
	var err error
	r.host, err = host.New(host.Options{HTTPListen: r.here() + ":0"})
	must(t, err)
	rig.Background(t, r.host.Run)
	r.inbox, err = inbox.New(inbox.Options{SMTPListen: r.here() + ":0", HTTPListen: "127.0.0.1:0"})
	must(t, err)
	rig.Background(t, r.inbox.Run)
	r.config = map[string]string{
		"hosts.d/www.test/web":    "url: http://www.test" + strings.TrimPrefix(r.host.HTTPAddr(), r.here()) + "/\n",
		"hosts.d/www.test/ping":   "",
		"alert.d/ops@example.com": "",
		"people.d/ann":            "role: admin",
		"cluster.yaml":            "smtp_url: \"{{secret.smtp}}\"\nmail_from: dmonitor@example.com\n",
	}
	r.values = []string{fmt.Sprintf("{image: %q, ingress: {host: monitor.test}, env: {DMONITOR_INTERVAL: 5s, DMONITOR_TIMEOUT: 5s}}", image)}
	return r
}

// with returns the release's values and some more.
func (r *release) with(more ...string) []string {
	config, err := yaml.MarshalWithOptions(map[string]map[string]string{"config": r.config}, yaml.JSON())
	must(r.t, err)
	return slices.Concat(r.values, []string{string(config)}, more)
}

// upgrade stores the objects of an upgrade, and reports whether the template of the pods has changed.
func (r *release) upgrade(more ...string) bool {
	r.t.Helper()
	template := func() string {
		_, text, _ := strings.Cut(r.nodes().Text, "\n  template:")
		return text
	}
	before := template()
	out, err := renderUpgrade(r.t, r.stored, r.with(more...)...)
	must(r.t, err)
	r.store(parse(r.t, out))
	return template() != before
}

// edit is an upgrade that must restart no pod. Its job must end as wanted, and log all of these parts.
func (r *release) edit(more string, succeeds bool, parts ...string) {
	r.t.Helper()
	if r.upgrade(more) {
		r.t.Error("the edit would restart the pods")
	}
	log, ok := r.startJob("apply")()
	if wantAll(r.t, log, parts...); ok != succeeds {
		r.t.Errorf("the job has succeeded: %v; its log:\n%s", ok, log)
	}
}

// checksVariables runs the hook that comes before everything else, so nothing but its job is stored.
func (r *release) checksVariables(more string, succeeds bool, part string) {
	r.t.Helper()
	const name = "Job/dmonitor-check-env"
	r.store(objects{name: render(r.t, r.with(more)...)[name]})
	log, ok := r.startJob("check-env")()
	if wantAll(r.t, log, part); ok != succeeds {
		r.t.Errorf("the job has succeeded: %v; its log:\n%s", ok, log)
	}
}

func (r *release) install() {
	r.checksVariables("env: {DMONITOR_INTERVAL: 30}", false, "DMONITOR_INTERVAL")
	r.checksVariables("", true, "are valid")
	r.store(render(r.t, r.with()...))
	wait := r.startJob("apply") // Without --wait, Helm starts it before any node is up.
	r.eventually("the job's first attempt", func() bool { return r.log("apply", "all") != "" })
	docker(r.t, "pause", r.container("apply")) // With --wait, the pods have to be ready without it.
	first := r.startNode(0)
	r.eventually("the first pod to be alive", func() bool { return first.passes()[2] })
	if got := first.passes(); got[0] || got[1] {
		r.t.Errorf("a pod without the others passes these probes: %v", got)
	}
	r.awaitReady(first, r.startNode(1), r.startNode(2))
	docker(r.t, "unpause", r.container("apply"))
	if log, ok := wait(); !ok {
		r.t.Fatalf("the job has failed:\n%s", log)
	}
	// Without the Secret no mail can be sent. That would stop a pod's start, but not its traffic.
	r.eventually("only the strict probe to fail", func() bool { return first.passes() == [3]bool{false, true, true} })
	r.store(objects{"Secret/dmonitor-secrets": secret("dmonitor-secrets", "smtp", "smtp://mail.test"+strings.TrimPrefix(r.inbox.SMTPAddr(), r.here()))})
	r.awaitReady(first)
	r.shows("dmonitor status; echo code $?", "2 OK; 3 of 3 nodes up", "code 0")
	r.shows("id -u; grep -E 'CapBnd|NoNewPrivs' /proc/1/status; touch /var/tmp/x; touch /tmp/x && echo scratch",
		"12929\n", "CapBnd:\t0000000000000000", "NoNewPrivs:\t1", "Read-only file system", "scratch")
}

// page: through the Ingress, the page wants a login, and the metrics a token.
func (r *release) page() {
	p := r.pods["dmonitor-1"]
	r.shows("dmonitor login ann", "https://monitor.test/")
	for _, path := range []string{"/", "/metrics"} {
		if code, body := rig.Get(p.url("page")+path, "monitor.test"); code < 300 || code >= 500 || strings.Contains(body, "www.test") {
			r.t.Errorf("without a login, %s answers %d:\n%s", path, code, body)
		}
	}
	token := strings.TrimSpace(r.exec("dmonitor-0", "dmonitor creds token ann --expires 1h 2>/dev/null"))
	for _, path := range []string{"/api/v1/checks", "/metrics"} {
		request, err := http.NewRequestWithContext(r.t.Context(), http.MethodGet, p.url("page")+path, nil)
		must(r.t, err)
		request.Header.Set("Authorization", "Bearer "+token)
		if path != "/metrics" { // Prometheus asks the pod itself.
			request.Host = "monitor.test"
			request.Header.Set("X-Forwarded-For", "192.0.2.7")
			request.Header.Set("X-Forwarded-Proto", "https")
		}
		answer, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
		must(r.t, err)
		if answer.Body.Close(); answer.StatusCode != http.StatusOK {
			r.t.Errorf("%s with a token: %s", path, answer.Status)
		}
	}
}

func (r *release) edits() {
	before := maps.Clone(r.config)
	for _, name := range []string{"a", "b", "c"} {
		r.config["hosts.d/www.test/"+name] = r.config["hosts.d/www.test/web"] + "note: \"it's <a> $HOME {{ b }} ü\"\n"
	}
	r.edit("", true, "3 new", "version 2 of helm is in force")
	r.shows("dmonitor checks www.test/c", "it's <a> $HOME {{ b }} ü")

	r.config["hosts.d/www.test/c"] = "intervall: 5s"
	r.edit("", false, `hosts.d/www.test/c:1: unknown key "intervall"`, "nothing was applied")
	r.config = before
	r.edit("", false, "--yes")
	r.shows("dmonitor status", "5 OK")
	r.edit("apply: {removeMuch: true}", true, "3 removed")
	r.shows("dmonitor status", "2 OK")
}

// mails returns how many mails have a subject that begins so.
func (r *release) mails(subject string) (n int) {
	for _, m := range r.inbox.Mails() {
		if strings.HasPrefix(m.Subject, subject) {
			n++
		}
	}
	return n
}

func (r *release) awaitMail(subject string, n int) {
	r.t.Helper()
	r.eventually(fmt.Sprint("mail number ", n, " with the subject ", subject), func() bool { return r.mails(subject) >= n })
}

const down, up = "DOWN web on www.test", "UP web on www.test"

// outage: a pod comes back at a new address with its volume, and another one without.
func (r *release) outage() {
	r.host.Down()
	r.awaitMail(down, 1)
	r.remove("dmonitor-0")
	r.awaitReady(r.startNode(0))
	r.remove("dmonitor-1")
	must(r.t, os.RemoveAll(filepath.Join(r.dir, "dmonitor-1")))
	r.awaitReady(r.startNode(1))
	wantAll(r.t, r.exec("dmonitor-1", "dmonitor outages"), "www.test/web")
	must(r.t, r.host.Up())
	r.awaitMail(up, 1)
	r.shows("dmonitor status; echo code $?", "2 OK; 3 of 3 nodes up", "code 0")
	r.wantMails(1)
}

// wantMails fails the test unless each outage was mailed once, and nothing else.
func (r *release) wantMails(outages int) {
	r.t.Helper()
	if all := r.inbox.Mails(); r.mails(down) != outages || r.mails(up) != outages || len(all) != 2*outages {
		for _, m := range all {
			r.t.Errorf("after %d outages, there is the mail %q", outages, m.Subject)
		}
	}
}

func (r *release) scale() {
	if r.upgrade("replicas: 4") {
		r.t.Error("another node would restart the pods")
	}
	r.awaitReady(r.startNode(3))
	r.shows("dmonitor status; echo code $?", "2 OK; 4 of 4 nodes up", "code 0")
	r.remove("dmonitor-3") // Kubernetes deletes the pod before the others get the shorter list.
	r.upgrade()
	r.shows("dmonitor nodes forget dmonitor-3 --yes; dmonitor status; echo code $?", "2 OK; 3 of 3 nodes up", "code 0")
}

// witnesses rolls out the guide's example for a remote prober.
func (r *release) witnesses(image string) {
	creds := docker(r.t, "exec", r.container("dmonitor-0"), "dmonitor", "creds", "prober", "osaka")
	r.store(objects{"Secret/osaka": secret("osaka", "prober.creds", creds)})
	var prober podSpec
	must(r.t, yaml.Unmarshal(fmt.Appendf(nil, `
securityContext: {runAsUser: 12929, runAsGroup: 12929, fsGroup: 12929, sysctls: [{name: net.ipv4.ping_group_range, value: 12929 12929}]}
volumes: [{name: creds, secret: {secretName: osaka, defaultMode: 288}}]
containers:
  - image: %q
    args: [prober]
    env: [{name: DMONITOR_BUS_URL, value: "nats://probers.test:4222"}, {name: DMONITOR_BUS_CREDS, value: /creds/prober.creds}]
    volumeMounts: [{name: creds, mountPath: /creds}]`, image), &prober))
	r.start("osaka", prober)

	r.values = append(r.values, guide(r.t, "witness-values.yaml"), `env: {DMONITOR_HEARTBEAT_URL: ""}`)
	if !r.upgrade() {
		r.t.Fatal("the pods stay as they are")
	}
	for i := r.nodes().Spec.Replicas - 1; i >= 0; i-- {
		r.remove(fmt.Sprint("dmonitor-", i))
		r.awaitReady(r.startNode(i))
	}
	r.edit("", true, "Nothing to apply")
	r.shows("dmonitor nodes", "osaka", "remote prober")
	r.shows("dmonitor status", "dmonitor-0  kubernetes")

	// The pods have one vote, so the second one is the prober's.
	r.host.Down()
	r.awaitMail(down, 2)
	r.shows("dmonitor outages", "osaka")
}

//go:build helm

package helm

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun/testkube"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// TestDiscovery follows an Ingress through its life. Each step waits for the pods' next list, which takes a minute.
func TestDiscovery(t *testing.T) {
	r := newRelease(t, rig.Image(t))
	old := time.Now().Add(-11 * time.Minute)
	www := testkube.Object{Label: "team=shop", Hosts: []string{"www.test", "*.www.test"}, Created: old}
	blog := testkube.Object{Label: "team=blog", Hosts: []string{"blog.test"}, Created: old}
	shop := testkube.Object{Label: "team=shop", Hosts: []string{"shop.test"}, Created: old}
	account := filepath.Join(r.dir, "account")
	must(t, os.Mkdir(account, 0o755))
	api := testkube.Start(t, r.here()+":443", account, testkube.State{Objects: []testkube.Object{www, blog}, NoRoutes: true})
	port := r.serveIngresses(api)
	r.installDiscovery("shop", strings.Replace(guide(t, "shop-values.yaml"), "https://{{host}}", "http://{{host}}"+port, 1))
	r.shows("dmonitor status; echo code $?", "1 OK; 3 of 3 nodes up", "code 0")
	// As a proxy, the Ingress controller would refuse the request.
	if got := r.exec("dmonitor-0", "HTTPS_PROXY=http://www.test"+port+" dmonitor groups discover kubernetes"); got != "blog.test\nwww.test\n" {
		t.Errorf("with a proxy, the command prints %q", got)
	}

	t.Log("a new Ingress is checked, also from a second page and with a new token")
	api.ReplaceToken()
	api.Set(testkube.State{Objects: []testkube.Object{www, blog, shop}, NoRoutes: true, Expire: 1})
	r.shows("dmonitor status; echo code $?", "2 OK; 3 of 3 nodes up", "code 0")
	r.shows("dmonitor whom shop.test/health", "ops@example.com")

	t.Log("a deleted Ingress is down until it leaves the list")
	api.Set(testkube.State{Objects: []testkube.Object{www, blog}, NoRoutes: true})
	r.shows("dmonitor outages", "shop.test/health")
	due := time.Now().Add(2*time.Minute + 10*time.Second)
	r.shows("dmonitor groups --json | tr -d \" \\n\"", `"group":"shop","hosts":1,`)

	t.Log("while the API refuses, the last list stays")
	api.Set(testkube.State{Objects: []testkube.Object{www, blog}, Forbidden: "ingresses"})
	r.shows("dmonitor status", "groups.d/shop/hosts", "403 Forbidden")
	r.eventually("the time at which the outage would be mailed", func() bool { return time.Now().After(due) })
	r.shows("dmonitor status", "1 OK")
	if groups := r.exec("dmonitor-0", "dmonitor groups"); strings.Count(groups, "(program): 1 host") != 3 || strings.Contains(groups, "WAITS") {
		t.Errorf("not every pod has its last list:\n%s", groups)
	}
	r.wantMails(0)
}

// TestDiscoveredSiteTurnsTo404: with the chart's own test, a 404 is mailed, and a request for a password isn't.
func TestDiscoveredSiteTurnsTo404(t *testing.T) {
	r := newRelease(t, rig.Image(t))
	account := filepath.Join(r.dir, "account")
	must(t, os.Mkdir(account, 0o755))
	state := testkube.State{
		Objects: []testkube.Object{{Hosts: []string{"www.test", "shop.test"}, Created: time.Now().Add(-time.Hour)}},
		Sites:   map[string]int{"shop.test": http.StatusUnauthorized},
	}
	api := testkube.Start(t, r.here()+":443", account, state)
	r.installDiscovery("all", guide(t, "discover-values.yaml"), "env: {SSL_CERT_FILE: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt}")
	r.shows("dmonitor status; echo code $?", "2 OK; 3 of 3 nodes up", "code 0")

	state.Sites = map[string]int{"shop.test": http.StatusUnauthorized, "www.test": http.StatusNotFound}
	api.Set(state)
	r.shows("dmonitor outages", "www.test/https")
	r.awaitMail("DOWN https on www.test", 1)
	if mails := r.inbox.Mails(); len(mails) != 1 || strings.Contains(r.exec("dmonitor-0", "dmonitor outages"), "shop.test") {
		t.Errorf("%d mails, or an outage of the site that asks for a password", len(mails))
	}

	t.Log("its Ingress is created again; another one shows that a pod has seen that")
	state.Objects = []testkube.Object{
		{Hosts: []string{"www.test", "young.test"}, Created: time.Now()}, {Hosts: []string{"shop.test", "blog.test"}, Created: time.Now().Add(-time.Hour)},
	}
	api.Set(state)
	r.shows("dmonitor checks", "blog.test")
	if checks := r.exec("dmonitor-0", "dmonitor checks"); !strings.Contains(checks, "www.test") || strings.Contains(checks, "young.test") {
		t.Errorf("a known host waits, or a new one doesn't:\n%s", checks)
	}

	t.Log("the last Ingress is deleted while a pod is away")
	r.remove("dmonitor-2")
	api.Set(testkube.State{})
	r.shows("dmonitor status", "the group all has no hosts")
}

// serveIngresses is the Ingress controller, which answers for the hosts that the API has. It returns its port.
func (r *release) serveIngresses(api *testkube.API) string {
	listener, err := net.Listen("tcp", r.here()+":0")
	must(r.t, err)
	port := strings.TrimPrefix(listener.Addr().String(), r.here())
	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		if !api.Routes(strings.TrimSuffix(request.Host, port)) {
			http.NotFound(w, request)
		}
	})}}
	server.Start()
	r.t.Cleanup(server.Close)
	return port
}

// installDiscovery installs values with a group. Only a recipient in config names that group.
func (r *release) installDiscovery(group string, values ...string) {
	r.config = map[string]string{"alert.d/ops@example.com": `{hosts: "@` + group + `", operator: true}`, "cluster.yaml": r.config["cluster.yaml"]}
	r.store(render(r.t, r.with(values...)...))
	r.store(objects{"Secret/dmonitor-secrets": secret("dmonitor-secrets", "smtp", "smtp://mail.test"+strings.TrimPrefix(r.inbox.SMTPAddr(), r.here()))})
	pods := []*pod{r.startNode(0), r.startNode(1), r.startNode(2)}
	if log, ok := r.startJob("apply")(); !ok {
		r.t.Fatalf("the job has failed:\n%s", log)
	}
	r.awaitReady(pods...)
}

const withoutConfig = "{image: x, apply: {enabled: false}, existingSecret: mine}"

// TestDiscoveryRights: the chart's account may list two kinds and nothing else, and exists only if the pods need it.
func TestDiscoveryRights(t *testing.T) {
	const role = "monitoring:dmonitor-discover"
	all := render(t, withoutConfig, guide(t, "discover-values.yaml"))
	wantAll(t, all["StatefulSet/dmonitor"].Text, "automountServiceAccountToken: true", `serviceAccountName: "dmonitor-discover"`)
	wantAll(t, all["ServiceAccount/dmonitor-discover"].Text, "kind: ServiceAccount")
	wantAll(t, all["ClusterRoleBinding/"+role].Text, `name: "`+role+`"}`, `{kind: ServiceAccount, name: dmonitor-discover, namespace: "monitoring"}`)
	const want = `- {apiGroups: [networking.k8s.io], resources: [ingresses], verbs: [list]}
  - {apiGroups: [gateway.networking.k8s.io], resources: [httproutes], verbs: [list]}`
	if _, rules, _ := strings.Cut(all["ClusterRole/"+role].Text, "rules:"); strings.TrimSpace(rules) != want {
		t.Errorf("the account's rights are %s", rules)
	}
	own := render(t, withoutConfig, guide(t, "discover-values.yaml"), "serviceAccountName: mine")
	wantAll(t, own["StatefulSet/dmonitor"].Text, `serviceAccountName: "mine"`)
	for _, without := range []objects{own, render(t, withoutConfig)} {
		for name, o := range without {
			if o.Kind == "ServiceAccount" || strings.HasPrefix(o.Kind, "ClusterRole") {
				t.Errorf("nobody has asked for %s", name)
			}
		}
	}
}

// TestDiscoveryFolder: the values become a group's files, and an edit of those restarts no pod.
func TestDiscoveryFolder(t *testing.T) {
	const program = "#!/bin/sh\nexec dmonitor groups discover kubernetes"
	pods := map[string]bool{}
	for settings, want := range map[string]map[string]string{
		`{}`: {"hosts": program + "\n", "https": "for: 2m\nargs: [--status, \"200-299,400-403,405-499\"]\n"},
		`{selector: "a in (b, c),!d'", namespace: e, tests: {ping: "", _host: "note: x"}}`: {
			"hosts": program + ` --selector='a in (b, c),!d'\''' --namespace='e'` + "\n", "ping": "", "_host": "note: x",
		},
	} {
		all := render(t, withoutConfig, "discover: {my_shop: "+settings+"}")
		set := all["StatefulSet/dmonitor"]
		pods[set.Text] = true
		volumes := set.Spec.Template.Spec.Volumes
		if got := all["ConfigMap/"+volumes[len(volumes)-1].ConfigMap.Name].Data; fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("%s: got %q, want %q", settings, got, want)
		}
	}
	if len(pods) != 1 {
		t.Error("the edit would restart the pods")
	}
}

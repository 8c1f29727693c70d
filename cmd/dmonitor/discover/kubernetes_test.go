package discover

import (
	"cmp"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun/testkube"
)

var (
	now = time.Date(2027, 1, 3, 12, 0, 0, 0, time.UTC)
	old = now.Add(-10 * time.Minute)
)

// objects has every shape of an Ingress and an HTTPRoute, on several pages.
var objects = []testkube.Object{
	{Namespace: "shop", Label: "team=shop", Hosts: []string{"shop.test", "*.shop.test", ""}, Created: old},
	{Namespace: "shop", Created: old},
	{Hosts: []string{"young.test", "shop.test"}, Created: old.Add(time.Second)},
	{Hosts: []string{"leaving.test"}, Created: old, Deleted: now},
	{Route: true, Namespace: "shop", Hosts: []string{"cart.test", "*.cart.test", "shop.test"}, Created: old},
	{Route: true, Created: old},
	{Route: true, Label: "team=shop", Hosts: []string{"api.test"}, Created: old},
	{Hosts: []string{"blog.test"}, Created: old},
}

// wantHosts fails the test unless the cluster has these hosts, or else no hosts and an error with this text.
func wantHosts(t *testing.T, k Kubernetes, want, failure string) {
	t.Helper()
	hosts, err := k.Hosts(t.Context(), now)
	if got := strings.Join(hosts, " "); got != want || !strings.Contains(fmt.Sprint(err), cmp.Or(failure, "<nil>")) {
		t.Errorf("got %q and %v, want %q and %q", got, err, want, failure)
	}
}

func TestHosts(t *testing.T) {
	const all = "api.test blog.test cart.test shop.test"
	for name, c := range map[string]struct {
		state                                    testkube.State
		selector, namespace, last, want, failure string
	}{
		"all pages count, without wildcards, young objects and leaving ones": {want: all},
		"a host on the last list doesn't wait, but it may leave":             {last: "young.test leaving.test gone.test", want: all + " young.test"},

		"a selector holds for each page":       {selector: "team=shop", want: "api.test shop.test"},
		"a namespace holds for both kinds":     {namespace: "shop", want: "cart.test shop.test"},
		"an empty list is no failure":          {selector: "team=none"},
		"a cluster may lack HTTPRoutes":        {state: testkube.State{NoRoutes: true}, want: "blog.test shop.test"},
		"an expired list begins again":         {state: testkube.State{Expire: 1}, want: all},
		"a list that expires twice fails":      {state: testkube.State{Expire: 2}, failure: "list ingresses: 410 Gone"},
		"the token may change between pages":   {state: testkube.State{Rotate: true}, want: all},
		"a refusal has Kubernetes' reason":     {state: testkube.State{Forbidden: "ingresses"}, failure: "403 Forbidden: ingresses is forbidden"},
		"refused HTTPRoutes give no half list": {state: testkube.State{Forbidden: "httproutes"}, failure: "list httproutes: 403 Forbidden"},
	} {
		t.Run(name, func(t *testing.T) {
			k := Kubernetes{Account: t.TempDir(), Selector: c.selector, Namespace: c.namespace, Last: strings.Fields(c.last)}
			c.state.Objects = objects
			k.Server = testkube.Start(t, "127.0.0.1:0", k.Account, c.state).URL
			wantHosts(t, k, c.want, c.failure)
		})
	}
}

// Whatever else answers in place of the API must not look like a cluster without Ingresses.
func TestOtherRepliesFail(t *testing.T) {
	for _, c := range []struct {
		code          int
		body, failure string
	}{
		{http.StatusOK, `{}`, "the reply is no list"},
		{http.StatusOK, `<html>`, "read the reply"},
		{http.StatusOK, `{"kind": "IngressList", "items": [`, "read the reply"},
		{http.StatusNotFound, ``, "list ingresses: 404 Not Found"},
		{http.StatusFound, ``, "302 Found"},
		{http.StatusServiceUnavailable, `<html>`, "503 Service Unavailable"},
	} {
		server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Location", "/elsewhere")
			w.WriteHeader(c.code)
			fmt.Fprint(w, c.body)
		}))
		t.Cleanup(server.Close)
		k := Kubernetes{Server: server.URL, Account: t.TempDir()}
		for name, data := range map[string][]byte{"token": nil, "ca.crt": pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})} {
			if err := os.WriteFile(filepath.Join(k.Account, name), data, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		wantHosts(t, k, "", c.failure)
	}
}

func TestNeedsTheClustersAccount(t *testing.T) {
	k := Kubernetes{Server: testkube.Start(t, "127.0.0.1:0", t.TempDir(), testkube.State{}).URL, Account: t.TempDir()}
	wantHosts(t, k, "", "only in a pod that has a service account")
	testkube.Start(t, "127.0.0.1:0", k.Account, testkube.State{})
	wantHosts(t, k, "", "unknown authority")
}

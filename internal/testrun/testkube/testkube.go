// Package testkube is a stand-in for the part of Kubernetes' API that lists Ingresses and HTTPRoutes. It follows the documents "API
// Concepts" and "Authorization", and was never compared with a real cluster. Of selectors it knows only KEY=VALUE.
package testkube

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun/testcert"
)

// pageSize is small: the API may return fewer objects than the limit, even none.
const pageSize = 2

// Object is an Ingress, or an HTTPRoute.
type Object struct {
	Route            bool
	Namespace, Label string
	Hosts            []string
	Created, Deleted time.Time
}

// State is what a test may change.
type State struct {
	Objects   []Object
	NoRoutes  bool           // The cluster lacks the Gateway API.
	Forbidden string         // a resource that the account may not list
	Expire    int            // how many requests for a further page get 410
	Rotate    bool           // Each request replaces the token.
	Sites     map[string]int // the status of www.test and shop.test, for which it stands in as the Ingress controller
}

// API is the stand-in.
type API struct {
	URL string

	t       testing.TB
	account string
	mu      sync.Mutex
	state   State
	token   string
}

// Start serves the API at an address until the test ends, and writes the files of a service account into a folder.
func Start(t testing.TB, address, account string, state State) *API {
	t.Helper()
	listener, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	cert := testcert.New(&x509.Certificate{
		DNSNames: []string{"kubernetes.default.svc", "www.test", "shop.test"}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(1, 0, 0),
	}, nil)
	api := &API{t: t, account: account, state: state}
	api.write("ca.crt", cert.PEM())
	api.ReplaceToken()
	mux := http.NewServeMux()
	mux.HandleFunc("GET /apis/{group}/v1/{resource}", api.list)
	mux.HandleFunc("GET /apis/{group}/v1/namespaces/{namespace}/{resource}", api.list)
	mux.HandleFunc("GET /{$}", api.site)
	server := &httptest.Server{
		Listener: listener,
		TLS:      &tls.Config{Certificates: []tls.Certificate{cert.TLS()}},
		Config:   &http.Server{Handler: mux, ReadHeaderTimeout: time.Minute},
	}
	server.StartTLS()
	t.Cleanup(server.Close)
	api.URL = server.URL
	return api
}

// Set replaces the state.
func (a *API) Set(state State) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.state = state
}

// Routes reports whether an object has this host.
func (a *API) Routes(host string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.ContainsFunc(a.state.Objects, func(o Object) bool { return slices.Contains(o.Hosts, host) })
}

// ReplaceToken writes a new token, and refuses the old one from now on.
func (a *API) ReplaceToken() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.newToken()
}

func (a *API) newToken() {
	a.token = rand.Text()
	a.write("token", []byte(a.token))
}

func (a *API) write(name string, data []byte) {
	if err := os.WriteFile(filepath.Join(a.account, name), data, 0o644); err != nil {
		a.t.Error(err)
	}
}

func (a *API) site(w http.ResponseWriter, r *http.Request) {
	a.mu.Lock()
	defer a.mu.Unlock()
	w.WriteHeader(max(a.state.Sites[r.Host], http.StatusOK))
}

type fields = map[string]any

// list checks the token, then the rights, and only then whether the kind exists.
func (a *API) list(w http.ResponseWriter, r *http.Request) {
	a.mu.Lock()
	defer a.mu.Unlock()
	resource := r.PathValue("resource")
	kind := map[string]string{"networking.k8s.io/ingresses": "Ingress", "gateway.networking.k8s.io/httproutes": "HTTPRoute"}[r.PathValue("group")+"/"+resource]
	switch {
	case r.Header.Get("Authorization") != "Bearer "+a.token:
		refuse(w, http.StatusUnauthorized, "Unauthorized")
	case kind == "" || resource == a.state.Forbidden:
		refuse(w, http.StatusForbidden, fmt.Sprintf("%s is forbidden: the account cannot list resource %q", resource, resource))
	case kind == "HTTPRoute" && a.state.NoRoutes:
		http.NotFound(w, r)
	case r.FormValue("continue") != "" && a.state.Expire > 0:
		a.state.Expire--
		refuse(w, http.StatusGone, "The provided continue parameter is too old to display a consistent list result.")
	default:
		reply(w, http.StatusOK, a.page(r, kind))
	}
	if a.state.Rotate {
		a.newToken()
	}
}

// page cuts the page first and selects then, so a page in the middle of a list may be empty.
func (a *API) page(r *http.Request, kind string) fields {
	rest, metadata := a.state.Objects, fields{}
	from, err := strconv.Atoi(r.FormValue("continue"))
	if err == nil {
		rest = rest[min(from, len(rest)):]
	}
	if r.FormValue("limit") != "" && len(rest) > pageSize {
		rest = rest[:pageSize]
		metadata["continue"] = strconv.Itoa(from + pageSize)
	}
	items := []fields{}
	for _, o := range rest {
		selected := slices.Contains([]string{"", o.Label}, r.FormValue("labelSelector"))
		inNamespace := slices.Contains([]string{"", o.Namespace}, r.PathValue("namespace"))
		if selected && inNamespace && o.Route == (kind == "HTTPRoute") {
			items = append(items, o.fields())
		}
	}
	return fields{"kind": kind + "List", "metadata": metadata, "items": items}
}

func (o Object) fields() fields {
	metadata := fields{"namespace": o.Namespace, "creationTimestamp": o.Created.UTC().Format(time.RFC3339)}
	if !o.Deleted.IsZero() {
		metadata["deletionTimestamp"] = o.Deleted.UTC().Format(time.RFC3339)
	}
	if o.Route {
		return fields{"metadata": metadata, "spec": fields{"hostnames": o.Hosts, "rules": []fields{{"backendRefs": []fields{}}}}}
	}
	spec := fields{"defaultBackend": fields{}}
	var rules []fields
	for _, host := range o.Hosts {
		rules = append(rules, fields{"host": host, "http": fields{}})
	}
	if rules != nil {
		spec = fields{"rules": rules}
	}
	return fields{"metadata": metadata, "spec": spec}
}

func refuse(w http.ResponseWriter, code int, message string) {
	reply(w, code, fields{"kind": "Status", "apiVersion": "v1", "metadata": fields{}, "status": "Failure", "message": message, "code": code})
}

func reply(w http.ResponseWriter, code int, body fields) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(code)
	_ = json.NewEncoder(w).Encode(body) // The client may be gone.
}

package v1

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// operation is what the tests need of the description of a route.
type operation struct {
	ID         string      `yaml:"operationId"`
	Role       access.Role `yaml:"x-role"`
	Parameters []parameter
	Body       struct {
		Content map[string]struct{ Example map[string]any }
	} `yaml:"requestBody"`
}

type parameter struct {
	Ref               string `yaml:"$ref"`
	Name, In, Example string
}

// described returns the operations of the description by "METHOD /path", each with all of its parameters.
func described(t *testing.T) map[string]operation {
	t.Helper()
	var d struct {
		Components struct{ Parameters map[string]parameter }
		Paths      map[string]struct {
			Parameters                    []parameter
			Get, Post, Put, Delete, Patch *operation
		}
	}
	if err := yaml.Unmarshal(Description(), &d); err != nil {
		t.Fatal(err)
	}
	all := map[string]operation{}
	for path, item := range d.Paths {
		for method, o := range map[string]*operation{"GET": item.Get, "POST": item.Post, "PUT": item.Put, "DELETE": item.Delete, "PATCH": item.Patch} {
			if o == nil {
				continue
			}
			o.Parameters = append(o.Parameters, item.Parameters...)
			for i, p := range o.Parameters {
				if p.Ref != "" {
					o.Parameters[i] = d.Components.Parameters[strings.TrimPrefix(p.Ref, "#/components/parameters/")]
				}
			}
			all[method+" "+path] = *o
		}
	}
	return all
}

// The description and the manual have each route, and the description no other one. Role and parameters are the same.
func TestDescriptionHasEachRoute(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		manual, err := os.ReadFile("../../../docs/reference/api.md")
		if err != nil {
			t.Fatal(err)
		}
		left := described(t)
		for _, r := range New(newStage(t).options).routes() {
			name := r.method + " " + r.path
			o, ok := left[name]
			delete(left, name)
			var query []string
			for _, p := range o.Parameters {
				if p.In == "query" {
					query = append(query, p.Name)
				}
			}
			slices.Sort(query)
			if !ok || o.ID == "" || o.Role != r.role || !slices.Equal(query, slices.Sorted(slices.Values(r.query))) {
				t.Errorf("%s is for %s, with %q; in the folder openapi it is %q for %s, with %q", name, r.role, r.query, o.ID, o.Role, query)
			}
			if row := fmt.Sprintf("| `%s` | %s |", name, r.role); !bytes.Contains(manual, []byte(row)) {
				t.Errorf("docs/reference/api.md lacks %s", row)
			}
		}
		for name := range left {
			t.Errorf("%s is described, but not served", name)
		}
	})
}

// Every route is tried with the examples of its description, which are about the host db1: by every role, without a token, with tokens that
// are no longer valid, by a customer, and by somebody who may change only other hosts. All requests come from loopback.
// Whoever may use the route gets past the guard.
func TestEveryRouteWithEveryRole(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		operations := described(t)
		var all sync.WaitGroup // Lists wait for nodes, so they wait together.
		defer all.Wait()
		s := newStage(t)
		s.open("db1/ssh", time.Now())
		s.must(s.bus.PutSilence(t.Context(), events.Silence{ID: "k7q2m4xa", Pattern: "db1", From: time.Now(), Until: time.Now().Add(time.Hour), By: "ann"}))
		go func() { // A check can be tried only on a node that is up.
			for tick := time.Tick(200 * time.Millisecond); t.Context().Err() == nil; <-tick {
				_ = s.bus.Publish(&events.Presence{Node: "a", Site: "a", Version: "1", Instance: "i", Plugins: []string{"ssh"}}) // The bus closes at the end.
			}
		}()
		for _, r := range New(s.options).routes() {
			target, body := example(t, r, operations[r.method+" "+r.path])
			for person, has := range map[string]access.Role{
				"": "", "revoked": "", "no-file": "", "viewer": access.Viewer, "operator": access.Operator, "classic": access.Operator, "editor": access.Editor, "web": access.Editor,
				"admin": access.Admin, "customer": access.Viewer,
			} {
				want := 0
				if has == "" {
					want = http.StatusUnauthorized
				} else if !has.Includes(r.role) || person == "customer" || person == "web" && r.role != access.Viewer {
					want = http.StatusForbidden
				}
				all.Go(func() {
					w := s.serve(s.request(person, r.method, target, body))
					// The examples may name what doesn't exist here, or what a file defines.
					passed := w.Code < 300 || (r.role != access.Viewer || target != r.path) && slices.Contains([]int{404, 409, 422}, w.Code)
					if want == 0 && !passed || want != 0 && (w.Code != want || !strings.HasPrefix(w.Body.String(), `{"error":"`)) {
						t.Errorf("%s %s by %q: %d %swant %d (0: not refused)", r.method, target, person, w.Code, w.Body, want)
					}
				})
			}
		}
	})
}

// example returns the request that the description of a route has. A body that isn't needed is left out.
func example(t *testing.T, r route, o operation) (target, body string) {
	t.Helper()
	target = r.path
	for _, p := range o.Parameters {
		if p.In == "path" && p.Example != "" {
			target = strings.Replace(target, "{"+p.Name+"}", p.Example, 1)
		}
	}
	if _, ok := o.Body.Content["application/x-tar"]; ok {
		return target, tarOf("hosts.d/applied/ssh")
	}
	content, has := o.Body.Content["application/json"]
	if strings.Contains(target, "{") || has && content.Example == nil {
		t.Errorf("%s %s lacks an example", r.method, r.path)
	}
	if len(content.Example) == 0 {
		return target, ""
	}
	text, err := json.Marshal(content.Example)
	if err != nil {
		t.Error(err)
	}
	return target, string(text)
}

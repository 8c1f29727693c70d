//go:build upgrade

package upgrade

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/key"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// A node of the last release can't restrict an editor's check, so it abstains. So does a new node whose admin hasn't allowed the target.
// The released node can forget the stored checks, but they come back.
func TestStoredChecksNextToTheLastRelease(t *testing.T) {
	t.Parallel()
	const name = "web.example"
	c := quick(t, format2)
	c.keyed = true
	s := c.start(t, name)
	s.replace(1, "")
	s.replace(2, "")
	var strangers atomic.Int32
	shop := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if node := r.URL.Query().Get("from"); node != "" && node != "node-2" {
			strangers.Add(1)
		}
	}))
	defer shop.Close()
	rig.Write(t, filepath.Join(s.nodes[1].Etc(), "people.d", "eva"), "role: editor\n")
	rig.Write(t, filepath.Join(s.nodes[1].Etc(), "editors.yaml"), "networks: [127.0.0.1]\n")
	ring, err := key.Parse(rig.KeyFile, []byte(rig.Key()))
	must(t, err)
	token, err := ring.PersonToken("eva", time.Now(), time.Now().Add(time.Hour))
	must(t, err)
	results := rig.Subscribe(t, s.nodes[1].Addr+":4222", events.AllResults)
	files := map[string]string{"web": "url: " + shop.URL + "/?from={{node}}", "tcp": `args: ["` + shop.Listener.Addr().String() + `"]`}
	rig.Until(t, "eva is known", func() bool { out, _ := s.nodes[1].Run("audit"); return strings.Contains(out, "eva") })
	for test, text := range files {
		rig.Until(t, test+" is stored", func() bool {
			r, err := http.NewRequestWithContext(t.Context(), http.MethodPut, "http://"+s.nodes[1].Addr+":8080/api/v1/checks/shop.example/"+test,
				strings.NewReader(text+"\ninterval: 3s\nagree: 2\n"))
			must(t, err)
			r.Header.Set("Authorization", "Bearer "+token)
			reply, err := http.DefaultClient.Do(r)
			return err == nil && reply.Body.Close() == nil && reply.StatusCode/100 == 2
		})
	}
	said := func(node, test string) (all []string) {
		for _, e := range results.Events() {
			var r events.Result
			if e.Subject == "dmonitor.results."+node+"."+test+".shop.example" && json.Unmarshal(e.Data, &r) == nil {
				all = append(all, string(r.Status)+" "+r.Output)
			}
		}
		return all
	}
	for test := range files {
		for node, want := range map[string][2]string{"node-1": {"unknown", "dmonitor-restricted"}, "node-2": {"ok", ""}, "node-3": {"unknown", "editors.yaml"}} {
			rig.Until(t, node+" has a result of "+test, func() bool { return len(said(node, test)) > 0 })
			if got := said(node, test); slices.ContainsFunc(got, func(r string) bool { return !strings.HasPrefix(r, want[0]) || !strings.Contains(r, want[1]) }) {
				t.Errorf("%s on %s: %q, want %q", test, node, got, want)
			}
		}
	}
	if strangers.Load() > 0 {
		t.Error("a node that must abstain has sent a request")
	}
	_, js := s.connect(1)
	config, err := js.KeyValue(t.Context(), events.BucketConfig)
	must(t, err)
	must(t, config.Delete(t.Context(), events.ConfigKey(events.StoreName))) // as `nodes forget` does, if the released member answers
	rig.Until(t, "the checks are published again", func() bool {
		out, _ := s.nodes[2].Run("checks")
		_, err := config.Get(t.Context(), events.ConfigKey(events.StoreName))
		return err == nil && strings.Contains(out, "shop.example/web") && strings.Contains(out, "shop.example/tcp")
	})
	if out, _ := s.nodes[2].Run("nodes"); strings.Contains(out, events.StoreName) {
		t.Errorf("nodes lists the reserved name:\n%s", out)
	}
	s.down(name, 1) // It still votes on what it knows.
	s.up(name, 1)
}

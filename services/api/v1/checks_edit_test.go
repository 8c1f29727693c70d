package v1

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk/editor"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestChecksByAPI(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		const path, file = "/checks/web2/health", "url: /health\nheaders: {X-Shop: geheim}\n"
		with := func(method, header, value, body string, code int) (etag, text string) {
			t.Helper()
			r := s.request("web", method, path, body)
			r.Header.Set(header, value)
			w := s.serve(r)
			if w.Code != code {
				t.Errorf("%s with %s: %s: %d %s, want %d", method, header, value, w.Code, w.Body, code)
			}
			return w.Header().Get("ETag"), w.Body.String()
		}
		s.expect("web", "PUT "+path+"?dry_run=1", file, http.StatusOK, `"action":"added"`, `"dry_run":true`)
		s.expect("web", "GET "+path, "", http.StatusNotFound)
		first, _ := with(http.MethodPut, "If-None-Match", "*", file, http.StatusCreated)
		with(http.MethodPut, "If-None-Match", "*", file, http.StatusPreconditionFailed)
		if etag, text := with(http.MethodGet, "Accept", "application/yaml", "", http.StatusOK); etag != first || text != file {
			t.Errorf("read back: %s %q", etag, text)
		}
		s.expect("web", "PUT "+path, file, http.StatusOK, `"action":"unchanged"`)
		second, _ := with(http.MethodPut, "If-Match", first, `{"url": "/health", "assert": ["$.status == \"UP\""]}`, http.StatusOK)
		with(http.MethodPut, "If-Match", first, file, http.StatusPreconditionFailed)
		with(http.MethodDelete, "If-Match", first, "", http.StatusPreconditionFailed)
		with(http.MethodDelete, "If-Match", `""`, "", http.StatusBadRequest)
		with(http.MethodDelete, "If-Match", first+`, "other"`, "", http.StatusPreconditionFailed)
		with(http.MethodPut, "If-None-Match", first+", W/"+second, file, http.StatusPreconditionFailed)
		with(http.MethodGet, "If-Match", first, "", http.StatusPreconditionFailed)
		with(http.MethodGet, "If-None-Match", first, "", http.StatusOK)
		for _, tags := range []string{second, "*", first + ",W/" + second} {
			if etag, text := with(http.MethodGet, "If-None-Match", tags, "", http.StatusNotModified); etag != second || text != "" {
				t.Errorf("not modified: %s %q", etag, text)
			}
		}
		with(http.MethodPut, "If-Match", first+", "+second, file, http.StatusOK)
		for accept, yaml := range map[string]bool{
			"application/yaml, */*;q=0.8": true, "Application/YAML; charset=utf-8": true, "application/json;q=0.5, application/yaml": true,
			"*/*": false, "application/json, application/yaml": false, "application/yaml;q=0": false,
		} {
			if _, text := with(http.MethodGet, "Accept", accept, "", http.StatusOK); (text == file) != yaml {
				t.Errorf("Accept: %s: %s", accept, text)
			}
		}

		s.expect("web", "POST "+path+"/pause", "", http.StatusOK, `"paused":true`)
		s.expect("operator", "POST /try/web2/health", "", http.StatusConflict, "web paused web2/health")
		s.expect("operator", "POST /try/web2/health", file, http.StatusForbidden)
		s.expect("web", "POST "+path+"/resume", "", http.StatusOK, `"paused":false`)
		s.expect("web", "DELETE "+path, "", http.StatusNoContent)
		s.expect("web", "DELETE "+path, "", http.StatusNotFound)
		with(http.MethodPut, "If-Match", "*", file, http.StatusPreconditionFailed)

		s.expect("web", "PUT "+path, "url: /\ninterval: 5\n", http.StatusUnprocessableEntity, `"line":2`, "has no unit")
		s.expect("web", "PUT /checks/web3/ssh", "", http.StatusForbidden, "web3 is a parent of shop")
		s.expect("web", "GET /checks/db1/ssh", "", http.StatusForbidden)
		for _, request := range []string{"GET /checks/db1/ssh", "PUT /checks/DB1/ssh", "DELETE /checks/db1/ssh", "POST /checks/db1/ssh/pause"} {
			s.expect("editor", request, "", http.StatusConflict, `"node":"files"`, `"file":"hosts.d/db1/ssh"`)
		}
	})
}

func TestAGroupByAPI(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		const put = "PUT /checks/web2/ssh"
		s.expect("web", put, `{"file": "", "group": "acme"}`, http.StatusForbidden, "Groups carry rights")
		s.expect("editor", put, `{"file": "", "group": "acme"}`, http.StatusCreated, `"group":"acme"`)
		s.expect("web", put, "interval: 5m", http.StatusOK, `"group":"acme"`)
		s.expect("editor", put, `{"file": "", "group": ""}`, http.StatusOK, `"group":""`)
	})
}

func TestWhatGetReturnsCanBePut(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		const path = " /checks/web2/health"
		s.expect("web", "PUT"+path, "url: /health\n"+strings.Repeat("# <>\n", 2400), http.StatusCreated) // As JSON it is far larger.
		got := s.expect("web", "GET"+path, "", http.StatusOK)
		s.expect("web", "PUT"+path, got, http.StatusOK, `"action":"unchanged"`)
		s.expect("web", "PUT"+path, strings.Replace(got, "/health", "/ready", 1), http.StatusOK, `"action":"changed"`, `"file":"url: /ready`)
		paused := s.expect("web", "PUT"+path, strings.Replace(got, `"paused":false`, `"paused":true`, 1), http.StatusOK, `"paused":true`)
		s.expect("web", "PUT"+path, `{"file": "url: /"}`, http.StatusOK, `"paused":true`)
		s.expect("web", "PUT /checks/web2/copy", paused, http.StatusCreated, `"test":"copy"`, `"paused":true`)
		s.expect("web", "PUT /checks/web2/copy", got, http.StatusOK, `"action":"resumed"`)
		s.expect("web", "PUT"+path, `{"file": "url: /", "interval": "5m"}`, http.StatusBadRequest, "interval")
		s.expect("web", "PUT"+path, strings.Repeat("#\n", 7000), http.StatusRequestEntityTooLarge)

		s.fill()
		var i struct {
			ID      string
			Updates []map[string]any
		}
		s.must(json.Unmarshal([]byte(s.expect("admin", "POST /incidents", `{"page":"shop","title":"Slow"}`, http.StatusCreated)), &i))
		u := i.Updates[0]
		for status, code := range map[any]int{u["status"]: http.StatusOK, "resolved": http.StatusUnprocessableEntity} {
			u["text"], u["status"] = "Better words", status
			body, _ := json.Marshal(u)
			s.expect("admin", fmt.Sprintf("PUT /incidents/%s/updates/%s", i.ID, u["id"]), string(body), code)
		}
	})
}

func TestATrySaysThatItTookARetry(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		present := time.AfterFunc(time.Second, func() {
			_ = s.bus.Publish(&events.Presence{Node: "a", Site: "a", Version: "1", Instance: "i"}) // Without it, the try is refused.
		})
		defer present.Stop()
		_, err := bus.Subscribe(s.bus, events.AllConfirm, func(c events.Confirmation) {
			_ = s.bus.Publish(&events.Result{ // Without it, the reply has no result.
				ID: "1", Confirms: c.ID, Node: "a", Site: "a", Check: c.Check, Status: events.OK, Started: time.Now(), FailedTries: 1, FailedOutput: "reset",
			})
		})
		s.must(err)
		s.expect("operator", "POST /try/db1/ssh", "", http.StatusOK, `"failed_tries":1,"failed_output":"reset"`)
	})
}

// A condition is refused, or it counts: it never becomes none, or the opposite.
func FuzzConditions(f *testing.F) {
	for _, seed := range []string{`"a", W/"b"`, "*", `"-"`, ",", `"a b"`} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, value string) {
		c := &call{Request: &http.Request{Header: http.Header{"If-Match": {value}}}}
		if got, err := c.revisions("If-Match"); err == nil && (got == "" || got == editor.None || got == editor.Any && strings.Contains(value, `"`)) {
			t.Errorf("%q", got)
		}
	})
}

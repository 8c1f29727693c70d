package v1

import (
	"net/http"
	"testing"
)

func TestChecksByAPI(t *testing.T) {
	t.Parallel()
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
	with(http.MethodDelete, "If-Match", first+", "+second, "", http.StatusBadRequest)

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
}

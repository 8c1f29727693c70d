//go:build cluster

package cluster

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// A check that was made by the API is known to every command, also while it is paused, survives a restore, and becomes a file.
func TestStoredCheckAndTheCommands(t *testing.T) {
	t.Parallel()
	shop := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer shop.Close()
	n := rig.NewNodes(t, 1, map[string]string{
		rig.KeyFile: key.New(), "alert.d/ops@example.com": "", "people.d/eva": "role: editor\n", "people.d/vic": "", "editors.yaml": "networks: [127.0.0.1]\n",
	}, "DMONITOR_AGREE=1", "DMONITOR_SMTP_URL="+rig.NewPost(t, 1).URL(0), "DMONITOR_MAIL_FROM=dmonitor@example.com")[0]
	n.Start()
	says := func(command string, parts ...string) {
		t.Helper()
		var out string
		defer func() { t.Logf("dmonitor %s\n%s", command, out) }()
		rig.Until(t, command+" says "+strings.Join(parts, " and "), func() bool {
			out, _ = n.Run(strings.Fields(command)...)
			return containsEach(out, parts)
		})
	}
	says("status", "1 of 1 node")
	tokens := map[string]string{}
	for _, name := range []string{"eva", "vic"} {
		out, _ := n.Run("creds", "token", name)
		tokens[name] = strings.TrimSpace(out)
	}
	ask := func(who, request, body string, code int, parts ...string) string {
		t.Helper()
		var text []byte
		defer func() { t.Logf("%s: %.300s", request, text) }()
		method, path, _ := strings.Cut(request, " ")
		rig.Until(t, request, func() bool {
			r, _ := http.NewRequestWithContext(t.Context(), method, "http://"+n.Addr+":8080"+path, strings.NewReader(body))
			r.Header.Set("Authorization", "Bearer "+tokens[who])
			reply, err := http.DefaultClient.Do(r)
			if err != nil {
				return false
			}
			defer reply.Body.Close()
			text, _ = io.ReadAll(reply.Body)
			return reply.StatusCode == code && containsEach(string(text), parts)
		})
		return string(text)
	}
	const path = "/api/v1/checks/shop/web"
	file := "url: " + shop.URL + "/\nheaders: {X-Shop: geheim}\ninterval: 3s\n"
	ask("eva", "PUT "+path, file+"nodes: [tokio]\n", http.StatusUnprocessableEntity, "there is no node")
	ask("eva", "PUT "+path, file+"agree: 2\n", http.StatusUnprocessableEntity, "could never be down")
	ask("eva", "POST /api/v1/try/shop/web", file+"assert: [status == 418]\n", http.StatusOK, `"status":"fail"`)
	ask("eva", "PUT "+path, file, http.StatusCreated)
	ask("eva", "POST /api/v1/try/shop/web", "", http.StatusOK, `"status":"ok"`)
	for _, page := range []string{"/api/v1/checks", "/api/v1/audit", "/api/check/shop/web", "/check/shop/web", "/api/why/shop/web", "/api/host/shop"} {
		if text := ask("vic", "GET "+page, "", http.StatusOK, "shop"); strings.Contains(text, "geheim") {
			t.Errorf("a viewer sees the header's value at %s", page)
		}
	}
	says("checks shop/web", "X-Shop: ***", "API")
	says("why shop/web", "by the API")

	ask("eva", "POST "+path+"/pause", "", http.StatusOK)
	says("status", "PAUSED  shop/web")
	says("checks", "shop/web", "paused")
	says("checks shop/web", "paused")
	says("why shop/web", "eva paused it")
	ask("vic", "GET /readyz", "", http.StatusOK, "paused: 1 check")
	ask("vic", "GET /metrics", "", http.StatusOK, "dmonitor_checks_paused 1")
	ask("vic", "GET /", "", http.StatusOK, `data-state="paused"`)

	backup := filepath.Join(t.TempDir(), "backup")
	says("backup --out "+backup, "Wrote")
	n.Stop()
	if err := os.RemoveAll(n.Data()); err != nil {
		t.Fatal(err)
	}
	says("restore "+backup, "Restored")
	n.Start()
	ask("eva", "POST "+path+"/resume", "", http.StatusOK, "X-Shop: geheim")

	says("export --to "+n.Etc(), "Wrote "+filepath.Join(n.Etc(), "hosts.d/shop/web"))
	ask("eva", "PUT "+path, file, http.StatusConflict, `"node":"node-1"`)
	says("export --prune --to "+n.Etc(), "Unchanged", "deleted the stored copy")
	ask("eva", "PUT /api/v1/checks/shop/more", file, http.StatusCreated)
	says("remove shop", "Removed shop/more", "hosts.d/shop/web")
	ask("eva", "GET "+path, "", http.StatusNotFound)
	ask("eva", "GET /api/v1/checks/shop/more", "", http.StatusNotFound)
	says("audit", "paused shop/web", "removed shop/more")
}

func containsEach(text string, parts []string) bool {
	for _, part := range parts {
		if !strings.Contains(text, part) {
			return false
		}
	}
	return true
}

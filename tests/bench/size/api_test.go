package size

import (
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// apiLists are the requests to the API that are measured. The cursor is in the middle of 100,000 checks.
var apiLists = []string{
	"/api/v1/status", "/api/v1/checks?limit=1000", "/api/v1/checks?after=aG9zdC0wMTAwMDA", "/api/v1/checks?state=down", "/api/v1/checks?pattern=*/http1",
	"/api/v1/outages", "/api/v1/silences", "/api/v1/oncall",
}

// measureAPI adds how long each list takes.
func measureAPI(b *testing.B, n *rig.Node, answers map[string]time.Duration) {
	b.Helper()
	token, code := n.Run("creds", "token", "bench")
	if code != 0 {
		b.Fatal("the API needs a cluster key")
	}
	for _, path := range apiLists {
		r, err := http.NewRequestWithContext(b.Context(), http.MethodGet, "http://"+n.Addr+":8080"+path, nil)
		if err != nil {
			b.Fatal(err)
		}
		r.Header.Set("Authorization", "Bearer "+strings.TrimSpace(token))
		began := time.Now()
		resp, err := http.DefaultClient.Do(r)
		if err != nil {
			b.Fatal(err)
		}
		body, err := io.ReadAll(resp.Body)
		answers[path] = time.Since(began)
		if err := errors.Join(err, resp.Body.Close()); err != nil || resp.StatusCode != http.StatusOK {
			b.Fatalf("%s: %v: %s", path, err, body)
		}
	}
}

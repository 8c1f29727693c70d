package size

import (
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
	for _, path := range apiLists {
		began := time.Now()
		get(b, n, path)
		answers[path] = time.Since(began)
	}
}

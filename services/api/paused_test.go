package api

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/faketime"
)

// A request that has waited in the socket of a paused node counts only if its client still waits.
func TestAbandonedBeatDoesNotCount(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		configure(t, b, map[string]string{"backup": uuid})
		k, _ := start(t, b, "a", t.TempDir())
		gone, hangUp := context.WithCancel(t.Context())
		hangUp()
		for _, c := range []struct {
			client context.Context
			code   int
			want   string
		}{{gone, http.StatusServiceUnavailable, "ok first due"}, {t.Context(), http.StatusOK, "fail the run"}} {
			k.locked(func() { k.resumed = k.now() })
			w := httptest.NewRecorder()
			k.ServeHTTP(w, httptest.NewRequestWithContext(c.client, "GET", "/ping/"+uuid+"/fail", nil))
			if got := verdict(k, backup); w.Code != c.code || !strings.HasPrefix(got, c.want) {
				t.Errorf("got %d and %q, want %d and %q", w.Code, got, c.code, c.want)
			}
		}
	})
}

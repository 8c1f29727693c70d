package plugins

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/dmonitor/dmonitor/plugins/internal/web"
)

// awaitRival fills a budget, and returns a function that waits until another page has taken its place.
func awaitRival(ctx context.Context, b *web.Budget) (wait func()) {
	r, w := io.Pipe()
	raw, evicted := &web.Progress{Reader: r, Closer: r}, make(chan struct{})
	stop := context.AfterFunc(ctx, func() { _ = r.Close() })
	go func() {
		defer close(evicted)
		defer stop()
		defer r.Close()
		_ = b.Read(ctx, &http.Response{Body: raw}, raw, func(page io.Reader) error {
			_, err := io.Copy(io.Discard, page)
			return err
		})
	}()
	_, _ = w.Write(make([]byte, 100_000))
	return func() { <-evicted }
}

// In a line, an underscore is a space. The path says what the page does after its eviction.
func TestAnEvictedPage(t *testing.T) {
	t.Parallel()
	const page, check = "https HOST --insecure -s END -u ", "dmonitor-web --url=https://HOST"
	const wants = ` --insecure=true --assert=body_contains_"END"`
	for line, want := range map[string]struct {
		exit     int
		requests int32
	}{
		page + "/ends": {exitOK, 2}, check + "/ends" + wants: {exitOK, 2}, page + "/ends --each-address": {exitOK, 2},
		page + "/ends -s absent": {exitFail, 2},
		page + "/ends -P a=1":    {exitUnknown, 1}, check + "/ends --body=a" + wants: {exitUnknown, 1},
		page + "/breaks": {exitFail, 1}, check + "/breaks" + wants: {exitFail, 1},
	} {
		for _, http2 := range []bool{false, true} {
			memory := newPageMemory()
			memory.usual.Limit = 1
			var requests atomic.Int32
			server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if requests.Add(1) == 1 {
					wait := awaitRival(r.Context(), memory.usual)
					_, _ = io.WriteString(w, strings.Repeat("x", 30_000))
					_ = http.NewResponseController(w).Flush()
					wait()
					awaitRival(r.Context(), memory.usual)
				}
				if r.URL.Path == "/breaks" {
					panic(http.ErrAbortHandler)
				}
				_, _ = io.WriteString(w, "END")
			}))
			server.EnableHTTP2 = http2
			server.StartTLS()
			args := append(strings.Fields(line), "-t", "60")
			for i := range args {
				args[i] = strings.NewReplacer("_", " ", "HOST", server.Listener.Addr().String()).Replace(args[i])
			}
			o := memory.run(t.Context(), args[0], args[1:], func(string) string { return "" }, addressBook{})
			if o.exit != want.exit || requests.Load() != want.requests {
				t.Errorf("%s, HTTP/2 %v: after %d requests: %s", line, http2, requests.Load(), o)
			}
			server.Close()
		}
	}
}

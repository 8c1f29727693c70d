package dashboard

import (
	"flag"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/shape"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

var update = flag.Bool("update", false, "add new routes and fields to testdata/shapes")

// The answers below /api have exactly the fields that are recorded in testdata/shapes, and every route there has a record.
func TestJSONShapes(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{Public: []string{"shop.*"}})
		s.configure(shop)
		outage := s.open(shop, "FAIL").Outage
		examples := strings.NewReplacer("{host}", shop.Host, "{test}", shop.Test, "{outage}", outage)

		ask := func(method, path string, code int) (w *httptest.ResponseRecorder) {
			testkit.Eventually(t, method+" "+path+" answers with "+http.StatusText(code), func() bool { // The board may not be complete yet.
				w = httptest.NewRecorder()
				r := httptest.NewRequestWithContext(t.Context(), method, s.srv.URL+path, nil)
				r.RemoteAddr = "127.0.0.1:1"
				s.d.ServeHTTP(w, r)
				return w.Code == code
			})
			return w
		}
		refused, err := shape.OfJSON(ask(http.MethodGet, "/api/host/nowhere.example.com", http.StatusNotFound).Body.Bytes())
		must(t, err)
		today := map[string]shape.Shape{"an error": refused}
		for _, rt := range s.d.routes {
			if !strings.HasPrefix(rt.pattern, "/api/") || rt.pattern == "/api/" {
				continue
			}
			path, handler := examples.Replace(rt.pattern), reflect.TypeOf(rt.handler)
			if strings.Contains(path, "{") {
				t.Fatalf("%s: this test needs an example for each wildcard", rt.pattern)
			}
			if handler.NumOut() == 0 || !strings.HasPrefix(handler.Out(0).Name(), "api") {
				t.Fatalf("%s: its answer needs a type of its own in api.go", rt.pattern)
			}
			ask(rt.method, path, http.StatusOK)
			today[rt.method+" "+rt.pattern], err = shape.Of(reflect.Zero(handler.Out(0)).Interface())
			must(t, err)
		}
		shape.CheckAll(t, today, *update)
	})
}

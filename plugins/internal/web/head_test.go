package web

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
)

// Any response can be read within the limits.
func FuzzHTTPAnswer(f *testing.F) {
	f.Add([]byte("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n"))
	f.Add([]byte("HTTP/1.0 302 Found\nLocation: %zz\nSet-Cookie: a={\"b\":1}; Domain=.x.test; Max-Age=5\nContent-Length: 3, 4\n\nabc"))
	f.Add([]byte("\r\nICY 200\r\n folded\r\n\r\n"))
	f.Add([]byte("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 204 No\r\n\r\n"))
	f.Fuzz(func(t *testing.T, said []byte) {
		r := bufio.NewReader(bytes.NewReader(said))
		resp, err := ReadHead(r) //nolint:bodyclose // It has no body yet.
		if (resp == nil) != (err != nil && !errors.Is(err, ErrCutHead)) {
			t.Errorf("%v, %v", resp, err)
		}
		if resp == nil {
			return
		}
		if resp.StatusCode < 100 || resp.StatusCode > 999 || strings.ContainsAny(resp.Status, "\n\x00") {
			t.Errorf("status %d %q", resp.StatusCode, resp.Status)
		}
		for name, values := range resp.Header {
			if name == "" || len(values) == 0 || strings.ContainsAny(name+strings.Join(values, ""), "\n\x00") {
				t.Errorf("header %q: %q", name, values)
			}
		}
		reader, _ := BodyOf(r, resp, http.MethodGet)
		body, err := io.ReadAll(reader)
		if len(body) > len(said) || errors.Is(err, errLongHeader) {
			t.Errorf("%d bytes of a page, from %d: %v", len(body), len(said), err)
		}
		_ = TidyURL(resp.Header.Get("Location"))
	})
}

package plugins

import (
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/plugins/frames"
	"github.com/dmonitor/dmonitor/plugins/internal/web"
	"github.com/dmonitor/dmonitor/plugins/webcheck"
)

const (
	okHead      = "HTTP/1.1 200 OK\r\n"
	chunkedHead = okHead + "Transfer-Encoding: chunked\r\n\r\n"
	htmlType    = "Content-Type: Text/HTML; charset=utf-8\r\n"
	sixOf6000   = "Content-Length: 6000\r\n\r\n<html>"
)

// expectBoth runs check_http and a web check for a URL on 127.0.0.1 without a path.
func expectBoth(t *testing.T, address string, exit int, want string, more ...string) {
	t.Helper()
	ssl := "--ssl=" + strconv.FormatBool(strings.HasPrefix(address, "https"))
	expectRun(t, nil, "http", append([]string{"127.0.0.1", "-p", portOfURL(t, address), ssl, "-f"}, more...), exit, want)
	expectWeb(t, address, "", exit, want, more...)
}

func TestPageMustArrive(t *testing.T) {
	t.Parallel()
	download := okHead + "Content-Length: 9000000\r\n\r\n" + strings.Repeat("x", web.FirstPart-1)
	for _, c := range []struct {
		rule string
		talk func(net.Conn)
		exit int
		want string
	}{
		{"it hangs short of its length", says(okHead + sixOf6000), exitFail, "stopped before its end, after 6 of 6000 bytes"},
		{"it ends short of its length", readSays(okHead + sixOf6000), exitFail, "broke off before its end, after 6 of 6000 bytes"},
		{"also if it is compressed", readSays(okHead + "Content-Encoding: gzip\r\n" + sixOf6000), exitFail, "broke off"},
		{"the last chunk is missing", readSays(chunkedHead + "2\r\nok\r\n"), exitFail, "broke off before its end: "},
		{"a download hangs in its first part", says(download), exitFail, "after 65535 of"},
		{"the status stays the reason", says("HTTP/1.1 503 No\r\n" + sixOf6000), exitFail, " | time="},
		{"the rest of a download doesn't matter", says(download + "x"), exitOK, "200 OK"},
		{"a whole page on an open connection", says(okHead + "Content-Length: 2\r\n\r\nok"), exitOK, "200 OK"},
		{"all chunks", says(chunkedHead + "2\r\nok\r\n0\r\n\r\n"), exitOK, "200 OK"},
		{"it ends with the connection", readSays(okHead + "\r\nok"), exitOK, "200 OK"},
		{"nothing is unpacked", readSays(okHead + "Content-Encoding: br\r\n\r\nok"), exitOK, "200 OK"},
		{"a stream of chunks", says(chunkedHead + "9\r\ndata:"), exitOK, "200 OK"},
		{"HTML is no stream", says(okHead + htmlType + "Transfer-Encoding: chunked\r\n\r\n6\r\n<html>\r\n"), exitFail, "stopped before its end"},
		{"HTML ends with the connection", readSays(okHead + htmlType + "\r\n<html>"), exitOK, "200 OK"},
		{"HTML fills the first part", says(okHead + htmlType + "\r\n" + strings.Repeat("x", web.FirstPart)), exitOK, "200 OK"},
		{"a silent stream", says(okHead + "\r\n"), exitOK, "200 OK"},
		{"contradictory lengths", says(okHead + "Content-Length: 7\r\n" + sixOf6000), exitOK, "200 OK"},
		{"204 has no page", says("HTTP/1.1 204 None\r\n" + sixOf6000), exitOK, "204 None"},
	} {
		t.Run(c.rule, func(t *testing.T) {
			t.Parallel()
			expectBoth(t, "http://127.0.0.1:"+serve(t, c.talk), c.exit, c.want, "-t", "400ms")
		})
	}
}

func TestPageMustArriveOptions(t *testing.T) {
	t.Parallel()
	host := "127.0.0.1:" + serve(t, readSays(okHead+sixOf6000))
	for option, exit := range map[string]int{"-N": exitOK, "-jHEAD": exitOK, "-Nshtml": exitOK, "-shtml": exitFail, "-rhtml": exitFail} {
		expectRun(t, nil, "http", []string{host, option}, exit, "200 OK")
	}
	expectWeb(t, "http://"+host, "method=HEAD", exitOK, "200 OK")
	expectRun(t, nil, "http", []string{"127.0.0.1:" + serve(t, readSays("HTTP/1.1 304 Same\r\n"+sixOf6000)), "-e", "304"}, exitOK, "304")
}

// unfinishedPage sends the beginning of a page, and then hangs or aborts.
func unfinishedPage(length []string, aborts bool) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header()["Content-Length"] = length
		_, _ = io.WriteString(w, "<html>")
		_ = http.NewResponseController(w).Flush()
		if aborts {
			panic(http.ErrAbortHandler)
		}
		<-r.Context().Done()
	}
}

// serveHTTP2 starts a server with TLS, and returns its URL.
func serveHTTP2(t *testing.T, page http.HandlerFunc) string {
	t.Helper()
	s := httptest.NewUnstartedServer(page)
	s.EnableHTTP2 = true
	s.Config.ErrorLog = quiet
	s.StartTLS()
	t.Cleanup(s.Close)
	return s.URL
}

func TestPageMustArriveOverTLS(t *testing.T) {
	t.Parallel()
	const insecure = "--insecure=true"
	hangs := serveHTTP2(t, unfinishedPage([]string{"6000"}, false))
	expectBoth(t, hangs, exitFail, "stopped before its end, after 6 of 6000 bytes", insecure, "-t", "400ms")
	expectBoth(t, hangs, exitOK, "200 OK", insecure, "--method=HEAD")
	expectBoth(t, serveHTTP2(t, unfinishedPage(nil, true)), exitFail, "INTERNAL_ERROR", insecure)

	leaf := issue(t, issued{}, "127.0.0.1", false, day, day)
	withoutCloseNotify := serve(t, func(c net.Conn) { readSays(okHead + "\r\nok")(tls.Server(c, withChain(leaf))) })
	expectBoth(t, "https://127.0.0.1:"+withoutCloseNotify, exitOK, "200 OK", insecure)
}

// A run gives up on a stream long before its timeout, and neither of its response times has that wait.
func TestStreamIsNoSlowAnswer(t *testing.T) {
	t.Parallel()
	env := map[string]string{frames.EvidenceVariable: "1", "DMONITOR_TIMEOUT": "10m"}
	// The servers take their time. An answer that is there before the run waits for it would have no answer_ms.
	const thinks = 100 * time.Millisecond
	http1 := serve(t, func(c net.Conn) {
		readOnce(c)
		<-time.After(thinks)
		says(chunkedHead)(c)
	})
	http2 := serveHTTP2(t, func(w http.ResponseWriter, r *http.Request) {
		<-time.After(thinks)
		w.Header().Set("Content-Type", "text/event-stream")
		unfinishedPage(nil, false)(w, r)
	})
	for name, args := range map[string][]string{"http": {"127.0.0.1:" + http1}, webcheck.Plugin: webArgs(http2, "insecure=true")} {
		began := time.Now()
		exit, out := runHere(t, env, name, args)
		rest := time.Since(began) - streamWait
		expect(t, exit, out, exitOK, "200 OK")
		found := regexp.MustCompile(`(?s)"answer_ms":([\d.]+).* time=([\d.]+s)`).FindStringSubmatch(out)
		if found == nil || rest > time.Minute {
			t.Fatalf("after %v: %s", rest, out)
		}
		for _, text := range []string{found[1] + "ms", found[2]} {
			if took, err := time.ParseDuration(text); err != nil || took > rest+streamWait/2 {
				t.Errorf("%s reports %s, but took %v without the wait", name, text, rest)
			}
		}
	}
}

package plugins

import (
	"compress/gzip"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"github.com/dmonitor/dmonitor/plugins/frames"
)

var excerpts = []struct{ rule, contentType, page, want string }{
	{"JSON becomes one line", "application/json", "{\n  \"db\": \"a|b\"\n}\n", `{ "db": "a|b" }`},
	{"a text needs no type", "", "no database", "no database"},
	{"a page has its title", "text/html", "<html><TITLE id=t>\n Shop &amp; more </Title><p>trace</p>", "Shop & more"},
	{"a page needs no type", "", "\ufeff<!doctype html><title>Down</title>", "Down"},
	{"a page may begin with a warning", "text/html", "Warning: x<br><title>Down</title>", "Down"},
	{"a page without a title has nothing", "text/html", "<h1>trace</h1>", ""},
	{"a text may be declared as HTML", "text/html", "free < 1 GB", "free < 1 GB"},
	{"JSON may be declared as HTML", "text/html", `{"got":"<b>x</b>"}`, `{"got":"<b>x</b>"}`},
	{"control characters go", "text/plain", "a\x1b[2J\a\u202eb\x1e", "a [2J b"},
	{"also those from entities", "text/html", "<title>a&#27;b</title>", "a b"},
	{"the character set counts", "text/plain; charset=iso-8859-1", "St\xf6rung", "Störung"},
	{"a picture has nothing", "image/png", "\x89PNG\r\n", ""},
	{"binary data may be declared as text", "text/plain", "a\x00b", ""},
	{"300 characters fit", "", strings.Repeat("ä", 300), strings.Repeat("ä", 300)},
	{"a long text may be cut in a character", "", strings.Repeat("€", maxRecorded)[:maxRecorded], strings.Repeat("€", 299) + "…"},
}

func TestExcerpts(t *testing.T) {
	t.Parallel()
	for _, c := range excerpts {
		if got := excerptOf([]byte(c.page), c.contentType); got != c.want {
			t.Errorf("%s: got %q, want %q", c.rule, got, c.want)
		}
	}
}

func FuzzExcerpt(f *testing.F) {
	for _, c := range excerpts {
		f.Add([]byte(c.page[:min(len(c.page), 1000)]), c.contentType)
	}
	f.Fuzz(func(t *testing.T, page []byte, contentType string) {
		got := excerptOf(page, contentType)
		if utf8.RuneCountInString(got) > maxExcerpt || strings.ContainsFunc(got, unicode.IsControl) {
			t.Errorf("%q is no short line", got)
		}
		if read := frames.ReadExplanation(frames.AddExplanation([]byte(`{"port":80}`), got)); read != got {
			t.Errorf("the prober reads %q, want %q", read, got)
		}
	})
}

const excuse = "no connection to db1"

func excuses(w http.ResponseWriter, r *http.Request) {
	switch r.URL.Path {
	case "/fine":
		_, _ = io.WriteString(w, `{"id":"abcdef"}`)
	case "/missing":
		http.Error(w, "no such shelf", http.StatusNotFound)
	case "/moved":
		http.Redirect(w, r, "/", http.StatusFound)
	case "/session":
		w.Header().Set("Set-Cookie", "session=abcdef")
		http.Redirect(w, r, "/", http.StatusFound)
	case "/cut":
		w.Header().Set("Content-Length", "1000")
		w.WriteHeader(http.StatusServiceUnavailable)
		_, _ = io.WriteString(w, excuse)
	case "/packed":
		w.Header().Set("Content-Encoding", "gzip")
		w.WriteHeader(http.StatusServiceUnavailable)
		packer := gzip.NewWriter(w)
		_, _ = io.WriteString(packer, excuse)
		_ = packer.Close()
	default:
		http.Error(w, excuse, http.StatusServiceUnavailable)
	}
}

func TestAFailedReplyExplainsItself(t *testing.T) {
	t.Parallel()
	plain := httptest.NewServer(http.HandlerFunc(excuses))
	defer plain.Close()
	secure := httptest.NewUnstartedServer(http.HandlerFunc(excuses))
	secure.EnableHTTP2 = true
	secure.StartTLS()
	defer secure.Close()
	byHTTP := func(args ...string) []string {
		return append([]string{"http", plain.Listener.Addr().String()}, args...)
	}
	byWeb := func(lines string) []string { return append([]string{"dmonitor-web"}, webArgs(plain.URL, lines)...) }
	env := map[string]string{frames.EvidenceVariable: "1", secretVariable("key"): "ann:abcdef"}
	for _, c := range []struct {
		rule string
		args []string
		exit int
		want string
	}{
		{"http", byHTTP(), exitFail, excuse},
		{"HTTP/2", []string{"https", secure.Listener.Addr().String(), "--insecure"}, exitFail, excuse},
		{"each address", byHTTP("--each-address"), exitFail, excuse},
		{"a missing text", byHTTP("-s", "fine"), exitFail, excuse},
		{"a missing header", byHTTP("-d", "fine"), exitFail, excuse},
		{"a missing page", byHTTP("-u", "/missing"), exitFail, "no such shelf"},
		{"compressed", byHTTP("-u", "/packed"), exitFail, excuse},
		{"cut off", byHTTP("-u", "/cut"), exitFail, excuse},
		{"a redirect", byHTTP("-u", "/moved", "-f", "follow"), exitFail, excuse},
		{"a web check", byWeb("header=Accept: text/plain"), exitFail, excuse},
		{"a web check that is cut off", byWeb("step=GET /cut"), exitFail, excuse},
		{"a condition on the status", byWeb("assert=status == 200"), exitFail, excuse},
		{"the first failure counts", byWeb("step=GET /\nstep=GET /missing\nalways=true"), exitFail, excuse},

		{"a wanted status", byHTTP("-e", "503"), exitOK, ""},
		{"a wanted status in a web check", byWeb("assert=status == 503"), exitOK, ""},
		{"a page that should be closed", byHTTP("-u", "/fine", "-e", "401"), exitFail, ""},
		{"a login", byHTTP("--login-secret", "key"), exitFail, ""},
		{"an unknown header", byHTTP("-k", "X-Shop: abcdef"), exitFail, ""},
		{"a cookie", byWeb("header=Cookie: a=b"), exitFail, ""},
		{"a cookie from a redirect", byHTTP("-u", "/session", "-f", "follow"), exitFail, ""},
		{"a login in an earlier request", byWeb("step=GET /fine\nheader=X-Shop: abcdef\nstep=GET /"), exitFail, ""},
		{"a login in a skipped request", byWeb("step=GET /\nstep=GET /fine\nheader=X-Shop: abcdef"), exitFail, ""},
		{"a secret in a skipped request", byWeb("cleartext=true\nstep=GET /\nstep=GET /{{secret.key}}"), exitFail, ""},
		{"a captured value", byWeb("step=GET /fine\ncapture=id from $.id\nstep=GET /{{id}}"), exitFail, ""},
	} {
		var out strings.Builder
		exit := run(withPatience(t), c.args[0], c.args[1:], func(name string) string { return env[name] }, net.DefaultResolver).print(&out)
		evidence, output := frames.CutEvidence([]byte(out.String()))
		if exit != c.exit || frames.ReadExplanation(evidence) != c.want || strings.Contains(string(output), excuse) {
			t.Errorf("%s: want exit code %d and the reply %q, got %d:\n%s", c.rule, c.exit, c.want, exit, out.String())
		}
	}
}

package plugins

import (
	"bufio"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/dmonitor/dmonitor/plugins/webcheck"
)

// webSecret has all that needs escaping, and is longer than what is shown of a value.
const webSecret = `Zq7 &"|/+?=ü` + "Xw9Kp2Lm5Nr8Tv1Yb4Cd6Fg3Hj0Xw9Kp2Lm5Nr8Tv1Yb4Cd6Fg3Hj0Xw9Kp2Lm5Nr8Tv1Yb4"

const webToken = "tOkEn-5f3a9c"

var webEnv = map[string]string{"DMONITOR_NODE": "tokyo", "DMONITOR_HOST": "a label", "DMONITOR_SECRET_SHOP_KEY": webSecret}

// webShop is a web server that records the requests it gets.
type webShop struct {
	*httptest.Server
	mu   sync.Mutex
	seen []string
}

func newShop(t *testing.T, secure bool) *webShop {
	t.Helper()
	s, mux := &webShop{}, http.NewServeMux()
	text := func(path, body string) {
		mux.HandleFunc(path, func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, body) })
	}
	text("/health", `{"checks":[{"status":"UP"},{"status":"UP"},{"status":"DOWN"}],"queue":12,"up":true}`)
	text("/logout", "bye")
	text("/long", strings.Repeat("x", webcheck.MaxBody+1))
	text("/deep", strings.Repeat("[", 100_000))
	text("/many", "["+strings.Repeat("0,", 20_000)+"0]")
	mux.HandleFunc("/latin", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/plain; charset=iso-8859-1")
		_, _ = io.WriteString(w, "gr\xfcn")
	})
	mux.HandleFunc("/bomb", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Encoding", "gzip")
		for z, err := gzip.NewWriter(w), error(nil); err == nil; {
			if _, err = z.Write(make([]byte, 1<<20)); err == nil {
				err = z.Flush()
			}
		}
	})
	mux.HandleFunc("/status/{code}", func(w http.ResponseWriter, r *http.Request) {
		var code int
		_, _ = fmt.Sscan(r.PathValue("code"), &code)
		if to := r.URL.Query().Get("to"); to != "" {
			w.Header().Set("Location", to)
		}
		w.WriteHeader(code)
	})
	mux.HandleFunc("/circle", func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, "/circle", http.StatusFound) })
	mux.HandleFunc("/hang", func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	mux.HandleFunc("POST /login", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Set-Cookie", "session=s3ss10n")
		_, _ = io.WriteString(w, `{"token":"`+webToken+`","id":9007199254740993}`)
	})
	mux.HandleFunc("/echo/", echoRequest)
	s.Server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		s.seen = append(s.seen, r.Method+" "+r.URL.Path)
		s.mu.Unlock()
		mux.ServeHTTP(w, r)
	}))
	s.Config.ErrorLog, s.EnableHTTP2 = quiet, secure
	if secure {
		s.StartTLS()
	} else {
		s.Start()
	}
	t.Cleanup(s.Close)
	return s
}

// echoRequest answers with the parts of the request, and says in which of them it found the secret.
func echoRequest(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	form, _ := url.ParseQuery(string(body))
	var object struct{ Key string }
	_ = json.Unmarshal(body, &object)
	_, password, _ := r.BasicAuth()
	found := []string{}
	for place, value := range map[string]string{
		"path": strings.TrimPrefix(r.URL.Path, "/echo/"), "query": r.URL.Query().Get("key"), "header": r.Header.Get("X-Key"),
		"form": form.Get("key"), "json": object.Key, "login": password,
	} {
		if value == webSecret {
			found = append(found, place)
		}
	}
	slices.Sort(found)
	_ = json.NewEncoder(w).Encode(map[string]any{
		"found": found, "method": r.Method, "host": r.Host, "uri": r.RequestURI, "body": string(body), "header": r.Header,
		"base64": base64.StdEncoding.EncodeToString([]byte(r.Header.Get("X-Key"))),
	})
}

func (s *webShop) requests() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.Join(s.seen, ", ")
}

// webArgs makes arguments of lines such as "assert=status == 200".
func webArgs(address, lines string) []string {
	args := []string{"--url=" + address}
	for line := range strings.Lines(lines) {
		args = append(args, "--"+strings.TrimSpace(line))
	}
	return args
}

// expectWeb runs a web check. No output may have a part of a secret or of a captured value.
func expectWeb(t *testing.T, address, lines string, exit int, want string, more ...string) string {
	t.Helper()
	out := expectRun(t, webEnv, webcheck.Plugin, append(webArgs(address, lines), more...), exit, want)
	for _, part := range []string{"Zq7", "Xw9K", "tOkE", "s3ss", "90071992", base64.StdEncoding.EncodeToString([]byte(webSecret[:6])), "YW5uOlpx"} {
		if strings.Contains(out, part) {
			t.Errorf("the output has %s:\n%s", part, out)
		}
	}
	return out
}

func TestWebRules(t *testing.T) {
	t.Parallel()
	s, other := newShop(t, false), newShop(t, false)
	const key = "cleartext=true\nheader=X-Key: {{secret.shop-key}}\n"
	for _, c := range []struct {
		rule, path, lines string
		exit              int
		want              string
	}{
		{"2xx is enough", "/health", "", exitOK, `/health answered "200 OK" in `},
		{"a failure names path, value and what was wanted", "/health", `assert=$.checks[*].status == "UP"`, exitFail, `FAIL $.checks[2].status is "DOWN", want "UP" |`},
		{"warn only warns", "/health", "warn=$.queue < 10", exitWarning, "WARNING $.queue is 12, want < 10 |"},
		{"a failure counts more than a warning", "/health", "warn=$.queue < 10\nassert=$.up == false", exitFail, "$.up is true, want false |"},
		{"numbers are performance data, once", "/health", "warn=$.queue < 20\nassert=$.queue < 30\nassert=count $.checks[*] == 3", exitOK, " '$.queue'=12 'count $.checks[*]'=3\n"},
		{"404 fails", "/status/404", "", exitFail, "FAIL status is 404, want 2xx"},
		{"unless a condition names it", "/status/404", "assert=status == 404", exitOK, "the condition holds"},
		{"the status explains the rest", "/status/500", "assert=$.up exists\nassert=status == 2xx", exitFail, "FAIL status is 500, want 2xx"},
		{"redirects are followed", "/status/302?to=/health", "assert=$.up == true", exitOK, "holds"},
		{"unless that is off", "/status/302?to=/health", "redirects=false", exitFail, `status is 302, want 2xx; it redirects to "/health"`},
		{"a wanted redirect that was followed is explained", "/status/301?to=/health", "assert=status == 301", exitFail, `status is 200, want 301; after a redirect to "/health"`},
		{"redirects end", "/circle", "redirects=3", exitFail, `more than 3 redirects, the last to "/circle"`},
		{"a redirect to no web page", "/status/302?to=ftp://x/", "", exitFail, `invalid URL, "ftp://x/"`},
		{"302 makes GET of POST", "/status/302?to=/echo/", "body=a=b\nassert=$.method == 'GET'\nassert=$.body == ''", exitOK, "2 conditions hold"},
		{"307 keeps the body", "/status/307?to=/echo/", "body=a=b\nassert=$.method == 'POST'\nassert=$.body == 'a=b'", exitOK, "2 conditions hold"},
		{"another host gets no login", "/status/302?to=" + other.URL + "/echo/", "header=Authorization: x\nassert=$.header.Authorization absent", exitOK, "holds"},
		{"headers replace and remove ours", "/echo/", "header=Host: shop\nheader=User-Agent: {{node}}\nheader=Content-Type: {{host}}\nassert=$.host == 'shop'\n" +
			"assert=$.header['User-Agent'] == [\"tokyo\"]", exitOK, "2 conditions hold"},
		{"a placeholder as text", "/echo/", "json=[\"{{!a}}\",\"{{!!b}}{{node}}\"]\nassert=$.body matches '^..[{][{]a}}...[{][{]!b}}tokyo'\n" +
			"assert=$.body contains '{{!a}}'", exitOK, "2 conditions hold"},
		{"also before the path of a step", "/echo/{{!a}}/", "step=GET /b\nassert=$.uri == '/echo/%7B%7Ba%7D%7D/b'", exitOK, "holds"},
		{"a page in Latin-1", "/latin", `assert=body == "grün"`, exitOK, "holds"},

		{"a long body is unknown", "/long", `assert=body contains "x"`, exitUnknown, "the body has more than 1024 KiB"},
		{"also an endless, compressed one", "/bomb", `assert=$.a exists`, exitUnknown, "the body has more than 1024 KiB"},
		{"but not if nothing needs it", "/long", "", exitOK, "200 OK"},
		{"nor if something else fails", "/long", "assert=body contains 'x'\nassert=header Etag exists", exitFail, "header Etag is missing, want it to exist"},
		{"deep JSON is unknown", "/deep", "assert=$.a absent", exitUnknown, "nested more than 64 deep"},
		{"many matches are unknown", "/many", "assert=$[*] == 0", exitUnknown, "$[*] has more than 10000 matches"},
		{"a long list can be counted", "/many", "assert=count $ == 20001", exitOK, "holds"},
		{"a mistake is unknown", "/health", "assert=nonsense", exitUnknown, `"nonsense" is no subject`},
		{"so is a key of a newer release", "/health", "future=1", exitUnknown, "unknown flag: --future"},

		{"a missing secret", "/health", "cleartext=true\nheader=X: {{secret.other}}", exitUnknown, "the secret other is missing"},
		{"a secret needs TLS", "/health", "header=X: {{secret.shop-key}}", exitUnknown, "a secret would be sent without TLS"},
		{"401 for a secret", "/status/401", key, exitUnknown, `answered "401 Unauthorized" to a request with a secret`},
		{"403 for a secret, whatever else is wanted", "/status/403", key + "assert=status == 200", exitUnknown, "to a request with a secret"},
		{"unless that is wanted", "/status/403", key + "assert=status == 403", exitOK, "holds"},
		{"401 without a secret fails", "/status/401", "", exitFail, "status is 401"},
		{"a secret follows a redirect on its host", "/status/302?to=/echo/", key + "assert=$.found == [\"header\"]", exitOK, "holds"},
		{"but none to another", "/status/302?to=" + other.URL + "/health", key, exitFail, "want 2xx; a secret follows no redirect to another host"},
		{"values are escaped for their place", "/echo/{{secret.shop-key}}?key={{secret.shop-key}}", key + "basic-auth=ann:{{secret.shop-key}}\njson={\"key\":\"{{secret.shop-key}}\"}\n" +
			`assert=$.found == ["header","json","login","path","query"]`, exitOK, "holds"},
		{"also in a form", "/echo/", "cleartext=true\nbody=key={{secret.shop-key}}\nassert=$.found contains 'form'", exitOK, "holds"},
		{"an echo is masked before it is shortened", "/echo/?key={{secret.shop-key}}", key + "basic-auth=ann:{{secret.shop-key}}\njson=[\"{{secret.shop-key}}\"]\n" +
			"assert=$.uri == ''\nassert=$.body == ''\nassert=$.base64 == ''\nassert=$.header['X-Key'] == ''\nassert=$.header.Authorization == ''", exitFail, `$.uri is "/echo/?key=***"`},
		{"also in a redirect", "/status/302?to=http://other.invalid/{{secret.shop-key}}", "cleartext=true", exitFail, "no redirect to another host"},
	} {
		t.Run(c.rule, func(t *testing.T) { expectWeb(t, s.URL+c.path, c.lines, c.exit, c.want) })
	}
	if got := other.requests(); got != "GET /echo/" {
		t.Errorf("the other host got %s; want only the request without a secret", got)
	}
}

// The details have the address, the times and every condition, also over TLS and HTTP/2.
func TestWebDetails(t *testing.T) {
	t.Parallel()
	s := newShop(t, true)
	out := expectWeb(t, s.URL+"/health", "insecure=true\nassert=$.checks[*].status == 'UP'\nassert=$.checks[0,1].status != 'DOWN'\nwarn=$.gone < 1\nwarn=certificate > 1d",
		exitFail, " cert_days=")
	want := `(?m) dns=\S+ connect=\S+ tls=\S+ first_byte=.*
address: 127.0.0.1
step 1: GET https://127.0.0.1:\d+/health: status 200; DNS \S+ m?s, connection \S+ m?s, TLS \S+ m?s, first byte \S+ m?s
  FAIL    \S+ == 'UP' \(\$.checks\[2\].status is "DOWN"\)
  ok      \S+ != 'DOWN' \(is "UP", "UP"\)
  WARNING \$.gone < 1 \(is missing\)
  ok      certificate > 1d \(expires in \S+d\)$`
	if !regexp.MustCompile(want).MatchString(out) {
		t.Errorf("got\n%s\nwant\n%s", out, want)
	}
	expectWeb(t, s.URL+"/echo/", "insecure=true\njson={\"a\":1}\nassert=$.body == '{\"a\":1}'", exitOK, "holds")
	expectWeb(t, s.URL, "", exitFail, "FAIL certificate of 127.0.0.1 is")
	expectWeb(t, "http://127.0.0.1:"+closedPort(t), "", exitFail, "\naddress: 127.0.0.1\nstep 1: GET http://127.0.0.1:")
}

func TestWebSteps(t *testing.T) {
	t.Parallel()
	const login = "step=POST /login\nassert=$.token exists\nassert=$.id > 0\nassert=header Set-Cookie exists\ncapture=token from $.token\ncapture=id from $.id\n"
	const logout = "step=POST /logout\nalways=true\nheader=Authorization: {{token}}\n"
	for _, c := range []struct {
		rule, lines    string
		exit           int
		want, requests string
		more           []string
	}{
		{
			"values and cookies pass from step to step", login + "step=GET /echo/{{id}}\nheader=X-Token: {{token}}\nassert=$.header['X-Token'][0] == {{token}}\n" +
				"assert=$.uri == '/echo/{{id}}'\nassert=count $.header.Cookie == 1\n" + logout,
			exitOK, "3 steps on http://127.0.0.1", "POST /login, GET /echo/9007199254740993, POST /logout", nil,
		},
		{
			"after a failure only always runs", login + "step=GET /status/500\nstep=GET /health\n" + logout,
			exitFail, "FAIL step 2: status is 500", "POST /login, GET /status/500, POST /logout", nil,
		},
		{
			"a warning stops nothing", "step=GET /health\nwarn=$.up == false\nstep=GET /logout",
			exitWarning, "WARNING step 1: $.up", "GET /health, GET /logout", nil,
		},
		{
			"a step that hangs leaves time for always", login + "step=GET /hang\n" + logout,
			exitFail, "/logout: status 200", "GET /hang, POST /logout",
			[]string{"-t", "4s"},
		},
		{
			"always can't run without its value", "step=GET /health\ncapture=token from $.token\n" + logout,
			exitFail, "step 1: $.token is missing, want one value to capture as token", "GET /health", nil,
		},
		{
			"a value that a capture has missed isn't shown", "step=POST /login\nassert=body contains 'id'\nassert=$.token exists\ncapture=token from $.typo",
			exitFail, "$.token exists (is ***)", "POST /login", nil,
		},
		{
			"the details say why always failed", "step=GET /status/500\nstep=GET /circle\nalways=true\nredirects=1",
			exitFail, "more than 1 redirects", "GET /circle", nil,
		},
		{
			"a refused secret stays unknown if always fails", "cleartext=true\nstep=POST /status/401\nbody={{secret.shop-key}}\nstep=GET /status/500\nalways=true",
			exitUnknown, "UNKNOWN step 1: ", "POST /status/401, GET /status/500", nil,
		},
		{
			"a refused token is the host's fault", login + "step=GET /status/401\nheader=Authorization: {{token}}",
			exitFail, "step 2: status is 401", "POST /login, GET /status/401", nil,
		},
	} {
		t.Run(c.rule, func(t *testing.T) {
			t.Parallel()
			s := newShop(t, false)
			expectWeb(t, s.URL, c.lines, c.exit, c.want, c.more...)
			if got := s.requests(); !strings.HasSuffix(got, c.requests) {
				t.Errorf("requests: %s, want %s", got, c.requests)
			}
		})
	}
}

// A secret goes only where the file sends it.
func TestWebSecretStays(t *testing.T) {
	t.Parallel()
	s, other := newShop(t, true), newShop(t, false)
	expectWeb(t, s.URL, "insecure=true\nheader=X-Key: {{secret.shop-key}}\nstep=GET /echo/\nassert=$.found == [\"header\"]\nstep=GET "+other.URL+"/echo/\nassert=$.found == []",
		exitOK, "2 conditions hold")
	expectWeb(t, s.URL+"/status/302?to="+strings.Replace(s.URL, "https", "http", 1), "insecure=true\nheader=X-Key: {{secret.shop-key}}",
		exitFail, "no redirect away from TLS")
	// The client shortens what it doesn't understand, before the web check sees it.
	echo := serve(t, func(c net.Conn) { readOnce(c); says("no: " + webSecret + "\r\n")(c) })
	expectWeb(t, "http://127.0.0.1:"+echo, "cleartext=true\nheader=X-Key: {{secret.shop-key}}", exitFail, `"no: ***…"`)
}

// A secret follows a redirect that only adds or removes "www.", as the login of check_http does.
func TestWebSecretFollowsToWWW(t *testing.T) {
	t.Parallel()
	_, port, _ := net.SplitHostPort(newShop(t, false).Listener.Addr().String())
	names := addressBook{"shop.test": "127.0.0.1", "www.shop.test": "127.0.0.1", "login.shop.test": "127.0.0.1"}
	for _, c := range []struct{ from, to, option, want string }{
		{"shop.test", "www.shop.test:" + port, "", "holds"},
		{"shop.test", "www.shop.test:" + port, "address=127.0.0.1\n", "no redirect to another host"},
		{"www.shop.test", "shop.test:" + port, "", "holds"},
		{"shop.test", "login.shop.test:" + port, "", "no redirect to another host"},
		{"shop.test", "www.shop.test:1", "", "no redirect to another host"},
	} {
		args := webArgs("http://"+c.from+":"+port+"/status/302?to=http://"+c.to+"/echo/",
			c.option+"cleartext=true\nheader=X-Key: {{secret.shop-key}}\nassert=$.found == [\"header\"]")
		o := run(withPatience(t), webcheck.Plugin, args, func(name string) string { return webEnv[name] }, names)
		if !strings.Contains(o.String(), c.want) {
			t.Errorf("from %s to %s: %s", c.from, c.to, o)
		}
	}
}

// A URL without a host is on the folder's host, with its port. An IP address from _host is where to connect.
func TestWebOnHost(t *testing.T) {
	t.Parallel()
	s := newShop(t, true)
	at := s.Listener.Addr().String()
	_, port, _ := net.SplitHostPort(at)
	for _, c := range []struct{ folder, url, option, want string }{
		{at, "/echo/", "host=" + at, at},
		{"shop.invalid", "https://{{host}}:" + port + "/echo/", "host=127.0.0.1", "shop.invalid:" + port},
		{"shop", "https://{{host}}:" + port + "/echo/", "host=127.0.0.1", at},
		{"shop", "https://shop.invalid:" + port + "/echo/", "address=127.0.0.1\neach-address", "shop.invalid:" + port},
	} {
		args := webArgs(c.url, c.option+"\ninsecure=true\nassert=$.host == '"+c.want+"'")
		expectRun(t, map[string]string{"DMONITOR_HOST": c.folder}, webcheck.Plugin, args, exitOK, "\naddress: 127.0.0.1\n")
	}
}

// A proxy that doesn't work is this node's fault; a host that the proxy can't reach is down.
func TestWebProxy(t *testing.T) {
	t.Parallel()
	answers := func(replies ...string) string {
		return "127.0.0.1:" + serve(t, func(c net.Conn) {
			for _, reply := range replies {
				readOnce(c)
				_, _ = io.WriteString(c, reply)
			}
			silent(c)
		})
	}
	const accepted, ok = "\x05\x00", "HTTP/1.1 200 OK\r\n\r\n"
	socksReply := func(code string) string { return "\x05" + code + "\x00\x01\x00\x00\x00\x00\x00\x00" }
	for _, c := range []struct {
		scheme, proxy string
		exit          int
		want          string
	}{
		{"http", "http://" + answers(ok), exitOK, "200 OK"},
		{"http", "http://127.0.0.1:" + closedPort(t), exitUnknown, "the proxy can't be reached"},
		{"http", "http://" + answers("HTTP/1.1 407 Who\r\n\r\n"), exitUnknown, `refuses the request: "407 Who"`},
		{"https", "http://" + answers("HTTP/1.1 403 No\r\n\r\n"), exitUnknown, `refuses the request: "403 No"`},
		{"https", "http://" + answers("SSH-2.0\r\n"), exitUnknown, "gave no valid answer"},
		{"https", "http://" + answers("HTTP/1.1 503 Gone\r\n\r\n"), exitFail, `can't reach shop.invalid:443: "503 Gone"`},
		{"https", "https://" + answers(ok), exitUnknown, "no TLS with the proxy"},
		{"http", "socks5://" + answers(accepted, socksReply("\x00"), ok), exitOK, "200 OK"},
		{"http", "socks5://" + answers(accepted, socksReply("\x05")), exitFail, "can't reach shop.invalid:80: connection refused"},
		{"http", "socks5://" + answers(accepted, socksReply("\x02")), exitUnknown, "not allowed"},
	} {
		expectWeb(t, c.scheme+"://shop.invalid/", "proxy="+c.proxy, c.exit, c.want)
	}
	echo := serve(t, func(c net.Conn) {
		line, _ := bufio.NewReader(c).ReadString('\n')
		_, _ = io.WriteString(c, ok+line)
	})
	expectWeb(t, "http://shop.invalid?a=b", "proxy=http://127.0.0.1:"+echo+"\nheader=Host: other\nassert=body == 'GET http://shop.invalid/?a=b HTTP/1.1'", exitOK, "holds")
	expectWeb(t, "https://shop.invalid/", "proxy=http://"+answers(), exitFail, "got no connection to shop.invalid:443", "-t", "200ms")
}

package plugins

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/plugins/internal/web"
	"github.com/dmonitor/dmonitor/plugins/webcheck"
)

// Limits of what is read from a web server.
const (
	maxBody          = web.MaxPage // bytes of the page that are searched
	defaultRedirects = 10
)

// The stages of a request. An error in the first one already says where and why.
const (
	connection = "a connection"
	anAnswer   = "an answer to the request"
)

// web has the options of check_http and check_https. Their letters mean the same as in Nagios' check_http, so that command
// lines can be reused. An option that would put a password into the arguments is refused.
type httpCheck struct {
	call *call
	slow *slow
	tls  tlsUse
	port uint16
	addr string // connect here instead of to the host

	path        string
	method      string
	post        string
	contentType string
	agent       string
	headers     texts
	auth        login
	bareAuth    string

	statuses  statusList
	redirects redirectPolicy
	max       uint16 // redirects
	inHeader  string
	page      pageRule

	trust    trust
	ownCert  clientCert
	certDays dayBounds

	first      *http.Request          // without the login
	redirected bool                   // a redirect was followed
	asked      *url.URL               // of the latest request
	stage      atomic.Pointer[string] // what is being waited for, in words
}

func plainHTTP(c *call) func(context.Context) outcome { return newWeb(c, false).run }
func overTLS(c *call) func(context.Context) outcome   { return newWeb(c, true).run }

// httpAliases are other names of options. All runs share the map, so none may change it.
var httpAliases = map[string]string{
	"IP-address": "address", "ip": "address", "expect": "status", "follow": "onredirect",
	"ereg": "regex", "eregi": "regexi", "authorization": "auth",
	"login-file": "auth-file", // as the other plugins have it
}

func newWeb(c *call, overTLS bool) *httpCheck {
	w := &httpCheck{call: c, tls: tlsUse{on: overTLS}, slow: slowness(c)}
	c.rewrite = rewriteHTTP
	c.target = func() string { return w.addr }
	c.needsCleartext = w.needsCleartext
	c.aliases = httpAliases
	f := c.flags
	f.Uint16VarP(&w.port, "port", "p", 0, "TCP port (80, or 443 with TLS)")
	f.StringVarP(&w.addr, "address", "I", "", "connect to this name or address, but request the page of HOST")
	f.StringVarP(&w.path, "url", "u", "/", "path to request")
	f.StringVarP(&w.method, "method", "j", "", "HTTP method (GET, or POST with --post)")
	f.StringVarP(&w.post, "post", "P", "", "send this body")
	f.StringVarP(&w.contentType, "content-type", "T", "application/x-www-form-urlencoded", "type of that body")
	f.VarP(&w.headers, "header", "k", `header to send, such as "Accept: text/plain"; may be repeated`)
	f.StringVarP(&w.agent, "useragent", "A", "dmonitor "+c.plugin.name, "name of the client")
	f.StringVar(&w.auth.file, "auth-file", "", `file with the login, in one line: user:password or "Bearer TOKEN"; other users must not be able to read it`)
	w.auth.asksSecret(c)
	w.auth.asksCleartext(c)
	f.StringVarP(&w.bareAuth, "auth", "a", "", "")
	_ = f.MarkHidden("auth") // it is there
	f.VarP(&w.statuses, "status", "e", "status codes that are ok, such as 200,401 or 2xx,300-308; all others fail (default: 2xx, and 401 without a login)")
	f.StringVarP(&w.inHeader, "header-string", "d", "", "the headers of the response must contain this")
	w.page.flags(f)
	f.VarP(&w.redirects, "onredirect", "f", "result of a redirect: ok, warning, critical, follow, host, sticky or stickyport (default: follow, unless --status accepts it)")
	f.Lookup("onredirect").NoOptDefVal = "follow"
	f.Uint16Var(&w.max, "max-redirs", defaultRedirects, "maximum number of redirects to follow")
	f.VarP(&w.tls, "ssl", "S", "use TLS; 1.3+ is that version or a newer one, 1.2 that version only")
	f.Lookup("ssl").NoOptDefVal = "true"
	w.trust.flags(f)
	w.ownCert.flags(f)
	f.VarP(&w.certDays, "certificate", "C", "warning if the certificate expires within this many days (default: as check_cert; 0: never); 14,7 also fails within 7")
	for _, name := range []string{"sni", "continue-after-certificate"} {
		f.Bool(name, false, "")
		_ = f.MarkHidden(name) // what they ask for is always done
	}
	c.require(w.page.prepare)
	c.require(w.checkRequest)
	return w
}

// checkRequest builds the first request. It returns an error if the options make no valid one.
func (w *httpCheck) checkRequest() error {
	if w.bareAuth != "" {
		return fmt.Errorf("-a: %w with --auth-file, or use --login-secret", errBareSecret)
	}
	first, err := w.request(context.Background())
	if err != nil {
		return err
	}
	w.first = first
	w.call.writes = methodWrites(first.Method)
	return nil
}

// rewriteHTTP converts -f follow and -S1.2, the forms of getopt, to -f=follow and -S=1.2.
func rewriteHTTP(args []string) []string {
	var ours []string
	for i := 0; i < len(args); i++ {
		arg := args[i]
		switch {
		case (arg == "-f" || arg == "--onredirect") && i+1 < len(args) && new(redirectPolicy).Set(args[i+1]) == nil:
			i++
			arg += "=" + args[i]
		case len(arg) > 2 && strings.HasPrefix(arg, "-S") && arg[2] >= '0' && arg[2] <= '9':
			arg = "-S=" + arg[2:]
		}
		ours = append(ours, arg)
	}
	return ours
}

// run requests the page and judges the response.
func (w *httpCheck) run(ctx context.Context) outcome {
	x, err := w.exchange()
	if err != nil {
		return broken(err)
	}
	req := w.first
	if err := w.auth.authorize(req); err != nil {
		return broken(err)
	}
	x.retries429 = w.judgeStatus(http.StatusTooManyRequests) != exitOK
	resp, err := w.follow(ctx, x, &webcheck.Request{Method: req.Method, URL: req.URL, Header: req.Header, Body: w.post})
	if err != nil {
		return w.withRemedy(w.ownCert.judge(&w.call.course, w.noAnswer(ctx, err)), 0)
	}
	defer resp.Body.Close()
	if vendor := web.Challenger(resp.Header); vendor != "" {
		return w.withRemedy(challenged(w.asked, resp.Status, vendor), 0)
	}
	o := w.judge(ctx, x, resp, route{req.URL, w.asked})
	if hasOwnRule := w.certDays.text != ""; !hasOwnRule {
		o = x.due.warn(o, time.Now())
	}
	o = w.withRemedy(o, resp.StatusCode)
	if isClientError := resp.StatusCode/100 == 4; isClientError && !w.statuses.accepts(resp.StatusCode) {
		return w.ownCert.warn(w.turnedAway(resp, o))
	}
	return w.ownCert.judge(&w.call.course, o)
}

// turnedAway returns the outcome for a status from 400 to 499 that the options don't accept. It is unknown if the reason lies with this
// node. Without a login, a 403 doesn't show that: servers also send it for a site whose files are gone. Nor does a 429, which some platforms
// send to everybody when they are full.
func (w *httpCheck) turnedAway(resp *http.Response, o outcome) outcome {
	if blame, blamed := w.ownCert.blame(&w.call.course, o); blamed {
		return blame
	}
	failsByAnswer := o.exit == exitFail && !o.overLimit
	switch sentLogin := resp.Request.Header.Get("Authorization") != ""; {
	case !failsByAnswer:
	case sentLogin && refusesLogin(resp.StatusCode):
		return unknown("%s answers, but refuses the login of this node: %s", where(resp.Request.URL), quote(resp.Status))
	case w.hasLogin() && resp.StatusCode == http.StatusUnauthorized:
		return unknown("a redirect leads to %s, which wants a login, and gets none; check that address instead", where(resp.Request.URL))
	}
	return o
}

// judge returns the outcome of a response: first its status, then its headers and the page.
func (w *httpCheck) judge(ctx context.Context, x *exchange, resp *http.Response, way route) outcome {
	o := outcome{exit: w.judgeStatus(resp.StatusCode), text: w.whoAnswered(way) + " answered " + quote(resp.Status)}
	if to := resp.Header.Get("Location"); to != "" && resp.StatusCode/100 == 3 {
		o.text += " to " + shownLocation(to)
	}
	if o.exit != exitOK { // An error page also explains why a text is missing. A run that doesn't fail reports no status.
		x.noteBadStatus(resp)
	}
	if w.inHeader != "" {
		if !headerHas(resp.Header, w.inHeader) {
			o.exit, o.text = exitFail, o.text+", but "+quote(w.inHeader)+" is not in its headers"
			_ = w.awaitPage(ctx, x, resp, o) // The page may explain the failure.
			return o
		}
		o.text += " with " + quote(w.inHeader) + " in its headers"
	}
	if w.page.wanted() {
		page := w.searchPage(ctx, x, resp)
		if page.outcome.exit == exitFail && page.err != nil {
			return w.cutOff(ctx, o.text, page)
		}
		o.text += page.outcome.text
		if o.exit != exitFail { // What has certainly failed counts more than what is unknown.
			o.exit = max(o.exit, page.outcome.exit)
		}
		o.perf = append(o.perf, page.outcome.perf...)
	}
	if err := w.awaitPage(ctx, x, resp, o); err != nil {
		return w.cutOff(ctx, o.text, x.unfinished(err))
	}
	elapsed, perf := w.call.elapsed()
	o.text += " in " + fineSpan(elapsed)
	if len(x.odd) > 0 {
		o.exit = max(o.exit, exitWarning)
		o.text += ", but " + strings.Join(x.odd, "; ")
	}
	o.perf = append([]string{perf}, o.perf...)
	return w.slow.judge(elapsed, w.expiry(resp.TLS, o))
}

// searchPage reads the page, and applies the options for it.
func (w *httpCheck) searchPage(ctx context.Context, x *exchange, resp *http.Response) pageSeen {
	page := pageSeen{outcome: fail(""), missing: "its beginning"}
	err := x.readPage(ctx, resp, func(body io.Reader) error {
		page = w.page.run(body, resp.Header.Get("Content-Type"))
		return page.err
	})
	page.err = err
	return page
}

// whoAnswered names the server that has answered, and also the first one if that is another site.
func (w *httpCheck) whoAnswered(way route) string {
	if way.leavesSite() && !w.redirects.sticky() {
		return where(way.from) + way.detour()
	}
	return where(way.to)
}

// awaitPage is exchange.awaitPage, unless the options turn that off.
func (w *httpCheck) awaitPage(ctx context.Context, x *exchange, resp *http.Response, soFar outcome) error {
	if w.page.noBody {
		return nil
	}
	return x.awaitPage(ctx, resp, soFar.exit == exitFail)
}

// headerHas reports whether a header line, written "Name: value", contains the text.
func headerHas(h http.Header, text string) bool {
	// The library has changed the case of the names, so it can't count.
	wantName, wantValue, both := strings.Cut(text, ":")
	wantName = strings.ToLower(wantName)
	for name, values := range h {
		for _, v := range values {
			if lower := strings.ToLower(name); strings.Contains(name+": "+v, text) || !both && lower == wantName ||
				both && strings.HasSuffix(lower, wantName) && strings.HasPrefix(" "+v, wantValue) {
				return true
			}
		}
	}
	return false
}

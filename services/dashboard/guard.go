package dashboard

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk/editor"
	"github.com/dmonitor/dmonitor/internal/rules/sitelist"
)

// Limits on the work that strangers can cause at once. A page takes some milliseconds.
const (
	mostRequests = 32
	mostStreams  = 100
	mostBody     = 16 << 10 // bytes of a form
	mostQuery    = 1 << 10  // bytes of an address's query
	mostReturned = 8 << 10  // the same from an identity provider, whose codes can be long
)

// policy allows the browser to run and load only the page's own files. So a plugin's output couldn't run or load anything, even if it
// became markup.
const policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
	"form-action 'self'; frame-ancestors 'none'; base-uri 'none'"

// guard refuses requests that no reader's browser would send, and sets the security headers of each response.
func (d *Dashboard) guard(next http.Handler) http.Handler {
	own := d.ownForms(d.tokens(next))
	// Strangers have a limit of their own, so they can't lock out people who have logged in, or who answer a notification.
	inside, outside, answers := make(chan struct{}, mostRequests), make(chan struct{}, mostRequests), make(chan struct{}, mostRequests)
	signOns := make(chan struct{}, mostRequests) // A provider that hangs must not keep out people with a token.
	feeds := make(chan struct{}, mostRequests)   // Each asks the bus.
	limited := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !receiveBody(w, r) {
			return
		}
		busy := inside
		asked := path.Clean("/" + r.URL.Path)
		if slices.ContainsFunc(d.routes, func(rt route) bool { return rt.who == strangers && rt.pattern == asked }) {
			busy = outside
		} else if isAnswer(r) {
			busy = answers
		} else if asked == signOnPath {
			busy = signOns
		} else if isFeed(r) {
			busy = feeds
		}
		if asked != livePath { // streams have their own limit
			select {
			case busy <- struct{}{}:
				defer func() { <-busy }()
			default:
				w.Header().Set("Retry-After", "1")
				http.Error(w, "busy: too many ask at once", http.StatusServiceUnavailable)
				return
			}
		}
		own.ServeHTTP(w, r)
	})
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", policy)
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("X-Frame-Options", "DENY")
		h.Set("Referrer-Policy", "same-origin") // with "no-referrer", browsers wouldn't send us the origin of our own forms
		if access.IsSecure(r) {                 // over plain HTTP, browsers ignore it and log a warning
			h.Set("Cross-Origin-Opener-Policy", "same-origin")
		}
		h.Set("Cross-Origin-Resource-Policy", "same-origin")
		h.Set("Cache-Control", "no-store")
		if path.Clean("/"+r.URL.Path) == "/api/status" { // everybody may read it, so other sites may, too
			h.Set("Access-Control-Allow-Origin", "*")
			h.Set("Cross-Origin-Resource-Policy", "cross-origin")
		}
		if isAnswer(r) { // Its address is a secret. Web apps of notification services may send the answer, too.
			h.Set("Referrer-Policy", "no-referrer")
			h.Set("Access-Control-Allow-Origin", "*")
		}
		switch {
		case d.ring() == nil && r.TLS == nil && !d.knownAs(r.Host): // With a key, a site that points its own name here has no session.
			http.Error(w, "this page is not known by that name: ask for localhost, or set DMONITOR_HTTP_NAMES", http.StatusMisdirectedRequest)
		case len(r.URL.RawQuery) > mostReturned, len(r.URL.RawQuery) > mostQuery && r.URL.Path != signOnPath:
			http.Error(w, "that address is too long", http.StatusRequestURITooLong)
		case r.Method != http.MethodGet && r.Method != http.MethodHead && r.Method != http.MethodPost:
			h.Set("Allow", "GET, HEAD, POST")
			http.Error(w, "only GET and POST are answered", http.StatusMethodNotAllowed)
		default:
			limited.ServeHTTP(w, r)
		}
	})
}

// tokens refuses a request with a token that isn't valid, also where none is needed: a script must learn of that.
func (d *Dashboard) tokens(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if access.HasToken(r) {
			who, err := d.access.Bearer(r)
			if err != nil {
				writeJSON(w, access.Status(w.Header(), err), errorBody(err.Error()))
				return
			}
			who.Warn(w.Header())
		}
		next.ServeHTTP(w, r)
	})
}

// receiveBody reads a request's body into memory, or refuses the request and returns false. A request counts towards the limits only
// afterwards: waiting for a slow sender is no work.
func receiveBody(w http.ResponseWriter, r *http.Request) bool {
	most := int64(mostBody)
	if strings.HasPrefix(r.URL.Path+"/", editPath+"/") {
		most += 6*editor.MaxText + 3*sitelist.MaxBytes // A browser sends the end of a line as %0D%0A, and a slash as %2F.
	} else if path.Clean(r.URL.Path) == filePath {
		most += 6 * confdir.MaxFile
	} else if path.Clean(r.URL.Path) == changePath {
		most += 150 * editor.MaxChecks // a name and a revision for each
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, most))
	if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
		http.Error(w, "that form is too large", http.StatusRequestEntityTooLarge)
	} else if err != nil {
		http.Error(w, "only a part of the form has arrived: send it again", http.StatusBadRequest)
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	return err == nil
}

// ownForms refuses forms that were not sent from our own pages. It compares the page's origin, because browsers send no more than that
// over plain HTTP.
func (d *Dashboard) ownForms(next http.Handler) http.Handler {
	protection := http.NewCrossOriginProtection()
	for _, beginning := range []string{answerPath, remindPath, closePath} { // No cookie counts there: whoever knows the address may answer.
		protection.AddInsecureBypassPattern("POST " + beginning + "{token}")
	}
	protection.SetDenyHandler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if d.isFromPage(r) {
			next.ServeHTTP(w, r)
			return
		}
		d.fail(w, r, http.StatusForbidden, "This form was not sent from a page of this dmonitor, so nothing was done. If it was, the web server in "+
			"front hides its name or its port: let it hand on the whole Host header. In nginx, write: proxy_set_header Host $http_host;")
	}))
	return protection.Handler(next)
}

// isFromPage reports whether a form was sent from the configured address of the page. Then a web server in front may hide that name, as
// nginx does with nothing but proxy_pass.
func (d *Dashboard) isFromPage(r *http.Request) bool {
	page, err := url.Parse(d.configuredPage())
	return err == nil && page.Host != "" && strings.EqualFold(r.Header.Get("Origin"), page.Scheme+"://"+page.Host)
}

// knownAs reports whether a request's Host is one of our names.
func (d *Dashboard) knownAs(host string) bool {
	isAsked := func(name string) bool { return name != "" && plainHost(name) == plainHost(host) }
	page, err := url.Parse(d.configuredPage())
	return isDirect(host) || slices.ContainsFunc(d.names, isAsked) || err == nil && isAsked(page.Host)
}

// isDirect reports whether a request's Host is an address or localhost. Another site can point its own name to this address, and then send
// requests as if it were ours (DNS rebinding). Its name is none of those.
func isDirect(host string) bool {
	host = plainHost(host)
	_, err := netip.ParseAddr(host)
	return err == nil || host == "localhost" || strings.HasSuffix(host, ".localhost")
}

// plainHost returns a name or an address without its port, in lower case.
func plainHost(host string) string {
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	return strings.TrimSuffix(strings.ToLower(strings.Trim(host, "[]")), ".")
}

// detached returns a request's context without its end, for work that must be finished even if the reader goes away.
func detached(r *http.Request) context.Context { return context.WithoutCancel(r.Context()) }

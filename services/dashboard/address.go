package dashboard

import (
	"net/http"
	"net/url"
	"path"
	"regexp"
	"strings"
)

// The page works below any path, if a web server in front removes that path before it forwards a request. So templates and handlers
// use addresses that start at the first page ("/nodes"), and responses have addresses relative to the requested page ("../nodes").

// headerPrefix is the header in which some web servers send the path that they removed. Without it, relative addresses work unless
// the browser requested that path without a slash at its end.
const headerPrefix = "X-Forwarded-Prefix"

// prefixes matches paths that can't lead to another host.
var prefixes = regexp.MustCompile(`^(/[A-Za-z0-9_~-][A-Za-z0-9._~-]*)+/?$`)

// root returns the path from the address that the browser requested to the first page, with a slash at its end.
func root(r *http.Request) string {
	if p := r.Header.Get(headerPrefix); len(p) <= 200 && prefixes.MatchString(p) {
		return strings.TrimSuffix(p, "/") + "/"
	}
	asked := r.URL.EscapedPath()
	if u, err := url.ParseRequestURI(r.RequestURI); err == nil {
		asked = u.EscapedPath() // r.URL was tidied
	}
	depth := 0
	for dir := range strings.SplitSeq(asked, "/") {
		if dir != "" {
			depth++
		}
	}
	if !strings.HasSuffix(asked, "/") {
		depth--
	}
	if depth <= 0 {
		return "./"
	}
	return strings.Repeat("../", depth)
}

// relative makes the addresses in a rendered page relative. It can't change any text by mistake, because quotes in text are escaped.
func relative(page, root string) string {
	return strings.NewReplacer(
		` href="/`, ` href="`+root, ` src="/`, ` src="`+root, ` action="/`, ` action="`+root, ` formaction="/`, ` formaction="`+root,
	).Replace(page)
}

// redirect sends the browser to another address of this page, which begins with a slash.
func redirect(w http.ResponseWriter, r *http.Request, to string) {
	w.Header().Set("Location", root(r)+strings.TrimPrefix(to, "/")) // http.Redirect would make it absolute
	w.WriteHeader(http.StatusSeeOther)
}

// local returns to if it is an address of this page, or else "/", so that nobody is redirected to another site.
func local(to string) string {
	u, err := url.Parse(to)
	if err != nil || u.IsAbs() || u.Host != "" || !strings.HasPrefix(to, "/") || strings.HasPrefix(to, "//") ||
		strings.ContainsAny(to, "\\\r\n\t") || path.Clean(u.Path) != strings.TrimSuffix(u.Path, "/") && u.Path != "/" {
		return "/"
	}
	return to
}

// tidy ignores a slash at the end of an address, and repeated slashes. Web servers in front produce such addresses.
func tidy(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if clean := path.Clean("/" + r.URL.Path); clean != r.URL.Path {
			tidied, u := *r, *r.URL
			u.Path, u.RawPath = clean, ""
			tidied.URL = &u
			r = &tidied
		}
		next.ServeHTTP(w, r)
	})
}

package proc

import (
	"fmt"
	"net"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
)

// entrance is the state of the addresses at which jobs report.
type entrance struct {
	open         atomic.Bool     // the address of the page accepts connections
	publicOpen   atomic.Bool     // the public one does
	reconfigured <-chan struct{} // cluster.yaml may have changed; nil: the process doesn't follow it

	cert atomic.Pointer[pageCert]
	auto atomic.Pointer[automatic] // see ServeHTTPS
	crowd

	formed atomic.Bool // this process has had a majority

	sites    func(*http.Request) http.Handler // see ServeSites
	login    func(http.Handler) http.Handler  // see SetLogin
	isPublic func(*http.Request) bool         // see ServePublic
	public   http.Handler

	checkToken TokenCheck // nil: no part of this process knows who may log in

	isBeat func(*http.Request) bool // see ServeBeats
	beats  http.Handler
}

// ServeBeats lets a part answer some requests at every address, with TLS and without, before anything could redirect them: curl -f takes a
// redirect for a success. Only a Builder may call ServeBeats.
func (p *Process) ServeBeats(isBeat func(*http.Request) bool, h http.Handler) {
	p.entrance.isBeat, p.entrance.beats = isBeat, h
}

// beatsFirst is pages with what ServeBeats added.
func (e *entrance) beatsFirst(pages http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if e.isBeat != nil && e.isBeat(r) {
			e.beats.ServeHTTP(w, r)
		} else {
			pages.ServeHTTP(w, r)
		}
	})
}

// ServePublic lets a part answer the requests to the public address that are not beats. They need no login. Only those for which isPage
// is true are redirected, and h must refuse the others: they may be beats with a wrong address. Only a Builder may call ServePublic.
func (p *Process) ServePublic(isPage func(*http.Request) bool, h http.Handler) {
	p.Public.Handle("/", h)
	p.entrance.isPublic, p.entrance.public = isPage, h
}

// ServeSites lets a part answer requests to the page's address in place of Process.HTTP, by names that change while the process runs. For
// all other requests, site returns nil. Only a Builder may call ServeSites.
func (p *Process) ServeSites(site func(*http.Request) http.Handler) { p.entrance.sites = site }

// withSites is pages with what ServeSites added.
func (p *Process) withSites(pages http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if p.entrance.sites != nil {
			if site := p.entrance.sites(r); site != nil {
				site.ServeHTTP(w, r)
				return
			}
		}
		pages.ServeHTTP(w, r)
	})
}

// SetLogin sets what BehindLogin does. Only a Builder may call it.
func (p *Process) SetLogin(login func(http.Handler) http.Handler) { p.entrance.login = login }

// BehindLogin returns a handler for people who may see the operators' page. In a process without that page, it is for nobody.
func (p *Process) BehindLogin(h http.Handler) http.Handler {
	login := sync.OnceValue(func() http.Handler { // The part that sets it may be built later.
		if p.entrance.login == nil {
			return http.NotFoundHandler()
		}
		return p.entrance.login(h)
	})
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { login().ServeHTTP(w, r) })
}

// Accepts reports whether other machines could connect, ever since it was last called: to the public address if there is one, or else to
// the page.
func (p *Process) Accepts() bool {
	cert := p.entrance.cert.Load()
	open := p.entrance.open.Load()
	if p.publicListen() != "" {
		open = p.entrance.publicOpen.Load()
	}
	lacksCertificate := cert != nil && cert.used.Load() == nil
	return !p.entrance.refused.Swap(false) && open && !lacksCertificate && !p.shutsOutJobs()
}

// checkPublic returns an error for an invalid public address. Any host is allowed: what is served there needs no login.
func (e *Env) checkPublic() error {
	_, port, _ := net.SplitHostPort(e.PublicListen)
	if _, err := strconv.ParseUint(port, 10, 16); err != nil && e.PublicListen != "" {
		return fmt.Errorf("%q: want host:port, such as :8081", e.PublicListen)
	}
	return nil
}

// publicPages is Process.Public. With a certificate, it sends people to https.
func (p *Process) publicPages(cert *pageCert) http.Handler {
	pages, others := http.Handler(p.Public), http.Handler(p.Public)
	if cert != nil {
		pages = toHTTPS(cert, pages)
	}
	e := &p.entrance
	if e.public != nil {
		others = e.public // A ServeMux would redirect a doubled slash.
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if e.isPublic != nil && e.isPublic(r) {
			pages.ServeHTTP(w, r)
		} else {
			others.ServeHTTP(w, r)
		}
	})
}

func (e *Env) scheme() string {
	if e.HasCertificate() {
		return "https"
	}
	return "http"
}

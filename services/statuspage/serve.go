package statuspage

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/internal/rules/words"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/statuspage/site"
	"github.com/dmonitor/dmonitor/services/statuspage/subscription"
)

// servedSite is the files of a page. It doesn't change.
type servedSite struct {
	page     *customer.Page
	settings *events.StatusPage
	host     string // the name under which it is served at /; empty: none
	files    map[string]*file
}

type file struct {
	kind, etag string
	plain      []byte        // nil: this node can't read what the file lists
	packed     func() []byte // is made for the first visitor
}

func newSite(p *customer.Page, settings *events.StatusPage) (*servedSite, error) {
	files, err := site.Files(p, settings)
	if err != nil {
		return nil, err
	}
	s := &servedSite{page: p, settings: settings, host: customer.OwnName(settings), files: make(map[string]*file, len(files))}
	for name, data := range files {
		sum := sha256.Sum256(data)
		s.files[name] = &file{site.ContentType(name), `"` + hex.EncodeToString(sum[:12]) + `"`, data, sync.OnceValue(func() []byte { return pack(data) })}
	}
	return s, nil
}

func pack(data []byte) []byte {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	_, _ = w.Write(data) // Writing to memory never fails.
	_ = w.Close()
	return out.Bytes()
}

func (s *Service) find(is func(*servedSite) bool) *servedSite {
	if all := s.sites.Load(); all != nil {
		for _, one := range slices.Backward(*all) {
			if is(one) {
				return one
			}
		}
	}
	return nil
}

func (s *Service) site(name string) *servedSite {
	return s.find(func(one *servedSite) bool { return one.page.Name == name })
}

// siteOf returns the page whose own name a request asks for; nil if there is none.
func (s *Service) siteOf(r *http.Request) *servedSite {
	host := hostOf(r)
	return s.find(func(one *servedSite) bool { return one.host == host && host != "" })
}

// owns reports whether a request asks for a page's own name. That is known before its files are made, which can take a while after a start.
func (s *Service) owns(r *http.Request) bool {
	if cat, host := s.catalog.Load(), hostOf(r); s.sites.Load() == nil && cat != nil && host != "" {
		return slices.ContainsFunc(cat.Pages, func(p events.StatusPage) bool { return customer.OwnName(&p) == host })
	}
	return s.siteOf(r) != nil
}

func hostOf(r *http.Request) string { return customer.NameIn(r.Host) }

// Path is the beginning of the addresses of all pages.
const Path = customer.Path

// split returns the name of the page below Path, and the rest, which is empty or begins with a slash.
func split(r *http.Request) (name, rest string) {
	name, _, _ = strings.Cut(strings.TrimPrefix(r.URL.Path, Path), "/")
	return name, strings.TrimPrefix(r.URL.Path, Path+name)
}

// locate returns the page that a request asks for, if there is one, and the address below it.
func (s *Service) locate(r *http.Request) (one *servedSite, rest string) {
	if !strings.HasPrefix(r.URL.Path, Path) {
		return s.siteOf(r), r.URL.Path
	}
	name, rest := split(r)
	return s.site(name), rest
}

// visit reports whether a request is for one of the subscribers' forms. Below Path, people can also leave a page that was removed or made
// private. The answer then shows nothing of it.
func (s *Service) visit(r *http.Request) (subscription.Visit, bool) {
	one, rest := s.locate(r)
	v := subscription.Visit{Action: subscriber.Action(strings.TrimPrefix(rest, "/"))}
	if one == nil || one.page.Login {
		v.Page, _ = split(r)
		return v, v.Action == subscriber.Unsubscribe && events.ValidatePage(v.Page) == nil
	}
	v.Page = one.page.Name
	v.Settings = one.settings
	joins := v.Action == subscriber.Subscribe || v.Action == subscriber.Confirm
	return v, v.Action == subscriber.Unsubscribe || joins && one.settings.Mail != nil
}

// isPublic reports whether Public has something at the address of a request.
func (s *Service) isPublic(r *http.Request) bool {
	if _, ok := s.visit(r); ok {
		return true
	}
	one, rest := s.locate(r)
	return one != nil && !one.page.Login && (one.file(rest) != nil || one.file(rest+"/") != nil)
}

// Public returns the handler for the pages that need no login: below Path, and at / under their own names.
func (s *Service) Public() http.Handler { return s.handler(nil) }

// handler is Public if login is nil. Otherwise login guards the other pages.
func (s *Service) handler(login func(http.Handler) http.Handler) http.Handler {
	private := http.NotFoundHandler()
	if login != nil {
		private = login(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			name, rest := split(r)
			s.site(name).serve(w, r, rest)
		}))
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		one, rest := s.locate(r)
		visit, isForm := s.visit(r)
		switch {
		case s.sites.Load() == nil:
			notYet(w, s.wordsFor(r).Say(words.Starting))
		case isForm:
			s.subscriptions.Serve(w, r, visit)
		case one != nil && one.page.Login:
			private.ServeHTTP(w, r)
		default:
			one.serve(w, r, rest)
		}
	})
}

// wordsFor returns the texts of the public page that a request asks for, before its files are made. They are English if it isn't known.
func (s *Service) wordsFor(r *http.Request) words.Words {
	if cat := s.catalog.Load(); cat != nil {
		name, _ := split(r)
		for i := range cat.Pages {
			if p := &cat.Pages[i]; !p.Login && (p.Name == name || !strings.HasPrefix(r.URL.Path, Path) && customer.OwnName(p) == hostOf(r)) {
				return customer.WordsOf(p)
			}
		}
	}
	return words.Words{}
}

// notYet answers that the visitor should ask again.
func notYet(w http.ResponseWriter, why string) {
	w.Header().Set("Retry-After", "5")
	w.Header().Set("Cache-Control", "no-store")
	http.Error(w, why, http.StatusServiceUnavailable)
}

// serve answers a request for an address below the page. A nil site has no files.
func (s *servedSite) serve(w http.ResponseWriter, r *http.Request, address string) {
	h, f := w.Header(), s.file(address)
	switch {
	case f == nil && s.file(address+"/") != nil: // Its links are relative. So is this one, because a proxy may have removed a path.
		h.Set("Location", "./"+path.Base(r.URL.Path)+"/")
		w.WriteHeader(http.StatusFound)
		return
	case f == nil:
		http.NotFound(w, r)
		return
	case r.Method != http.MethodGet && r.Method != http.MethodHead:
		h.Set("Allow", "GET, HEAD")
		http.Error(w, "only GET is answered", http.StatusMethodNotAllowed)
		return
	}
	h.Set("Content-Security-Policy", site.Policy(s.page, s.settings))
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Vary", "Accept-Encoding")
	if !s.page.Login {
		h.Set("Access-Control-Allow-Origin", "*")
		h.Set("Cache-Control", "public, max-age=5")
	}
	if f.plain == nil {
		notYet(w, s.page.Words.Say(words.Unread))
		return
	}
	h.Set("ETag", "W/"+f.etag)
	if strings.Contains(r.Header.Get("If-None-Match"), f.etag) {
		w.WriteHeader(http.StatusNotModified)
		return
	}
	data := f.plain
	if accepts := r.Header.Get("Accept-Encoding"); strings.Contains(accepts, "gzip") && !strings.Contains(accepts, "gzip;") {
		h.Set("Content-Encoding", "gzip")
		data = f.packed()
	}
	h.Set("Content-Type", f.kind)
	h.Set("Content-Length", strconv.Itoa(len(data)))
	_, _ = w.Write(data) // fails only if the visitor has gone away
}

func (s *servedSite) file(address string) *file {
	if s == nil || address == "" {
		return nil
	}
	name := address[1:]
	if strings.HasSuffix(address, "/") {
		name += site.Index
	}
	if component, ok := strings.CutPrefix(name, site.BadgeDir+"/"); ok && path.Ext(name) == ".svg" { // People may write its name as the page does.
		name = path.Join(site.BadgeDir, site.Slug(strings.TrimSuffix(component, ".svg"))+".svg")
	}
	return s.files[name]
}

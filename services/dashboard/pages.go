package dashboard

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus"
)

// pageError is an error that the page shows to its reader.
type pageError struct {
	code int
	text string
}

func (p pageError) Error() string { return p.text }

// page returns a handler that answers with the template of that name.
func page[D any](d *Dashboard, name string, read func(*http.Request) (D, error)) plain {
	return func(w http.ResponseWriter, r *http.Request) {
		asked := d.now()
		data, err := read(r)
		if err != nil {
			d.failWith(w, r, err)
			return
		}
		f := d.frame(r, name, data)
		f.Asked = asked
		d.show(w, http.StatusOK, f)
	}
}

// show renders the whole page before it writes anything, so that an error leaves no half page.
func (d *Dashboard) show(w http.ResponseWriter, code int, f frame) {
	var out bytes.Buffer
	if err := d.html().ExecuteTemplate(&out, f.View+".html", f); err != nil {
		d.log.Error().Err(err).Msgf("the page %s can't be made", f.View)
		http.Error(w, "this page can't be made; the log says why", http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(code)
	_, _ = io.WriteString(w, relative(out.String(), f.Root)) // fails only if the reader has gone away
}

// api is a handler that answers with JSON. A is one of the types in api.go.
type api[A any] func(*http.Request) (A, error)

func (read api[A]) serve(w http.ResponseWriter, r *http.Request, _ access.Person) {
	answer, err := read(r)
	if err != nil {
		p := asPageError(err)
		writeJSON(w, p.code, errorBody(p.text))
		return
	}
	writeJSON(w, http.StatusOK, answer)
}

// released returns a handler that answers with the released part of a page's data.
func released[D interface{ released() A }, A any](read func(*http.Request) (D, error)) api[A] {
	return func(r *http.Request) (A, error) {
		data, err := read(r)
		return data.released(), err
	}
}

func writeJSON[A any](w http.ResponseWriter, code int, data A) {
	w.Header().Set("Content-Type", "application/json; charset=utf-8")
	w.WriteHeader(code)
	_ = json.NewEncoder(w).Encode(data) // fails only if the client has gone away
}

// errorBody returns the JSON object for an error.
func errorBody(why string) map[string]string { return map[string]string{"error": why} }

func asPageError(err error) pageError {
	if p, ok := err.(pageError); ok { //nolint:errorlint // views return it, never wrapped
		return p
	}
	if errors.Is(err, bus.ErrShare) {
		return pageError{http.StatusTooManyRequests, "You have made " + err.Error() + "."}
	}
	return pageError{http.StatusServiceUnavailable, "The bus doesn't answer: " + err.Error()}
}

func (d *Dashboard) failWith(w http.ResponseWriter, r *http.Request, err error) {
	p := asPageError(err)
	d.fail(w, r, p.code, p.text)
}

// fail answers with a page that shows an error.
func (d *Dashboard) fail(w http.ResponseWriter, r *http.Request, code int, text string) {
	d.show(w, code, d.frame(r, "problem", text))
}

func (d *Dashboard) noPage(w http.ResponseWriter, r *http.Request) {
	text := "There is no such page."
	if r.Header.Get("X-Forwarded-For") != "" {
		text += " If a web server in front serves dmonitor below a path, it has to remove that path: docs/guides/https.md has an example."
	}
	d.fail(w, r, http.StatusNotFound, text)
}

// noStatusPage gets only the requests of a process without status pages.
func (d *Dashboard) noStatusPage(w http.ResponseWriter, r *http.Request) {
	d.fail(w, r, http.StatusNotFound, "This process serves only the operators' page. Open this address on a node that was started with dmonitor run.")
}

func noAPI(w http.ResponseWriter, _ *http.Request) {
	writeJSON(w, http.StatusNotFound, errorBody("There is no such address."))
}

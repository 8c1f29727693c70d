package access

import (
	"errors"
	"net/http"
)

// Refusal is why a request isn't allowed.
type Refusal struct { //nolint:errname // It is what people are told, more than a fault.
	Status int    // for HTTP: 401, 403, 429, or 503 if it can't be decided now
	Text   string // whole sentences for the person
}

func (r *Refusal) Error() string { return r.Text }

// ErrNobody is the Refusal for a request without a token or a session.
var ErrNobody error = &Refusal{Status: http.StatusUnauthorized, Text: "Log in first, or send a token as Authorization: Bearer TOKEN."}

func unauthorized(text string) error { return &Refusal{Status: http.StatusUnauthorized, Text: text} }

// Status returns the HTTP status for an error of this package, and sets the headers that belong to that status.
func Status(h http.Header, err error) int {
	r, ok := errors.AsType[*Refusal](err)
	if !ok {
		return http.StatusInternalServerError
	}
	switch r.Status {
	case http.StatusUnauthorized:
		h.Set("WWW-Authenticate", `Bearer realm="dmonitor"`)
	case http.StatusTooManyRequests, http.StatusServiceUnavailable:
		h.Set("Retry-After", "6")
	}
	return r.Status
}

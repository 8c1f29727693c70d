package access

import (
	"net/http"

	"github.com/dmonitor/dmonitor/internal/rules/refusal"
)

// ErrNobody is the refusal of a request without a token or a session.
var ErrNobody = unauthorized("Log in first, or send a token as Authorization: Bearer TOKEN.")

func unauthorized(text string) error { return refusal.New(refusal.Unidentified, text) }

// Status returns the HTTP status for an error of this package, and sets the headers that belong to its refusals.
func Status(h http.Header, err error) int {
	r, refused := refusal.As(err)
	if !refused {
		return http.StatusInternalServerError
	}
	if r.Reason == refusal.Unidentified {
		h.Set("WWW-Authenticate", `Bearer realm="dmonitor"`)
	}
	if r.Reason == refusal.TooOften || r.Reason == refusal.Undecided {
		h.Set("Retry-After", "6")
	}
	return r.Reason.Status()
}

// Package refusal has the one error that says why a request wasn't carried out. Rules, access and desks return it, and the command line,
// the API and the web page show it. It is pure.
//
// After a refusal nothing was changed. After any other error, a change may or may not be stored.
package refusal

import (
	"errors"
	"fmt"
)

// Reason is why a request is refused.
type Reason string

// Reasons that lie in the request.
const (
	Malformed   Reason = "malformed"    // it can't be read
	WrongMethod Reason = "wrong_method" // its address takes other methods of HTTP
	TooLarge    Reason = "too_large"
	Invalid     Reason = "invalid" // it can be read, but has a mistake
)

// Reasons that lie in who asks.
const (
	Unidentified Reason = "unidentified" // the token, session or key is missing or wrong
	Forbidden    Reason = "forbidden"    // the person lacks the right
	TooOften     Reason = "too_often"    // whoever asks has to slow down
)

// Reasons that lie in what is stored.
const (
	NotFound    Reason = "not_found"
	Conflict    Reason = "conflict"    // it doesn't fit what is in force
	Outdated    Reason = "outdated"    // it names a revision that isn't the stored one
	Unconfirmed Reason = "unconfirmed" // it does harm, so the person has to confirm the Warnings
	StillDown   Reason = "still_down"  // an incident can't end while its checks are down
	TooMany     Reason = "too_many"    // there is no room for one more
)

// Reasons that lie in this moment. The same request may work later.
const (
	Busy           Reason = "busy"            // the node works on too many such requests
	Unavailable    Reason = "unavailable"     // the nodes can't do it now
	Undecided      Reason = "undecided"       // the node can't find out now who may do what
	ProviderFailed Reason = "provider_failed" // the identity provider doesn't answer as it should
)

// statuses has the HTTP status of each reason. They are numbers because a pure package doesn't import net/http.
var statuses = map[Reason]int{
	Malformed:      400,
	Unidentified:   401,
	Forbidden:      403,
	NotFound:       404,
	WrongMethod:    405,
	Conflict:       409,
	Unconfirmed:    409,
	StillDown:      409,
	Outdated:       412,
	TooLarge:       413,
	Invalid:        422,
	TooMany:        422,
	TooOften:       429,
	Busy:           429,
	ProviderFailed: 502,
	Unavailable:    503,
	Undecided:      503,
}

// Status returns the HTTP status of a reason. A reason that only a newer version knows counts as Invalid.
func (r Reason) Status() int {
	if status, known := statuses[r]; known {
		return status
	}
	return statuses[Invalid]
}

// Error is a refusal.
type Error struct {
	Reason   Reason   `json:"why"`
	Text     string   `json:"text"`               // for whoever has asked
	Warnings []string `json:"warnings,omitempty"` // only of Unconfirmed
}

func (e *Error) Error() string { return e.Text }

// New returns a refusal.
func New(reason Reason, text string) *Error { return &Error{Reason: reason, Text: text} }

// Newf is New with a format.
func Newf(reason Reason, format string, args ...any) *Error {
	return New(reason, fmt.Sprintf(format, args...))
}

// As returns the refusal in an error, and reports whether it has one.
func As(err error) (*Error, bool) { return errors.AsType[*Error](err) }

// Is reports whether an error is a refusal for a reason.
func Is(err error, reason Reason) bool {
	e, refused := As(err)
	return refused && e.Reason == reason
}

// Status returns the HTTP status for an error of a desk. If it is no refusal, the cluster has failed, which counts as Unavailable.
func Status(err error) int {
	if e, refused := As(err); refused {
		return e.Reason.Status()
	}
	return Unavailable.Status()
}

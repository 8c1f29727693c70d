package v1

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/view"
)

// reply is the answer to a request.
type reply struct {
	code   int
	header http.Header
	body   []byte
	value  any // what the body encodes, if it is JSON
}

// replyJSON returns a reply with a JSON body.
func replyJSON[T any](code int, v T) (reply, error) {
	body, err := json.Marshal(v)
	if err != nil {
		return reply{}, fail(http.StatusInternalServerError, "encode the reply: %v", err)
	}
	return reply{code: code, body: append(body, '\n'), value: v}.with("Content-Type", "application/json"), nil
}

// with returns the reply with one more header.
func (r reply) with(name, value string) reply {
	r.header = r.header.Clone()
	if r.header == nil {
		r.header = http.Header{}
	}
	r.header.Set(name, value)
	return r
}

func (r reply) write(w http.ResponseWriter) {
	if test, ok := w.(interface{ Encodes(v any) }); ok { // The test of the shapes needs the value: the body lacks fields that are empty.
		test.Encodes(r.value)
	}
	maps.Copy(w.Header(), r.header)
	w.WriteHeader(r.code)
	_, _ = w.Write(r.body) // It fails only if the client has gone away.
}

// failure is an error with its status code, and the body of the reply.
type failure struct {
	Text     string           `json:"error"`
	Line     int              `json:"line,omitempty"`     // of the request's body
	Problems confdir.Problems `json:"problems,omitempty"` // all mistakes in a check's file
	Warnings []string         `json:"warnings,omitempty"` // when a change would leave nobody on call

	code   int
	header http.Header
}

// fail returns an error that a handler can return, like a refusal. Any other error counts as one of the bus: 503.
func fail(code int, format string, args ...any) *failure {
	return &failure{code: code, Text: fmt.Sprintf(format, args...), header: http.Header{}}
}

func (f *failure) Error() string { return f.Text }

// with adds a header to the reply.
func (f *failure) with(name, value string) *failure {
	f.header.Set(name, value)
	return f
}

func asFailure(err error) *failure {
	if f, ok := errors.AsType[*failure](err); ok {
		return f
	}
	if r, refused := refusal.As(err); refused {
		f := fail(r.Reason.Status(), "%s", r.Text)
		access.Status(f.header, r)
		f.Warnings = r.Warnings
		if r.Reason == refusal.Unconfirmed {
			f.Text += "; if you mean that, add yes=1"
		}
		return f
	}
	if errors.Is(err, bus.ErrShare) {
		return fail(http.StatusTooManyRequests, "%v", err).with("Retry-After", "86400")
	}
	if errors.Is(err, view.ErrNoGroup) {
		return fail(http.StatusNotFound, "%v", err)
	}
	return fail(http.StatusServiceUnavailable, "%v; are more than half of the nodes up? Try again, or ask another node", err)
}

func (f *failure) reply() reply {
	r, _ := replyJSON(f.code, f) // It has only strings and numbers.
	maps.Copy(r.header, f.header)
	if retry := f.code == http.StatusTooManyRequests || f.code == http.StatusServiceUnavailable; retry && r.header.Get("Retry-After") == "" {
		r.header.Set("Retry-After", "1")
	}
	return r
}

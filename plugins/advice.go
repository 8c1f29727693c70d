package plugins

import (
	"net/http"
	"strings"

	"github.com/dmonitor/dmonitor/plugins/frames"
)

// advice tells the prober whether a run that has failed may be tried again.
func (c *call) advice() frames.Advice {
	switch {
	case c.noRetry.Load():
		return frames.RetryNever
	case c.writes, c.flags.Changed("send"): // Nobody knows what the server does with a message.
		return frames.RetryIfAsked
	}
	return frames.RetryHarmless
}

// methodWrites reports whether a request with this method may change something on the server.
func methodWrites(method string) bool {
	return !strings.EqualFold(method, http.MethodGet) && !strings.EqualFold(method, http.MethodHead)
}

// noteBadStatus stores a status that the check doesn't accept. A refused login gets no retry, because that may lock the account. A key
// may also be in the query or the body.
func (x *exchange) noteBadStatus(resp *http.Response) {
	c := x.web.call
	c.course.noteStatus(resp.StatusCode)
	mayHaveKey := x.private || resp.Request.URL.RawQuery != "" || resp.Request.ContentLength > 0
	if resp.StatusCode == http.StatusUnauthorized || resp.StatusCode == http.StatusForbidden && mayHaveKey {
		c.noRetry.Store(true)
	}
}

package plugins

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/plugins/internal/web"
	"github.com/dmonitor/dmonitor/plugins/webcheck"
)

// maxRecorded is how many bytes of a failed reply are searched for its explanation, before and after decompression.
const maxRecorded = 64 << 10

// publicHeaders can't have a login. Any other header may, because each API has its own name for that.
const publicHeaders = harmlessHeaders + "connection content-type pragma referer x-forwarded-for x-forwarded-host x-forwarded-proto "

// failedReply is the body of a reply with an error status. It records what the check reads, and reads nothing itself. So it can change
// neither a result nor a response time.
type failedReply struct {
	io.ReadCloser
	header   http.Header
	exchange *exchange

	recorded []byte
}

// recordReply notes whether a request had a login or a cookie, and begins to record its reply if that has an error status.
func (x *exchange) recordReply(req *http.Request, resp *http.Response) {
	if x.web.ownCert.given() || hasPrivateHeader(req.Header) {
		x.private = true
	}
	if resp.StatusCode < http.StatusBadRequest {
		return
	}
	body := &failedReply{ReadCloser: resp.Body, header: resp.Header, exchange: x}
	resp.Body = body
	x.web.call.course.change(func(l *leg) { l.reply = body })
}

func isPrivateHeader(name string) bool {
	if name == "User-Agent" { // Most requests have no other, and the search takes time.
		return false
	}
	return !strings.Contains(publicHeaders, " "+strings.ToLower(name)+" ")
}

func hasPrivateHeader(header http.Header) bool {
	for name := range header {
		if isPrivateHeader(name) {
			return true
		}
	}
	return false
}

// hasPrivateValues reports whether any request of a web check is private, even one that will be skipped. A captured value is often a token.
func hasPrivateValues(check *webcheck.Check) bool {
	isPrivate := func(s *webcheck.Step) bool { return len(s.Captures) > 0 || s.HasHeader(isPrivateHeader) }
	return len(check.Secrets) > 0 || slices.ContainsFunc(check.Steps, isPrivate)
}

// Read implements io.Reader.
func (f *failedReply) Read(p []byte) (int, error) {
	n, err := f.ReadCloser.Read(p)
	room := maxRecorded - len(f.recorded)
	f.recorded = append(f.recorded, p[:min(n, room)]...)
	return n, err
}

// replyText returns what the server said with a status that the check doesn't accept. It is empty if any request of the run was private:
// a server may repeat a secret, or show what only that login may see.
func (l *leg) replyText() string {
	f := l.reply
	if f == nil || l.status == 0 || f.exchange.private {
		return ""
	}
	recorded := &http.Response{Header: f.header, Body: io.NopCloser(bytes.NewReader(f.recorded))}
	body, err := web.Page(context.Background(), recorded) // The run's time may be over.
	if err != nil {
		return ""
	}
	page, _ := io.ReadAll(io.LimitReader(body, maxRecorded)) // If it breaks off, its beginning still helps.
	return excerptOf(page, f.header.Get("Content-Type"))
}

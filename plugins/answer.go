package plugins

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net/url"
	"strings"
	"time"
)

// noAnswer returns the outcome of a request without a response.
func (w *httpCheck) noAnswer(ctx context.Context, err error) outcome {
	at, host := where(w.asked), w.asked.Hostname()
	if to, ok := errors.AsType[redirectError](err); ok {
		return fail("%s: %v", at, to)
	}
	stage := *w.stage.Load()
	if stage != connection {
		w.call.course.note(err)
	}
	if why := cmp.Or(w.ownCert.refusal(err), w.trust.explain(err, host)); why != nil {
		return broken(why)
	}
	if half, ok := errors.AsType[*tlsHalfError](err); ok {
		return w.ownCert.halfOf(&w.call.course, at, half)
	}
	var record tls.RecordHeaderError
	switch {
	case errors.Is(ctx.Err(), context.Canceled):
		return unknown("interrupted while waiting for %s", stage)
	case stage == connection || isOwn(err):
		return broken(err)
	case strings.Contains(err.Error(), "invalid HTTP header"), strings.Contains(err.Error(), "net/http: invalid header field"):
		return unknown("this node can't send the request: it has an invalid header; check the headers and the login")
	case errors.As(err, &record) && string(record.RecordHeader[:]) == "HTTP/":
		return fail("%s does not speak TLS but plain HTTP", at)
	case errors.As(err, &record):
		return fail("%s does not speak TLS: it said %s", at, quote(string(record.RecordHeader[:])))
	case timedOut(err):
		return fail("%s: connected, but no sign of %s within %s", at, stage, fineSpan(w.call.budget))
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return fail("%s closed the connection instead of %s", at, stage)
	}
	if why := handshakeFailed(err); why != "" {
		return fail("%s: the TLS handshake failed: %s", at, why)
	}
	return fail("%s: no sign of %s: %s", at, stage, reason(err))
}

// cutOff returns the outcome of a page that ended before everything required was found.
func (w *httpCheck) cutOff(ctx context.Context, answered string, page pageSeen) outcome {
	w.call.course.note(page.err)
	switch {
	case errors.Is(ctx.Err(), context.Canceled):
		return unknown("interrupted while reading the page")
	case isOwn(page.err):
		return broken(page.err)
	case timedOut(page.err):
		return fail("%s, but the page stopped before %s: no more data within %s", answered, page.missing, fineSpan(w.call.budget))
	}
	return fail("%s, but the page broke off before %s: %s", answered, page.missing, reason(page.err))
}

// challenged returns the outcome of a bot challenge. People pass it, so it says nothing about the site behind it.
func challenged(at *url.URL, status, vendor string) outcome {
	return unknown("%s answered %s with a bot challenge of %s instead of the page: exempt the nodes from it", where(at), quote(status), vendor)
}

// expiry adds the lifetime of the server's certificate.
func (w *httpCheck) expiry(state *tls.ConnectionState, o outcome) outcome {
	if state == nil || len(state.PeerCertificates) == 0 {
		return o
	}
	left := time.Until(state.PeerCertificates[0].NotAfter)
	o.perf = append(o.perf, w.certDays.perf(left))
	if exit := w.certDays.judgeIfAsked(left); exit != exitOK {
		w.call.expiring(&o, exit, state.PeerCertificates[0].NotAfter)
		o.text += ", its certificate expires in " + days(left.Round(time.Hour))
	}
	return o
}

// where returns the start of a URL: scheme, host and port.
func where(u *url.URL) string { return u.Scheme + "://" + u.Host }

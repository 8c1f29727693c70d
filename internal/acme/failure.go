package acme

import (
	"crypto/tls"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"time"

	"golang.org/x/crypto/acme"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	mostReason = 600     // bytes
	mostPause  = 8 * day // Let's Encrypt's longest limits last a week.
)

// failed records that an attempt for a name has ended with err.
func (r *record) failed(name string, err error, now time.Time) {
	if r.Failures == 0 {
		r.Failing = now
	}
	r.Failures, r.ALPN, r.Path, r.Answer, r.NotBefore = r.Tries, !r.ALPN, "", "", time.Time{}
	r.Reason, r.Remedy = err.Error(), "check acme_url in cluster.yaml, and that the nodes reach that address"
	if _, untrusted := errors.AsType[*tls.CertificateVerificationError](err); untrusted {
		r.Remedy = "put the authority's root certificate into acme_root in cluster.yaml"
	}
	if said := refusal(err); said != nil {
		kind := said.ProblemType[strings.LastIndexByte(said.ProblemType, ':')+1:]
		r.Reason, r.Remedy = "the authority says: "+said.Detail, remedy(kind, name)
		if pause := askedPause(said, kind, now); pause > 0 {
			r.NotBefore = now.Add(min(pause, mostPause))
		}
	}
	r.Reason = events.CleanText(strings.Join(strings.Fields(r.Reason), " "), mostReason)
}

// refusal returns what the authority has said; nil if the error is of another kind.
func refusal(err error) *acme.Error {
	if e, ok := errors.AsType[*acme.AuthorizationError](err); ok {
		err = errors.Join(e.Errors...)
	} else if e, ok := errors.AsType[*acme.OrderError](err); ok {
		return e.Problem
	}
	said, _ := errors.AsType[*acme.Error](err)
	return said
}

// askedPause returns for how long the authority wants no further attempt.
func askedPause(said *acme.Error, kind string, now time.Time) time.Duration {
	after := said.Header.Get("Retry-After")
	if seconds, err := strconv.ParseUint(after, 10, 32); err == nil {
		return time.Duration(seconds) * time.Second
	}
	if at, err := http.ParseTime(after); err == nil {
		return at.Sub(now)
	}
	if kind == "rateLimited" || said.StatusCode == http.StatusTooManyRequests {
		return time.Hour
	}
	return 0
}

// remedy returns what to do about a kind of error in RFC 8555.
func remedy(kind, name string) string {
	switch kind {
	case "rateLimited":
		return "wait: dmonitor keeps the pause that the authority asks for"
	case "caa":
		return "allow the authority in the CAA record of " + name
	case "invalidContact", "unsupportedContact":
		return "correct acme_email in cluster.yaml"
	case "rejectedIdentifier":
		return "use a name that the authority accepts, or list " + name + " in acme_skip in cluster.yaml"
	case "dns", "connection", "unauthorized", "tls", "incorrectResponse":
		return "let all addresses of " + name + " lead to nodes, and open port 80 or 443 there; if another server has that name, list it in acme_skip in cluster.yaml"
	default:
		return "check acme_url in cluster.yaml, and whether the authority reports an outage"
	}
}

package channels

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Fault is what has to change before a notification can be sent.
type Fault int

// The faults.
const (
	Temporary     Fault = iota // nothing: try again later
	Misconfigured              // the recipient's url or settings, or what the service thinks of them: try again, and report it
	Refused                    // the notification: the service will never accept it
)

var faults = [...]string{"temporary", "misconfigured", "refused"}

func (f Fault) String() string { return faults[f] }

// Failure is why a notification could not be sent.
type Failure struct { //nolint:errname // It is a result, with its evidence.
	Fault Fault
	After time.Duration // how long the service asks us to wait, at most an hour; 0: it doesn't say
	Text  string        // what happened and, if somebody must correct something, what; one line without secrets
	Final bool          // the service refuses this recipient until somebody acts, so others are notified at once

	verdict verdict
	unsent  bool // no connection was made, so the service has not got the request
	status  int  // of the reply; 0: there was none, or not by HTTP
}

// Error returns the text.
func (f *Failure) Error() string { return f.Text }

// RefusedLogin reports whether the service refused the login, or its rights. Services may lock out whoever repeats that.
func (f *Failure) RefusedLogin() bool { return f.verdict == badLogin }

// LacksRight reports whether the service knows the login, but doesn't allow it what was requested.
func (f *Failure) LacksRight() bool { return f.status == http.StatusForbidden }

// proxyError is the status with which a proxy refused a connection.
type proxyError int

func (e proxyError) Error() string {
	if e == http.StatusUnauthorized || e == http.StatusProxyAuthRequired {
		return fmt.Sprintf("the proxy refuses the login (HTTP %d); correct the user and password in HTTPS_PROXY or HTTP_PROXY", int(e))
	}
	return fmt.Sprintf("the proxy refuses the connection (HTTP %d); check its rules, or HTTPS_PROXY and NO_PROXY", int(e))
}

// verdict is what a service's reply means.
type verdict int

const (
	accepted   verdict = iota
	later              // the service has a problem, or too many requests
	badLogin           // it rejects the token, or whatever the request is authorised with
	badAddress         // there is no such webhook, topic or channel
	badSetting         // it rejects something else that only the recipient's file can change
	badNumber          // it refuses the recipient's phone number for good
	unclear            // it rejects something, and doesn't say whether it is the text
	unreadable         // it rejects the text
	badButton          // it rejects the address of a button
	gone               // the earlier message can't be changed, or can't be replied to
	unchanged          // the earlier message has this text already
	strange            // it isn't the reply of this service
)

// byStatus returns what a reply means by its HTTP status alone. When in doubt a notification is tried again, and the problem is
// reported: a late notification is better than a lost one.
func byStatus(a answer) verdict {
	switch {
	case a.status/100 == 2:
		return accepted
	case a.status == http.StatusUnauthorized, a.status == http.StatusForbidden:
		return badLogin
	case a.status == http.StatusNotFound, a.status == http.StatusGone, a.status/100 == 3, a.status == http.StatusMethodNotAllowed:
		return badAddress
	case a.status == http.StatusRequestEntityTooLarge:
		return unreadable
	case a.status == http.StatusTooManyRequests, a.status == http.StatusRequestTimeout, a.status == http.StatusTooEarly, a.status/100 != 4:
		return later
	default:
		return unclear
	}
}

// file names the recipient's file.
func file(n events.Notification) string { return "alert.d/" + n.Recipient }

// judge returns what a reply means, and the remedy if the service has one of its own.
func (v *service) judge(a answer) (verdict, string) {
	byHTTP := byStatus(a)
	if byHTTP == later {
		return later, ""
	}
	confirmed, hasField := v.confirms(a)
	if byHTTP == accepted && confirmed {
		if v.failsInPlainText(a) {
			return later, ""
		}
		return accepted, ""
	}
	// The message wasn't accepted. The words of the reply may say why.
	says := strings.ReplaceAll(string(a.body), `": `, `":`) // Some write JSON with spaces.
	for _, r := range v.replies {
		if strings.Contains(says, r.words) {
			return r.means, r.todo
		}
	}
	switch {
	case byHTTP != accepted:
		return byHTTP, ""
	case hasField: // The status is 2xx, but the service's own field doesn't say that all is well.
		return unclear, ""
	default: // The status is 2xx, but somebody else seems to have replied.
		return strange, ""
	}
}

// confirms reports whether the body of a reply has one of the service's signs of success, and whether it has the field of one, with whatever
// value. If the service has no such sign, any body confirms.
func (v *service) confirms(a answer) (confirmed, hasField bool) {
	if len(v.success) == 0 {
		return true, false
	}
	for _, sign := range v.success {
		equal, found := a.has(sign)
		confirmed = confirmed || equal
		hasField = hasField || found
	}
	return confirmed, hasField
}

// failsInPlainText reports whether the body is a text that reports an error. A connector of Teams replies "Webhook message delivery failed"
// with the status of a success.
func (v *service) failsInPlainText(a answer) bool {
	return v.failed != nil && !json.Valid(a.body) && v.failed.Match(a.body)
}

// has reports whether a reply is as wanted, and whether it has the wanted field at all. Wanted is "field=value" or "field" for JSON
// or the first object of a list, "=text" for a reply that is only this text, or "!text" for one that doesn't begin with it.
func (a answer) has(want string) (equal, found bool) {
	name, value, exact := strings.Cut(want, "=")
	text := strings.TrimSpace(string(a.body))
	if not, ok := strings.CutPrefix(want, "!"); ok {
		return !strings.HasPrefix(text, not), false
	}
	if name == "" {
		return text == value, false
	}
	var fields map[string]any
	if list := []map[string]any(nil); !a.read(&fields) && a.read(&list) && len(list) > 0 {
		fields = list[0]
	}
	got, found := fields[name]
	return found && (!exact || fmt.Sprint(got) == value), found
}

// failure describes a reply that isn't a success.
func (c *call) failure(v verdict, todo string, a answer) *Failure {
	f := &Failure{verdict: v, status: a.status, Fault: Misconfigured, Final: v == badNumber, Text: fmt.Sprintf("HTTP %d", a.status)}
	if says := c.excerpt(a); says != "" {
		f.Text += ": " + says
	}
	in := " in " + file(c.Notification)
	switch {
	case v == later:
		f.Fault, f.After = Temporary, a.wait()
	case v == strange:
		f.Fault, f.Text = Temporary, fmt.Sprintf("HTTP %d, but not a reply of %s; is a proxy or a login page in between?", a.status, c.name())
	case a.status == http.StatusProxyAuthRequired:
		f.Text = proxyError(a.status).Error()
	case v == unreadable && !c.service.whole:
		f.Fault = Refused
	case a.status/100 == 3:
		f.Text = fmt.Sprintf("HTTP %d redirects to another address; write the final one to url", a.status) + in
	case todo != "":
		f.Text += "; " + todo + " (" + file(c.Notification) + ")"
	case v == badLogin:
		f.Text += "; correct " + c.login() + in
	case v == badAddress && c.ownURL:
		f.Text += "; correct url" + in
	default:
		f.Text += "; check url and settings" + in
	}
	return f
}

// unanswered describes why there was no reply. Errors of net/http contain the URL, and those of net the address: only the
// innermost reason is used.
func (c *call) unanswered(ctx context.Context, err error) *Failure {
	var (
		cert    *tls.CertificateVerificationError
		host    x509.HostnameError
		unknown x509.UnknownAuthorityError
		invalid x509.CertificateInvalidError
		record  tls.RecordHeaderError
		dns     *net.DNSError
		op      *net.OpError
		proxy   proxyError
	)
	f := &Failure{verdict: later, unsent: errors.As(err, &op) && op.Op != "read" && op.Op != "write" || errors.As(err, &proxy) || errors.As(err, &cert)}
	wrong := func(text string) {
		f.Text = text
		if c.ownURL {
			f.Fault, f.verdict, f.Text = Misconfigured, badAddress, text+"; correct url in "+file(c.Notification)
		}
	}
	switch {
	case errors.Is(ctx.Err(), context.Canceled):
		f.Text = "interrupted"
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, os.ErrDeadlineExceeded):
		f.Text = "no reply in time"
	case errors.As(err, &proxy):
		f.Text = proxy.Error()
	case errors.As(err, &op) && op.Op == "proxyconnect":
		f.Text = "no connection to the proxy; check HTTPS_PROXY or HTTP_PROXY"
	case errors.As(err, &host):
		wrong("the server's certificate is for another name")
	case errors.As(err, &unknown):
		wrong("the server's certificate is not signed by an authority that this system trusts")
		if c.ownURL {
			f.Text += ", or name the certificate of your own authority in SSL_CERT_FILE"
		}
	case errors.As(err, &invalid), errors.As(err, &cert):
		wrong("the server's certificate is not valid")
	case errors.As(err, &record), strings.Contains(err.Error(), "server gave HTTP response to HTTPS client"):
		wrong("the server doesn't speak TLS on this port")
	case errors.As(err, &dns) && dns.IsNotFound:
		wrong("the server's name is not in the DNS")
	case errors.As(err, &dns):
		f.Text = "the DNS doesn't answer"
	case errors.As(err, &op):
		f.Text = "no connection: " + c.clean(innermost(op).Error())
	default:
		f.Text = "no reply: " + c.clean(innermost(err).Error())
	}
	return f
}

// innermost returns the error at the end of the chain.
func innermost(err error) error {
	for {
		next := errors.Unwrap(err)
		if next == nil {
			return err
		}
		err = next
	}
}

// maxWait is the longest pause that a service can ask for: its quota may be free again earlier than it says.
const maxWait = time.Hour

// wait returns how long the service asks us to wait: in the header Retry-After, as seconds or as a date, or in its JSON.
func (a answer) wait() time.Duration {
	var w time.Duration
	if h := a.header.Get("Retry-After"); h != "" {
		if seconds, err := strconv.ParseFloat(h, 64); err == nil {
			w = seconds2duration(seconds)
		} else if at, err := http.ParseTime(h); err == nil {
			now := time.Now()
			if sent, err := http.ParseTime(a.header.Get("Date")); err == nil { // The clocks may differ.
				now = sent
			}
			w = at.Sub(now)
		}
	}
	var says struct {
		Seconds      float64 `json:"retry_after"`    // Discord
		Dashed       float64 `json:"retry-after"`    // Zulip
		Milliseconds float64 `json:"retry_after_ms"` // Matrix
		Parameters   struct {
			Seconds float64 `json:"retry_after"`
		} `json:"parameters"` // Telegram
	}
	if json.Unmarshal(a.body, &says) == nil {
		w = max(w, seconds2duration(max(says.Seconds, says.Dashed, says.Milliseconds/1000, says.Parameters.Seconds)))
	}
	return min(max(w, 0), maxWait)
}

// seconds2duration returns at most maxWait, also for numbers that don't fit a duration.
func seconds2duration(s float64) time.Duration {
	if !(s < maxWait.Seconds()) {
		return maxWait
	}
	return time.Duration(max(s, 0) * float64(time.Second))
}

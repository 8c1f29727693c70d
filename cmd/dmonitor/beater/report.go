package beater

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
)

const (
	// nodeTimeout is how long one node may take before the next one is tried.
	nodeTimeout = 5 * time.Second
	firstPause  = time.Second // before all nodes are tried again; it doubles
	longestWait = time.Minute
)

// Reporter sends beats for one check. It is for one goroutine at a time.
type Reporter struct {
	addresses []*url.URL
	retryFor  time.Duration
	client    *http.Client
	first     int // the address that took the last beat
}

// NewReporter returns a Reporter that repeats a result for as long as retryFor. If caFile can't be used, it returns an error, too,
// and the Reporter trusts no certificate.
func NewReporter(addresses []*url.URL, caFile string, retryFor time.Duration) (_ *Reporter, err error) {
	conf := &tls.Config{MinVersion: tls.VersionTLS12}
	if caFile != "" {
		var pem []byte
		conf.RootCAs = x509.NewCertPool()
		if pem, err = os.ReadFile(caFile); err == nil && !conf.RootCAs.AppendCertsFromPEM(pem) {
			err = fmt.Errorf("--ca-file: there is no certificate in %s", caFile)
		}
	}
	return &Reporter{addresses: addresses, retryFor: retryFor, client: &http.Client{
		// A connection from the start of a job would be dead by its end.
		Transport:     &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: conf, DisableKeepAlives: true},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Timeout:       nodeTimeout,
	}}, err
}

// request is one beat.
type request struct {
	suffix string // after the check's address; empty: success
	query  url.Values
	kind   string // the type of the body
	body   []byte
}

func ended(suffix, run string, took time.Duration, kind string, body []byte) request {
	return request{suffix, url.Values{"rid": {run}, "elapsed_ms": {strconv.FormatInt(took.Milliseconds(), 10)}}, kind, body}
}

// Success reports a run that succeeded, and nothing else about it.
func (r *Reporter) Success(ctx context.Context) error {
	return r.deliver(ctx, request{query: url.Values{"rid": {newRunID()}}})
}

// deliver tries all nodes, again and again while that may help. The end of ctx stops only the repetitions: a job that was told to stop
// still has a result.
func (r *Reporter) deliver(ctx context.Context, q request) error {
	end := time.Now().Add(r.retryFor)
	for pause := firstPause; ; pause = min(2*pause, longestWait) {
		again, err := r.tryEach(context.WithoutCancel(ctx), q)
		left := time.Until(end)
		if !again || left <= 0 {
			return err
		}
		if !sleep.For(ctx, min(pause, left)) {
			return err
		}
	}
}

// tryEach tries the nodes in turn until one takes the beat that can share it with the others. Again reports whether another attempt may succeed.
func (r *Reporter) tryEach(ctx context.Context, q request) (again bool, err error) {
	var reasons []string
	taken, first := false, r.first
	for i := range r.addresses {
		n := (first + i) % len(r.addresses)
		got := r.send(ctx, r.addresses[n], q)
		if got.why != "" {
			again, reasons = again || !got.final, append(reasons, r.addresses[n].Host+": "+got.why)
		} else {
			taken, r.first = true, n
			if !got.alone {
				break
			}
		}
	}
	if taken {
		return false, nil
	}
	if len(reasons) == 0 {
		return false, errors.New("nothing was reported: there is no valid address")
	}
	return again, fmt.Errorf("no node took the report: %s", strings.Join(reasons, "; "))
}

// reply is what became of a request to one node.
type reply struct {
	why   string // the node didn't take the beat; empty: it did. It has no text from the server, which may repeat the address.
	final bool   // another attempt wouldn't help
	alone bool   // the node reaches no other one
}

// send sends a beat to one node.
func (r *Reporter) send(ctx context.Context, address *url.URL, q request) (got reply) {
	to := *address
	to.Path, to.RawPath = strings.TrimRight(to.Path, "/")+q.suffix, ""
	query := to.Query()
	maps.Copy(query, q.query)
	if len(r.addresses) > 1 {
		query.Set(beat.AddressesParameter, strconv.Itoa(len(r.addresses)))
	}
	to.RawQuery = query.Encode()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, to.String(), bytes.NewReader(q.body))
	if err != nil {
		return reply{why: "the address is invalid", final: true}
	}
	req.Header.Set("User-Agent", "dmonitor beat")
	if q.kind != "" {
		req.Header.Set("Content-Type", q.kind)
	}
	resp, err := r.client.Do(req)
	if err != nil {
		got.why, got.final = unreached(err)
		return got
	}
	defer resp.Body.Close()
	got.why, got.final = refused(resp)
	got.alone = resp.Header.Get(beat.AloneHeader) != ""
	return got
}

// refused explains a reply; why is empty if the node took the beat.
func refused(resp *http.Response) (why string, final bool) {
	text, _ := io.ReadAll(io.LimitReader(resp.Body, 64))
	switch code, said := resp.StatusCode, strings.TrimSpace(string(text)); {
	case code/100 == 2 && (said == "OK" || said == "Created" || said == ""):
		return "", true
	case code/100 == 2:
		return fmt.Sprintf("status %d, but not the reply OK; is it the check's address?", code), true
	case code == http.StatusNotFound:
		return "it knows no check with this address (404)", true
	case code/100 == 3:
		return fmt.Sprintf("a redirect (%d); write the final address, perhaps with https", code), true
	default:
		return fmt.Sprintf("%d %s", code, http.StatusText(code)), code < 500 && code != http.StatusTooManyRequests && code != http.StatusRequestTimeout
	}
}

// unreached explains an error of the HTTP client, whose own text has the address.
func unreached(err error) (why string, final bool) {
	if e, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return e.Err.Error() + "; --ca-file names other authorities", true
	}
	if e, ok := errors.AsType[net.Error](err); ok && e.Timeout() {
		return "no answer in time", false
	}
	if e, ok := errors.AsType[*net.OpError](err); ok {
		return e.Err.Error(), false
	}
	if errors.Is(err, http.ErrSchemeMismatch) {
		return "it doesn't use TLS; write http instead of https", true
	}
	return "no valid HTTP reply", false
}

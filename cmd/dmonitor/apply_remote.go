package main

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/desk/apply"
	"github.com/dmonitor/dmonitor/internal/desk/backtestdesk"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
	v1 "github.com/dmonitor/dmonitor/services/api/v1"
)

const (
	tokenVariable = proc.Prefix + "TOKEN"
	remoteWait    = apply.Wait + 4*time.Minute // with the time in the node's queue, and for the upload
	remoteDial    = 15 * time.Second
	mostAnswer    = 64 << 20 // bytes; it names every check that changes
)

// remoteNode is a node's API.
type remoteNode struct {
	page   *url.URL
	token  string
	client *http.Client
	warn   func(warning string)
}

// remote returns the node of --url. It reads no other variable than the token, because this machine is no node.
func (c applyCmd) remote(a *app) (n remoteNode, err error) {
	usage := func(text, hint string) (remoteNode, error) {
		return n, hintError{fmt.Errorf("%w: %s", proc.ErrUsage, text), hint}
	}
	if n.page, err = url.Parse(*c.URL); err != nil || n.page.Host == "" || n.page.User != nil || n.page.RawQuery+n.page.Fragment != "" ||
		n.page.Scheme != "https" && n.page.Scheme != "http" {
		return usage("--url is not the address of a node's page", "write for example --url https://monitor.example.com")
	}
	if ip, _ := netip.ParseAddr(n.page.Hostname()); n.page.Scheme == "http" && !ip.IsLoopback() && n.page.Hostname() != "localhost" {
		return usage("--url: plain HTTP would show the token and the files to the network", "use https://; docs/guides/https.md says how a node gets a certificate")
	}
	for _, v := range a.environ {
		if token, ok := strings.CutPrefix(v, tokenVariable+"="); ok {
			n.token = token
		}
	}
	if c.TokenFile != "" {
		text, err := os.ReadFile(c.TokenFile)
		if err != nil { // The error would show a token that is there in place of a name.
			return usage("--token-file: "+errors.Unwrap(err).Error(), "name a file that has the token")
		}
		n.token = string(text)
	}
	n.token = strings.TrimSpace(n.token)
	if !strings.HasPrefix(n.token, "dmonitor-person-") || strings.ContainsAny(n.token, " \t\r\n") {
		return usage("--url needs the token of an admin, in "+tokenVariable+" or in --token-file",
			"on a node, write role: admin into people.d/NAME, and then run: dmonitor creds token NAME")
	}
	conf := &tls.Config{MinVersion: tls.VersionTLS12}
	if c.CAFile != "" {
		pem, _ := os.ReadFile(c.CAFile)
		conf.RootCAs = x509.NewCertPool()
		if !conf.RootCAs.AppendCertsFromPEM(pem) {
			return usage("--ca-file: no certificate can be read from "+c.CAFile, "name a file in PEM")
		}
	}
	n.warn = a.warnOfExpiry
	n.client = &http.Client{
		Transport: &http.Transport{
			Proxy: http.ProxyFromEnvironment, DialContext: (&net.Dialer{Timeout: remoteDial}).DialContext, DisableKeepAlives: true,
			TLSClientConfig: conf, TLSHandshakeTimeout: remoteDial, ExpectContinueTimeout: 5 * time.Second,
		},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Timeout:       remoteWait,
	}
	return n, nil
}

func (n remoteNode) apply(ctx context.Context, r apply.Request) (result apply.Result, err error) {
	body, err := r.Folder.Tar()
	if err != nil {
		return result, err
	}
	to := n.page.JoinPath(v1.Prefix, "config", r.Name)
	to.RawQuery = queryOf(r).Encode()
	request, err := http.NewRequestWithContext(ctx, http.MethodPut, to.String(), bytes.NewReader(body))
	if err != nil {
		return result, fmt.Errorf("send the folder: %w", err)
	}
	// With Expect, a node that refuses the token gets no files.
	request.Header = http.Header{"Authorization": {"Bearer " + n.token}, "Content-Type": {"application/x-tar"}, "Expect": {"100-continue"}}
	answer, err := n.client.Do(request)
	if err == nil {
		defer answer.Body.Close()
		n.warn(answer.Header.Get(access.WarningHeader))
		body, err = io.ReadAll(io.LimitReader(answer.Body, mostAnswer))
	}
	if _, untrusted := errors.AsType[*tls.CertificateVerificationError](err); untrusted {
		return result, hintError{unreachableError{err}, "if your own authority has signed the certificate, name it with --ca-file"}
	} else if err != nil {
		return result, hintError{unreachableError{err}, "try again, or use another node; to apply a folder twice does no harm"}
	}
	result = apply.Refused(apply.Request{}, nil) // Lists that the answer lacks are empty, not nil.
	if json.Unmarshal(body, &result) == nil && result.Source == r.Name && result.Outcome != "" && (result.Error == "") == (answer.StatusCode == http.StatusOK) {
		result.Ignored = append([]string{}, r.Folder.Ignored...)
		return result, n.missingBacktest(r, result)
	}
	return result, n.refusal(answer, result.Error)
}

func queryOf(r apply.Request) url.Values {
	query := url.Values{"dry_run": {strconv.FormatBool(r.DryRun)}, "yes": {strconv.FormatBool(r.Yes)}}
	if !r.Since.IsZero() {
		query.Set("since", r.Since.String())
	}
	return query
}

// missingBacktest returns an error if a node has found a folder valid, and has left out the backtest. That must not look like no difference.
func (n remoteNode) missingBacktest(r apply.Request, result apply.Result) error {
	isValid := result.Outcome != apply.Invalid && result.Outcome != apply.Taken
	if r.Since.IsZero() || !isValid || result.Backtest != nil {
		return nil
	}
	return hintError{backtestFailure(n.page.String() + " has ignored --since"), "does a proxy drop the parameter since? Otherwise, upgrade that node"}
}

// refusal returns the error for an answer that is no result. Text is the error in it, if a node has answered.
func (n remoteNode) refusal(answer *http.Response, text string) error {
	code := answer.StatusCode
	err := fmt.Errorf("%s answers %d %s%s", n.page, code, http.StatusText(code), reason(events.CleanText(text, events.MaxReason)))
	switch to, _ := answer.Location(); {
	case to != nil && code/100 == 3:
		to.RawQuery = ""
		return hintError{err, "nothing was applied, because the token must not follow a redirect. It leads to " + to.Redacted()}
	case strings.HasPrefix(text, backtestdesk.ErrFailed.Error()): // The text has the remedy.
		return unreachableError{err}
	case code >= http.StatusInternalServerError:
		return hintError{unreachableError{err}, "try again, or use another node; to apply a folder twice does no harm"}
	case text == "" && code == http.StatusRequestEntityTooLarge:
		return hintError{err, "does a proxy limit the size of requests?"}
	case text == "":
		return hintError{fmt.Errorf("%w, but not as dmonitor does", err), "--url must be the address of a node's page, and a proxy must pass on " + v1.Prefix}
	case code == http.StatusNotFound:
		return hintError{err, "dmonitor apply needs a newer dmonitor on that node"}
	}
	return err
}

// unreachableError ends the command with the exit code for a bus that can't be reached.
type unreachableError struct{ error }

func (unreachableError) Is(target error) bool { return target == errBusGone }

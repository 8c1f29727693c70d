package plugins

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/net/http/httpproxy"

	"github.com/dmonitor/dmonitor/plugins/internal/web"
)

const (
	// ianaBootstrap lists the RDAP server of each top-level domain (RFC 9224).
	ianaBootstrap = "https://data.iana.org/rdap/dns.json"
	maxRDAP       = 1 << 20 // bytes of an answer; IANA's list has less than a tenth
	maxRDAPHops   = 5       // redirects
)

// registry is a client for RDAP (RFC 7480, RFC 9082).
type registry struct {
	call              *call
	server, bootstrap string
	trust             trust
}

// registration is what a registry says about a domain.
type registration struct {
	source  string    // the server's name
	missing bool      // the domain isn't registered
	expires time.Time // zero: the registry doesn't say
	status  []string
}

// check returns an error for invalid options.
func (r *registry) check() error {
	if r.server != "" && r.call.flags.Changed("bootstrap") {
		return errors.New("use only one of --server and --bootstrap")
	}
	if s := cmp.Or(r.server, r.bootstrap); !isWebURL(s) {
		return fmt.Errorf("%s: want a URL such as https://rdap.example.net/, without a login", quote(withoutLogin(s)))
	}
	return nil
}

func isWebURL(s string) bool {
	u, err := url.Parse(s)
	return err == nil && (u.Scheme == "https" || u.Scheme == "http") && u.Hostname() != "" && u.User == nil
}

// lookUp finds the server for a domain and asks it.
func (r *registry) lookUp(ctx context.Context, name string) (registration, error) {
	client, err := r.client()
	if err != nil {
		return registration{}, err
	}
	server := r.server
	if server == "" {
		list, err := r.list(ctx)
		if err != nil {
			return registration{}, err
		}
		if server, err = serverFor(list, name); err != nil {
			return registration{}, err
		}
	}
	a, err := r.get(ctx, client, strings.TrimSuffix(server, "/")+"/domain/"+name)
	if err != nil {
		return registration{}, err
	}
	switch {
	case a.code == http.StatusNotFound && a.fromRegistry():
		return registration{source: a.host, missing: true}, nil
	case a.code != http.StatusOK:
		return registration{}, a.refusal()
	}
	found, err := parseRegistration(a.body)
	if err != nil {
		return registration{}, fmt.Errorf("%s %w", a.host, err)
	}
	found.source = a.host
	return found, nil
}

// list returns the list of registries.
func (r *registry) list(ctx context.Context) ([]byte, error) {
	client, err := r.client()
	if err != nil {
		return nil, err
	}
	list, err := r.get(ctx, client, r.bootstrap)
	if err == nil && list.code != http.StatusOK {
		err = list.refusal()
	}
	if err != nil {
		return nil, fmt.Errorf("read the list of registries: %w", err)
	}
	return list.body, nil
}

func (r *registry) client() (*http.Client, error) {
	roots, err := r.trust.roots()
	if err != nil {
		return nil, err
	}
	return &http.Client{
		Transport: &http.Transport{
			Proxy: r.proxyFor,
			DialContext: func(ctx context.Context, _, addr string) (net.Conn, error) {
				host, p, _ := net.SplitHostPort(addr)
				port, err := strconv.ParseUint(p, 10, 16)
				if err != nil {
					return nil, fmt.Errorf("port %s: not a number up to 65535", quote(p))
				}
				return r.call.dial(ctx, host, uint16(port))
			},
			TLSClientConfig:   &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12},
			DisableKeepAlives: true, MaxResponseHeaderBytes: web.MaxHeader,
		},
		CheckRedirect: func(next *http.Request, before []*http.Request) error {
			switch {
			case len(before) > maxRDAPHops:
				return fmt.Errorf("more than %d redirects", maxRDAPHops)
			case next.URL.Scheme != "https" && before[len(before)-1].URL.Scheme == "https":
				return errors.New("a redirect leads to a server without TLS")
			}
			return nil
		},
	}, nil
}

// proxyFor returns the proxy that the environment names for a request; nil if there is none. A server that an editor has named gets none: a
// proxy would connect to addresses that editors.yaml denies.
func (r *registry) proxyFor(req *http.Request) (*url.URL, error) {
	var c httpproxy.Config
	if r.call.limits == nil || r.server == "" && !r.call.flags.Changed("bootstrap") {
		variable := func(name string) string { return cmp.Or(r.call.env(name), r.call.env(strings.ToLower(name))) }
		c = httpproxy.Config{HTTPSProxy: variable("HTTPS_PROXY"), HTTPProxy: variable("HTTP_PROXY"), NoProxy: variable("NO_PROXY")}
	}
	through, err := c.ProxyFunc()(req.URL)
	if err != nil {
		return nil, errors.New("HTTPS_PROXY or HTTP_PROXY is no URL") // The error would have the password.
	}
	return through, nil
}

// rdapAnswer is a response that has been read.
type rdapAnswer struct {
	host         string // after redirects
	code         int
	status, kind string
	body         []byte
}

// get returns a response, whatever its status is.
func (r *registry) get(ctx context.Context, client *http.Client, address string) (rdapAnswer, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return rdapAnswer{}, err
	}
	req.Header.Set("Accept", "application/rdap+json, application/json")
	req.Header.Set("User-Agent", "dmonitor "+r.call.plugin.name)
	var body []byte
	resp, err := client.Do(req)
	if err == nil {
		defer resp.Body.Close()
		body, err = io.ReadAll(io.LimitReader(resp.Body, maxRDAP+1))
	}
	if u, ok := errors.AsType[*url.Error](err); ok {
		err = u.Err
	}
	switch {
	case timedOut(err):
		return rdapAnswer{}, fmt.Errorf("%s didn't answer within %s", req.URL.Host, fineSpan(r.call.budget))
	case err != nil:
		return rdapAnswer{}, fmt.Errorf("ask %s: %w", req.URL.Host, err)
	case len(body) > maxRDAP:
		return rdapAnswer{}, fmt.Errorf("the answer of %s has more than %d KiB", req.URL.Host, maxRDAP>>10)
	}
	return rdapAnswer{resp.Request.URL.Host, resp.StatusCode, resp.Status, resp.Header.Get("Content-Type"), body}, nil
}

// fromRegistry reports whether an error comes from an RDAP server, and not from a web server or a gateway that doesn't know the path. Some
// registries send no body.
func (a rdapAnswer) fromRegistry() bool {
	if strings.Contains(a.kind, "html") {
		return false
	}
	body := strings.TrimSpace(string(a.body))
	return body == "" || strings.Contains(a.kind, "rdap") || mentions(body, "errorcode", "rdapconformance")
}

// refusal returns the error for a status that brings no data.
func (a rdapAnswer) refusal() error {
	if a.code == http.StatusTooManyRequests {
		return fmt.Errorf("%s limits the rate of requests (429); use a longer interval or fewer nodes", a.host)
	}
	return fmt.Errorf("%s answered %s", a.host, quote(a.status))
}

// serverFor returns the server in a bootstrap file whose suffix matches the most labels of the name. It prefers one with TLS.
func serverFor(bootstrap []byte, name string) (string, error) {
	var file struct{ Services [][][]string }
	if err := json.Unmarshal(bootstrap, &file); err != nil || len(file.Services) == 0 {
		return "", fmt.Errorf("the list of registries is no RDAP bootstrap file: it begins with %s", quote(string(bootstrap)))
	}
	var best, longest string
	for _, s := range file.Services {
		if len(s) < 2 {
			continue
		}
		servers := slices.DeleteFunc(s[1], func(u string) bool { return !isWebURL(u) })
		for _, suffix := range s[0] {
			if len(servers) > 0 && len(suffix) > len(longest) && strings.HasSuffix("."+name, "."+strings.ToLower(suffix)) {
				secure := slices.IndexFunc(servers, func(u string) bool { return strings.HasPrefix(u, "https:") })
				best, longest = servers[max(secure, 0)], suffix
			}
		}
	}
	if best == "" {
		return "", fmt.Errorf("the list of registries has no RDAP server for .%s; if there is one, name it with --server",
			name[strings.LastIndexByte(name, '.')+1:])
	}
	return best, nil
}

// parseRegistration reads a domain object (RFC 9083, section 5.3). If it has several expiry dates, the earliest one counts.
func parseRegistration(body []byte) (registration, error) {
	var object struct {
		ObjectClassName string
		Status          []string
		Events          []struct{ EventAction, EventDate string }
	}
	err := json.Unmarshal(body, &object)
	if err != nil || !strings.EqualFold(object.ObjectClassName, "domain") && (object.ObjectClassName != "" || object.Events == nil) {
		return registration{}, fmt.Errorf("sent no domain's data, but %s", quote(string(body)))
	}
	r := registration{status: object.Status}
	for _, e := range object.Events {
		if !slices.Contains([]string{"expiration", "registrar expiration", "record expires"}, strings.ToLower(e.EventAction)) {
			continue
		}
		at, ok := parseRDAPDate(e.EventDate)
		if !ok {
			return registration{}, fmt.Errorf("sent an expiry date that makes no sense: %s", quote(e.EventDate))
		}
		if r.expires.IsZero() || at.Before(r.expires) {
			r.expires = at
		}
	}
	return r, nil
}

// parseRDAPDate accepts RFC 3339 and the forms of registries that deviate. Dates from before the first domain are placeholders.
func parseRDAPDate(s string) (time.Time, bool) {
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04:05Z0700", "2006-01-02T15:04:05", time.DateTime, time.DateOnly} {
		if t, err := time.Parse(layout, s); err == nil {
			return t, t.Year() >= 1985
		}
	}
	return time.Time{}, false
}

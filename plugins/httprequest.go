package plugins

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
)

// texts is the value of an option that may be repeated. That of pflag needs a CSV writer for its default.
type texts []string

// Set implements pflag.Value.
func (t *texts) Set(s string) error {
	*t = append(*t, s)
	return nil
}

// String implements pflag.Value.
func (*texts) String() string { return "" }

// Type implements pflag.Value; it names the value in --help.
func (*texts) Type() string { return "stringArray" }

// exchange returns the transport for the requests. It opens a connection for each request, always to the host, whatever name
// the request has.
func (w *httpCheck) exchange() (*exchange, error) {
	if !w.tls.on && w.trust.caFile == "" && !w.ownCert.given() {
		return &exchange{web: w}, nil // Only a redirect can lead to TLS.
	}
	conf, err := w.tlsConfig()
	return &exchange{web: w, conf: conf}, err
}

// tlsConfig returns what all TLS connections of a run have in common.
func (w *httpCheck) tlsConfig() (*tls.Config, error) {
	conf, err := w.trust.config()
	if err != nil {
		return nil, err
	}
	if w.tls.min != 0 {
		conf.MinVersion, conf.MaxVersion = w.tls.min, w.tls.max
	}
	conf.Renegotiation = tls.RenegotiateFreelyAsClient // some servers ask for a certificate only after the request
	return conf, w.ownCert.addTo(conf)
}

// dial connects to the host of the request, or to --address if that is the checked host.
func (w *httpCheck) dial(ctx context.Context, addr string) (net.Conn, error) {
	host, p, err := net.SplitHostPort(addr)
	if err != nil {
		return nil, err
	}
	port, err := strconv.ParseUint(p, 10, 16)
	if err != nil {
		return nil, fmt.Errorf("port %s: not a number up to 65535", quote(p))
	}
	if strings.EqualFold(host, w.call.host) || w.redirects.sticky() {
		host = cmp.Or(w.addr, w.call.host)
	}
	if w.redirects == "stickyport" {
		port = uint64(w.firstPort())
	}
	return w.call.dial(ctx, host, uint16(port))
}

// firstPort returns the port of the first request.
func (w *httpCheck) firstPort() uint16 {
	switch {
	case w.port != 0:
		return w.port
	case w.tls.on:
		return 443
	}
	return 80
}

// request returns the first request, without the login. The error is about invalid options.
func (w *httpCheck) request(ctx context.Context) (*http.Request, error) {
	u, err := url.ParseRequestURI(w.path)
	if err != nil || !strings.HasPrefix(w.path, "/") {
		return nil, fmt.Errorf("path %s: want one that starts with /", quote(withoutLogin(w.path)))
	}
	u.Scheme, u.Host = "http", w.call.host
	if strings.Contains(u.Host, ":") {
		u.Host = "[" + u.Host + "]"
	}
	if w.tls.on {
		u.Scheme = "https"
	}
	if w.port != 0 {
		u.Host += ":" + strconv.Itoa(int(w.port))
	}
	w.asked = u
	w.waitFor(connection)
	method := http.MethodGet
	if w.post != "" {
		method = http.MethodPost
	}
	req, err := http.NewRequestWithContext(ctx, cmp.Or(w.method, method), u.String(), strings.NewReader(w.post))
	if err != nil {
		return nil, err
	}
	if w.post != "" {
		req.Header.Set("Content-Type", w.contentType)
	}
	req.Header.Set("User-Agent", w.agent)
	return req, addHeaders(req, w.headers)
}

func addHeaders(req *http.Request, headers texts) error {
	given := http.Header{}
	for _, h := range headers {
		name, value, ok := strings.Cut(h, ":")
		if !ok {
			return fmt.Errorf("header %s: want Name: value", quote(h))
		}
		if strings.EqualFold(name, "Host") {
			req.Host = strings.TrimSpace(value)
		}
		given.Add(name, strings.TrimSpace(value))
	}
	maps.Copy(req.Header, given) // instead of ours
	return nil
}

// authorize adds the login to a request, if there is one.
func (s *loginSource) authorize(req *http.Request) error {
	if !s.given() {
		return nil
	}
	secret, err := s.read()
	if err != nil {
		return err
	}
	if _, given := req.Header["Authorization"]; given { // --header wins
		return nil
	}
	if strings.HasPrefix(secret, "Bearer ") {
		req.Header.Set("Authorization", secret)
		return nil
	}
	name, password, ok := strings.Cut(secret, ":")
	if !ok {
		return own(`the first line of the %s is neither "user:password" nor "Bearer TOKEN"`, s.origin())
	}
	req.SetBasicAuth(name, password)
	return nil
}

func (w *httpCheck) waitFor(stage string) { w.stage.Store(&stage) }

// tlsUse is whether to use TLS, and which versions; 0 is the library's default.
type tlsUse struct {
	on       bool
	min, max uint16
	text     string
}

// Set implements pflag.Value: "true", "false", or a version, followed by + to allow newer ones.
func (u *tlsUse) Set(s string) error {
	version, orNewer := strings.CutSuffix(s, "+")
	*u = tlsUse{on: true, text: s}
	switch version {
	case "true", "false":
		u.on = s == "true"
		if orNewer {
			return fmt.Errorf("TLS version %s: want one such as 1.2 or 1.2+", quote(s))
		}
		return nil
	case "1", "1.0":
		u.min = tls.VersionTLS10
	case "1.1":
		u.min = tls.VersionTLS11
	case "1.2":
		u.min = tls.VersionTLS12
	case "1.3":
		u.min = tls.VersionTLS13
	case "2", "3":
		return fmt.Errorf("SSL version %s is not spoken here, nor should it be anywhere", version)
	default:
		return fmt.Errorf("TLS version %s: want one such as 1.2 or 1.2+", quote(s))
	}
	if !orNewer {
		u.max = u.min
	}
	return nil
}

// String implements pflag.Value.
func (u *tlsUse) String() string { return u.text }

// Type implements pflag.Value; it names the value in --help.
func (u *tlsUse) Type() string { return "version" }

package confdir

import (
	"cmp"
	"crypto/x509"
	"encoding/pem"
	"net/mail"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// httpsKeys are the keys of cluster.yaml about certificates by ACME. The others do nothing without the first.
var httpsKeys = []string{"https", "acme_url", "acme_root", "acme_email", "acme_skip", "http_port", "https_port"}

const mostRoots = 16 << 10 // bytes

// https reads those keys. page is the address of the page. The result is nil unless https is auto.
func (l *lines) https(fields []field, page string) *events.HTTPS {
	var h events.HTTPS
	auto, last := 0, 0 // lines
	for _, f := range fields {
		switch f.key {
		case "https":
			if text := l.word(f); text == "auto" {
				auto = f.line
			} else if text != Off && text != "" {
				l.report(f.line, "https: want auto or off", "for a certificate of your own, set DMONITOR_HTTP_CERT and DMONITOR_HTTP_KEY")
			}
		case "acme_url":
			h.Authority = l.authority(f)
		case "acme_root":
			h.Root = l.roots(f)
		case "acme_email":
			h.Contact = l.word(f)
			if a, err := mail.ParseAddress(h.Contact); h.Contact != "" && (err != nil || a.Address != h.Contact) {
				l.report(f.line, "acme_email: want one mail address", "write for example ops@example.com")
			}
		case "acme_skip":
			h.Skip = l.skipped(f)
		case "http_port":
			h.HTTPPort, last = l.webPort(f), f.line
		case "https_port":
			h.HTTPSPort, last = l.webPort(f), f.line
		}
	}
	if cmp.Or(h.HTTPPort, 80) == cmp.Or(h.HTTPSPort, 443) {
		l.report(last, "http_port and https_port are the same", "the defaults are 80 and 443")
	}
	if auto == 0 {
		return nil
	}
	if !getsCertificate(page, h.Skip) {
		l.report(auto, "https: auto needs a url with https, a name in ASCII and no path", "write for example url: https://monitor.example.com")
	}
	return &h
}

// getsCertificate reports whether https: auto can serve an address. One that is empty, or whose name is skipped, needs nothing.
func getsCertificate(address string, skip []string) bool {
	u, err := url.Parse(address)
	if err != nil || address == "" || slices.Contains(skip, strings.ToLower(u.Hostname())) {
		return true
	}
	_, err = netip.ParseAddr(u.Hostname())
	isName := err != nil && events.ValidateHost(u.Hostname()) == nil
	return isName && u.Scheme == "https" && u.Path == ""
}

func (l *lines) authority(f field) string {
	const remedy = "write for example https://ca.example.com/acme/directory"
	text := l.word(f)
	if text == "" {
		return ""
	}
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "https" || u.Hostname() == "" || u.User != nil {
		l.report(f.line, "acme_url: not the address of an authority's directory", remedy)
	} else if err := setting.ValidatePort(u); err != nil {
		l.report(f.line, "acme_url: "+err.Error(), remedy)
	}
	return text
}

// roots returns the certificates in a value, in PEM. They travel with the file, because a new node has no other files.
func (l *lines) roots(f field) string {
	s, ok := l.one(f)
	if !ok {
		return ""
	}
	var all []byte
	for block, rest := pem.Decode([]byte(s.text)); block != nil; block, rest = pem.Decode(rest) {
		if _, err := x509.ParseCertificate(block.Bytes); err != nil {
			all = nil
			break
		}
		all = append(all, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: block.Bytes})...)
	}
	if len(all) == 0 || len(all) > mostRoots {
		l.report(f.line, "acme_root: want certificates in PEM, 16 KiB at most", "write acme_root: | and below it, indented, the lines of the root certificate")
	}
	return string(all)
}

func (l *lines) skipped(f field) (names []string) {
	for _, v := range f.vals {
		if events.ValidateHost(v.text) != nil || len(names) == events.MaxList {
			l.report(v.line, "acme_skip: want a short list of host names", "write for example [status.example.com]")
			return nil
		}
		names = append(names, strings.ToLower(v.text))
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

func (l *lines) webPort(f field) int {
	text := l.word(f)
	port, err := strconv.ParseUint(text, 10, 16)
	if text != "" && (err != nil || port == 0) {
		l.report(f.line, f.key+": want a port from 1 to 65535", "")
		return 0
	}
	return int(port)
}

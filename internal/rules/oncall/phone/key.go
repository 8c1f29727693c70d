package phone

import (
	"crypto/hmac"
	"crypto/sha1" //nolint:gosec // Twilio signs with it, in an HMAC.
	"encoding/base64"
	"maps"
	"net/netip"
	"net/url"
	"slices"
	"strings"
)

// KeyPath begins the addresses of the page to which Twilio sends a key. A token follows, which names the call.
const KeyPath = "/ack/call/"

// KeyAddress returns that address.
func KeyAddress(page, token string) string { return strings.TrimSuffix(page, "/") + KeyPath + token }

// mostPage is the length of the longest address that leaves room for the words of a call.
const mostPage = 200

// privateDomains exist only inside a network.
var privateDomains = []string{"localhost", "local", "localdomain", "internal", "intranet", "lan", "home", "corp", "private", "home.arpa", "test", "invalid"}

// IsPublic reports whether Twilio can probably reach the page's address. has are the IP addresses of its name, if they are known.
func IsPublic(page string, has []netip.Addr) bool {
	u, err := url.Parse(page)
	if err != nil || len(page) > mostPage {
		return false
	}
	host := strings.TrimSuffix(strings.ToLower(u.Hostname()), ".")
	if ip, err := netip.ParseAddr(host); err == nil {
		return isPublic(ip)
	}
	private := func(domain string) bool { return strings.HasSuffix(host, "."+domain) }
	return strings.Contains(host, ".") && !slices.ContainsFunc(privateDomains, private) && (len(has) == 0 || slices.ContainsFunc(has, isPublic))
}

// shared are the addresses of carriers' NAT, which VPNs such as Tailscale use.
var shared = netip.MustParsePrefix("100.64.0.0/10")

func isPublic(ip netip.Addr) bool {
	return ip.IsGlobalUnicast() && !ip.IsPrivate() && !shared.Contains(ip.Unmap())
}

// IsSigned reports whether X-Twilio-Signature proves that Twilio has sent a form to an address. That is the address which Twilio was given,
// not what a proxy has made of it. Twilio signs it without a login, and with or without its port.
func IsSigned(signature, authToken, address string, form url.Values) bool {
	u, err := url.Parse(address)
	if err != nil || authToken == "" {
		return false
	}
	var fields strings.Builder
	for _, name := range slices.Sorted(maps.Keys(form)) {
		for _, value := range slices.Compact(slices.Sorted(slices.Values(form[name]))) {
			fields.WriteString(name + value)
		}
	}
	hosts := []string{u.Host, strings.TrimSuffix(u.Host, ":"+u.Port())}
	if u.Port() == "" {
		hosts[1] += map[string]string{"http": ":80", "https": ":443"}[u.Scheme]
	}
	u.User = nil
	for _, u.Host = range hosts {
		mac := hmac.New(sha1.New, []byte(authToken))
		mac.Write([]byte(u.String() + fields.String()))
		if hmac.Equal([]byte(signature), []byte(base64.StdEncoding.EncodeToString(mac.Sum(nil)))) {
			return true
		}
	}
	return false
}

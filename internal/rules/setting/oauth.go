package setting

import (
	"errors"
	"net/netip"
	"net/url"
	"strings"
)

// ValidateTokenURL checks the address at which a client gets OAuth tokens. The client's secret goes there, so it needs TLS unless it is on
// this host. The error doesn't quote the address.
func ValidateTokenURL(address string) error {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "https" && u.Scheme != "http" || u.Hostname() == "" || u.Fragment != "" || strings.ContainsAny(address, " <>{}") {
		return errors.New("want an address such as https://login.microsoftonline.com/TENANT/oauth2/v2.0/token, with your tenant's id")
	}
	ip, _ := netip.ParseAddr(u.Hostname()) // zero for a name
	onThisHost := ip.Unmap().IsLoopback() || strings.EqualFold(u.Hostname(), "localhost")
	switch {
	case u.User != nil:
		return errors.New("has a login; write it as client_id and client_secret")
	case u.Scheme == "http" && !onThisHost:
		return errors.New("http would send the client secret in the clear; use https")
	}
	return ValidatePort(u)
}

package setting

import (
	"errors"
	"net/url"
	"strings"
	"unicode"
)

// ValidateHeartbeat checks the address of the outgoing heartbeat, as people paste it into a file or at a terminal. The error doesn't
// repeat the address, which is a secret.
func ValidateHeartbeat(address string) error {
	u, err := url.Parse(address)
	if err != nil || !isWebAddress(u) {
		return errors.New("this is no address to send a heartbeat to: want https://host/path, or http://")
	}
	if strings.ContainsFunc(address, isUnseen) {
		return errors.New("the address has a space or an invisible character; paste only the address")
	}
	return ValidatePort(u)
}

// isWebAddress reports whether an address has http or https, and a host.
func isWebAddress(u *url.URL) bool {
	isWeb := u.Scheme == "http" || u.Scheme == "https"
	return isWeb && u.Hostname() != ""
}

func isUnseen(r rune) bool { return unicode.IsSpace(r) || !unicode.IsPrint(r) }

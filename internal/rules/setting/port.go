package setting

import (
	"errors"
	"net/url"
	"strconv"
)

// ValidatePort returns an error if an address has a port to which nobody can connect. url.Parse accepts any digits. The error doesn't
// repeat the address, which may be a secret.
func ValidatePort(u *url.URL) error {
	if u.Port() == "" || IsPort(u.Port()) {
		return nil
	}
	return errors.New("the port is not 1 to 65535")
}

// IsPort reports whether a text is a number from 1 to 65535.
func IsPort(text string) bool {
	port, err := strconv.ParseUint(text, 10, 16)
	return err == nil && port != 0
}

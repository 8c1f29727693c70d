package beat

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The paths under which nodes receive beats: as Healthchecks does, and as Uptime Kuma does.
const (
	PingPath = "/ping/"
	PushPath = "/api/push/"
)

// A job that has the addresses of several nodes gives their number as the parameter AddressesParameter. A node that reaches no other one
// replies with AloneHeader: it has stored the beat, but the job should report to the next node, too.
const (
	AddressesParameter = "addresses"
	AloneHeader        = "Ping-Node-Alone"
)

// Limits of an id, and of the secret from which addresses are derived, in bytes.
const (
	minID     = 10
	maxID     = 128
	minSecret = 16
)

// Key returns the part of an address that lets a host report for its own checks. Crontabs contain it, so it must never change.
func Key(secret []byte, host string) string {
	mac := hmac.New(sha256.New, secret)
	mac.Write([]byte("dmonitor beat " + strings.ToLower(host)))
	return hex.EncodeToString(mac.Sum(nil)[:16])
}

// Path returns the path of a check's address.
func Path(secret []byte, c events.Check) string { return PingPath + Key(secret, c.Host) + "/" + c.Test }

// ValidateID returns nil for an address that a job may bring from another tool: a token, or a token, a slash and a name. The error
// doesn't contain the id.
func ValidateID(id string) error {
	token, name, named := strings.Cut(id, "/")
	switch {
	case !isToken(token) || named && !isToken(name):
		return errors.New("want letters, digits, - and _, with one / at most")
	case len(token) < minID:
		return fmt.Errorf("%s can be guessed, at least %d are needed", events.Count(len(token), "character"), minID)
	case len(id) > maxID:
		return fmt.Errorf("%d characters, at most %d are allowed", len(id), maxID)
	}
	return nil
}

func isToken(s string) bool {
	return s != "" && !strings.ContainsFunc(s, func(r rune) bool {
		return r > 'z' || !isLetter(byte(r)) && (r < '0' || r > '9') && r != '-' && r != '_'
	})
}

// HashID returns what stands for an id on the bus. Upper and lower case are the same in a UUID.
func HashID(id string) string {
	if len(id) == 36 && strings.Count(id, "-") == 4 {
		id = strings.ToLower(id)
	}
	sum := sha256.Sum256([]byte("dmonitor beat id " + id))
	return hex.EncodeToString(sum[:16])
}

// ValidateSecret returns an error for a secret that is too short to derive addresses from.
func ValidateSecret(secret events.SecretValue) error {
	if len(secret.Reveal()) < minSecret {
		return fmt.Errorf("the secret %s can be guessed: at least %d characters are needed", events.BeatSecret, minSecret)
	}
	return nil
}

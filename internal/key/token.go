package key

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base32"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// How long tokens are valid. Browsers and password managers store them, so none is valid forever.
const (
	TokenLife    = 90 * 24 * time.Hour  // the default
	MaxTokenLife = 366 * 24 * time.Hour // also a leap year
)

// The text of a token is one word of readable fields with dots between them: tokenPrefix, the operator's name, when it was issued and
// when it expires (seconds since 1970), the fingerprint of the cluster key, and the proof, a MAC over everything before it.
const (
	tokenPrefix = "dmonitor-token-1"
	// personPrefix is for people in people.d. Nodes that know no roles refuse it.
	personPrefix = "dmonitor-person-1"
	tokenFields  = 6
	maxPasted    = 256 // bytes; a token with the longest name has 165
)

// ErrNotToken is returned for a text that is not exactly as a key made it.
var ErrNotToken = errors.New("this is not a whole token: want all of the line that `dmonitor creds token NAME` prints")

// Token returns the text with which an operator logs in on the page: one line, valid until expires and never longer than
// MaxTokenLife. Anyone who has it can log in.
func (r *Ring) Token(name string, now, expires time.Time) (string, error) {
	return r.token(tokenPrefix, name, now, expires)
}

// PersonToken is Token for somebody with a file in people.d. It is worth what that file says, and nothing without it.
func (r *Ring) PersonToken(name string, now, expires time.Time) (string, error) {
	return r.token(personPrefix, name, now, expires)
}

func (r *Ring) token(prefix, name string, now, expires time.Time) (string, error) {
	k, err := r.inUse()
	if err == nil {
		err = events.ValidateCredential(events.CredentialOperator, name)
	}
	switch life := expires.Sub(now); {
	case err != nil:
	case life <= 0:
		err = fmt.Errorf("it would expire at %s, which is past", expires.UTC().Format(time.RFC3339))
	case life > MaxTokenLife:
		err = fmt.Errorf("it would be good for %.0f days, and a token is good for a year at most", life.Hours()/24)
	}
	if err != nil {
		return "", fmt.Errorf("make a token: %w", err)
	}
	text := fmt.Sprintf("%s.%s.%d.%d.%s", prefix, name, now.Unix(), expires.Unix(), k.id)
	return text + "." + k.proof(text), nil
}

// CheckToken returns the operator's credential for a token, without a User. Any key of the ring may have made it. The errors
// are for the person who pasted the text: ErrNotToken, ErrIssuer, or ErrExpired, with which it also returns the credential.
// It doesn't know who was revoked; events.Catalog.Revoked does, as for any credential.
func (r *Ring) CheckToken(text string, now time.Time) (Credential, error) {
	return r.checkTokenOf(tokenPrefix, text, now)
}

// CheckPersonToken is CheckToken for a token of PersonToken. Neither accepts the tokens of the other.
func (r *Ring) CheckPersonToken(text string, now time.Time) (Credential, error) {
	return r.checkTokenOf(personPrefix, text, now)
}

func (r *Ring) checkTokenOf(prefix, text string, now time.Time) (Credential, error) {
	c, err := r.checkToken(prefix, text, now)
	if err != nil {
		return c, fmt.Errorf("check the token: %w", err)
	}
	return c, nil
}

func (r *Ring) checkToken(prefix, text string, now time.Time) (Credential, error) {
	none := Credential{}
	if len(text) > maxPasted {
		return none, ErrNotToken
	}
	text = strings.TrimSpace(text)
	f := strings.Split(text, ".")
	if len(f) != tokenFields || f[0] != prefix {
		return none, ErrNotToken
	}
	k := r.byID(f[4])
	if k == nil {
		return none, ErrIssuer
	}
	said, proof := text[:strings.LastIndexByte(text, '.')], f[5]
	if !hmac.Equal([]byte(proof), []byte(k.proof(said))) {
		return none, ErrNotToken
	}
	issued, err := strconv.ParseInt(f[2], 10, 64)
	expires, err2 := strconv.ParseInt(f[3], 10, 64)
	if err != nil || err2 != nil {
		return none, ErrNotToken
	}
	c := Credential{
		Kind: events.CredentialOperator, Name: f[1], KeyID: k.id,
		Issued: time.Unix(issued, 0).UTC(), Expires: time.Unix(expires, 0).UTC(),
	}
	if !now.Before(c.Expires) {
		return c, ErrExpired
	}
	return c, nil
}

// proof returns the MAC of a token's other fields, as text.
func (k *derived) proof(said string) string {
	mac := hmac.New(sha256.New, k.tokens)
	mac.Write([]byte(said))
	return strings.ToLower(base32.StdEncoding.WithPadding(base32.NoPadding).EncodeToString(mac.Sum(nil)))
}

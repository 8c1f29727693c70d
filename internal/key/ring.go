package key

import (
	"crypto/cipher"
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base32"
	"fmt"
	"strings"

	"github.com/nats-io/nkeys"
)

// Ring holds what is derived from the keys of a file. It is immutable; a changed file makes another ring. A nil Ring has no
// keys and trusts nobody.
type Ring struct {
	keys []*derived
	own  int // how many of the last keys are a node's own, and in no other node's ring
}

// Source returns the ring in force. It is called at each handshake, from any goroutine, so that keys change without a
// restart. It returns nil while there is none.
type Source func() *Ring

// derived holds what is derived from one key.
type derived struct {
	id      string
	routes  authority
	clients authority
	account nkeys.KeyPair // signs credentials
	issuer  string        // its public half, as in a credential
	tokens  []byte        // proves tokens
	answers []byte        // proves the tokens in notifications
	sites   []byte        // proves where nodes are
	sealer  cipher.AEAD   // encrypts secrets
	nonces  []byte        // computes their nonces
}

// The labels separate the purposes: what is derived for one is useless for another. They are part of the format, so a
// changed label makes another key.
const (
	labelRoutes  = "dmonitor key 1: route authority"
	labelClients = "dmonitor key 1: client authority"
	labelAccount = "dmonitor key 1: account"
	labelTokens  = "dmonitor key 1: tokens"
	labelAnswers = "dmonitor key 1: answers"
	labelSites   = "dmonitor key 1: sites"
	labelSecrets = "dmonitor key 1: secrets"
	labelNonces  = "dmonitor key 1: nonces of secrets"
)

func derive(secret []byte) (*derived, error) {
	k := &derived{}
	seed, err := expand(secret, labelAccount)
	if err != nil {
		return nil, err
	}
	if k.account, err = nkeys.FromRawSeed(nkeys.PrefixByteAccount, seed); err != nil {
		return nil, fmt.Errorf("derive the account: %w", err)
	}
	if k.issuer, err = k.account.PublicKey(); err != nil {
		return nil, fmt.Errorf("derive the account: %w", err)
	}
	k.id = fingerprint(k.issuer)
	if k.tokens, err = expand(secret, labelTokens); err != nil {
		return nil, err
	}
	if k.answers, err = expand(secret, labelAnswers); err != nil {
		return nil, err
	}
	if k.sites, err = expand(secret, labelSites); err != nil {
		return nil, err
	}
	if k.sealer, err = newSealer(secret); err != nil {
		return nil, err
	}
	if k.nonces, err = expand(secret, labelNonces); err != nil {
		return nil, err
	}
	if k.routes, err = newAuthority(secret, labelRoutes, "dmonitor routes "+k.id); err != nil {
		return nil, err
	}
	if k.clients, err = newAuthority(secret, labelClients, "dmonitor clients "+k.id); err != nil {
		return nil, err
	}
	return k, nil
}

// expand derives 32 bytes for one purpose.
func expand(secret []byte, label string) ([]byte, error) {
	out, err := hkdf.Key(sha256.New, secret, nil, label, ed25519.SeedSize)
	if err != nil {
		return nil, fmt.Errorf("derive from the key: %w", err)
	}
	return out, nil
}

// fingerprint returns the short name of a key. It is derived from the issuer, which every credential shows anyway: 40 bits,
// enough to distinguish the few keys of a cluster, and useless for access.
func fingerprint(issuer string) string {
	sum := sha256.Sum256([]byte("dmonitor key fingerprint\x00" + issuer))
	return strings.ToLower(base32.StdEncoding.EncodeToString(sum[:5]))
}

// IDs returns the fingerprints of the keys, the one in use first.
func (r *Ring) IDs() []string {
	var out []string
	if r != nil {
		for _, k := range r.keys {
			out = append(out, k.id)
		}
	}
	return out
}

// Accepts reports whether the ring has a key with this fingerprint.
func (r *Ring) Accepts(id string) bool { return r.byID(id) != nil }

// byID returns the key with this fingerprint, nil if there is none.
func (r *Ring) byID(id string) *derived {
	if r != nil {
		for _, k := range r.keys {
			if k.id == id {
				return k
			}
		}
	}
	return nil
}

// String returns the fingerprints, so that no key is ever printed.
func (r *Ring) String() string { return strings.Join(r.IDs(), " ") }

// GoString does the same for "%#v", which would print the keys.
func (r *Ring) GoString() string { return "key.Ring(" + r.String() + ")" }

// inUse returns the first key.
func (r *Ring) inUse() (*derived, error) {
	if r == nil || len(r.keys) == 0 {
		return nil, errNoKey
	}
	return r.keys[0], nil
}

// RouteCAs returns the authorities of the routes, that of the key in use first.
func (r *Ring) RouteCAs() []*x509.Certificate {
	return r.authorities(func(k *derived) authority { return k.routes })
}

// ClientCAs returns the authorities of the clients' port, that of the key in use first.
func (r *Ring) ClientCAs() []*x509.Certificate {
	return r.authorities(func(k *derived) authority { return k.clients })
}

func (r *Ring) authorities(of func(*derived) authority) []*x509.Certificate {
	var out []*x509.Certificate
	if r != nil {
		for _, k := range r.keys {
			out = append(out, of(k).cert)
		}
	}
	return out
}

package key

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
)

// The text of a sealed secret is sealedPrefix, the fingerprint of the cluster key, and the nonce with the encrypted bytes, with dots
// between them.
const sealedPrefix = "dmonitor-sealed-1"

// ErrSealed is returned for a text that no key of the ring opens: it was changed, or sealed for something else.
var ErrSealed = errors.New("it was changed, or encrypted for something else")

// Seal encrypts a secret with the key in use, for all that have this key. Only Open with the same context returns it, so it can't be moved
// to another place. The same secret gives the same text: otherwise each start would look like a change. Somebody who sees two texts with the same
// context learns whether the secrets are the same, and how long they are.
func (r *Ring) Seal(plain []byte, context string) (string, error) {
	k, err := r.inUse()
	if err != nil {
		return "", fmt.Errorf("encrypt a secret: %w", err)
	}
	nonce := k.nonce(plain, context)
	return sealedPrefix + "." + k.id + "." + base64.RawURLEncoding.EncodeToString(k.sealer.Seal(nonce, nonce, plain, []byte(context))), nil
}

// Open returns a secret that Seal encrypted with any key of the ring. The error is ErrIssuer if the ring doesn't have that key.
func (r *Ring) Open(sealed, context string) ([]byte, error) {
	plain, err := r.open(sealed, context)
	if err != nil {
		return nil, fmt.Errorf("decrypt a secret: %w", err)
	}
	return plain, nil
}

func (r *Ring) open(sealed, context string) ([]byte, error) {
	id := SealedBy(sealed)
	if id == "" {
		return nil, ErrSealed
	}
	k := r.byID(id)
	if k == nil {
		return nil, ErrIssuer
	}
	data, err := base64.RawURLEncoding.Strict().DecodeString(sealed[strings.LastIndexByte(sealed, '.')+1:])
	if err != nil || len(data) < k.sealer.NonceSize() {
		return nil, ErrSealed
	}
	nonce := data[:k.sealer.NonceSize()]
	plain, err := k.sealer.Open(nil, nonce, data[len(nonce):], []byte(context))
	if err != nil {
		return nil, ErrSealed
	}
	return plain, nil
}

// SealedBy returns the fingerprint of the key that a text of Seal was encrypted with, "" for any other text.
func SealedBy(sealed string) string {
	prefix, rest, _ := strings.Cut(sealed, ".")
	id, data, ok := strings.Cut(rest, ".")
	if !ok || prefix != sealedPrefix || data == "" || strings.Contains(data, ".") {
		return ""
	}
	return id
}

// nonce computes the nonce from everything that is encrypted or authenticated. So a nonce never serves two different texts, which would
// reveal both.
func (k *derived) nonce(plain []byte, context string) []byte {
	mac := hmac.New(sha256.New, k.nonces)
	_ = binary.Write(mac, binary.BigEndian, uint64(len(context))) // a hash never fails
	mac.Write([]byte(context))
	mac.Write(plain)
	return mac.Sum(nil)[:k.sealer.NonceSize()]
}

// newSealer returns the cipher for secrets: AES-256 in GCM.
func newSealer(secret []byte) (cipher.AEAD, error) {
	seed, err := expand(secret, labelSecrets)
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(seed)
	if err != nil {
		return nil, fmt.Errorf("derive from the key: %w", err)
	}
	return cipher.NewGCM(block)
}

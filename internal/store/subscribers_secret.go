package store

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
)

// The cluster key encrypts only the secret of a list, and that secret encrypts the addresses. So a new cluster key changes one small record,
// and the links in people's inboxes stay valid.

// ErrListKey means that a list can't be decrypted.
var ErrListKey = errors.New("they can't be decrypted")

var partEncoding = packedJSON(marshal[subscriber.List])

// newSecret replaces the secret that has the sequence last. If another node was first, its secret counts.
func (s *Subscribers) newSecret(ctx context.Context, page string, last uint64) error {
	var secret subscriber.Secret
	_, _ = rand.Read(secret[:]) // It never fails.
	return doing("make the list of subscribers of "+page, putSecret(ctx, s.bus, s.ring(), page+secretSuffix, secret, last))
}

func putSecret(ctx context.Context, b *bus.Bus, ring *key.Ring, name string, secret subscriber.Secret, last uint64) error {
	sealed, err := ring.Seal(secret[:], subscribersKind.subject(name))
	if err == nil {
		err = subscribersKind.at(b, name).Put(ctx, []byte(sealed), last)
	}
	if errors.Is(err, bus.ErrConflict) {
		return nil
	}
	return err
}

func openSecret(ring *key.Ring, r Stored[[]byte]) (secret subscriber.Secret, _ error) {
	plain, err := ring.Open(string(r.Value), subscribersKind.subject(r.Name))
	if err != nil {
		return secret, fmt.Errorf("%w without the cluster key %s", ErrListKey, key.SealedBy(string(r.Value)))
	}
	copy(secret[:], plain)
	return secret, nil
}

func partCipher(secret subscriber.Secret) cipher.AEAD {
	block, _ := aes.NewCipher(secret.Key())        // The key has 32 bytes.
	aead, _ := cipher.NewGCMWithRandomNonce(block) // The block is of AES.
	return aead
}

// sealPart returns the bytes of a part's record. An empty part has none.
func sealPart(secret subscriber.Secret, name string, part subscriber.List) ([]byte, error) {
	if len(part) == 0 {
		return nil, nil
	}
	plain, err := partEncoding.encode(part)
	return partCipher(secret).Seal(nil, nil, plain, []byte(name)), err
}

func openPart(secret subscriber.Secret, r Stored[[]byte]) (subscriber.List, error) {
	if len(r.Value) == 0 {
		return nil, nil
	}
	plain, err := partCipher(secret).Open(nil, nil, r.Value, []byte(r.Name))
	if err != nil {
		return nil, fmt.Errorf("%w: the record %s is damaged", ErrListKey, r.Name)
	}
	return partEncoding.decode(plain)
}

func listSecrets(ctx context.Context, b *bus.Bus) (all []Stored[[]byte], err error) {
	_, err = subscribersKind.each(ctx, b, selection{name: "*" + secretSuffix}, func(r Stored[[]byte]) { all = append(all, r) })
	return all, doing("read the keys of the subscribers", err)
}

// ListKeys returns the fingerprint of the cluster key that each list needs, by the name of its page. It needs no majority and no key.
func ListKeys(ctx context.Context, b *bus.Bus) (map[string]string, error) {
	secrets, err := listSecrets(ctx, b)
	keys := map[string]string{}
	for _, r := range secrets {
		keys[strings.TrimSuffix(r.Name, secretSuffix)] = key.SealedBy(string(r.Value))
	}
	return keys, err
}

// ResealListKeys makes all lists need only the key in use. It passes over those that the ring can't open.
func ResealListKeys(ctx context.Context, b *bus.Bus, ring *key.Ring) error {
	secrets, err := listSecrets(ctx, b)
	for _, r := range secrets {
		secret, lost := openSecret(ring, r)
		if lost == nil && key.SealedBy(string(r.Value)) != KeyID(ring) {
			err = errors.Join(err, doing("encrypt "+r.Name+" again", putSecret(ctx, b, ring, r.Name, secret, r.Seq)))
		}
	}
	return err
}

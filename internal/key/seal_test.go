package key

import (
	"bytes"
	"errors"
	"strings"
	"testing"
)

// Every node with the key opens a secret, also while the key is being changed. Nobody else does, and nobody can move it.
func TestSeal(t *testing.T) {
	t.Parallel()
	const old, next = 1, 2
	before, during, after := ringOf(t, old), ringOf(t, next, old), ringOf(t, next)
	plain := []byte("token: geheim")
	sealed, err := before.Seal(plain, "slack/ops")
	if err != nil || strings.Contains(sealed, "geheim") || SealedBy(sealed) != before.IDs()[0] {
		t.Fatalf("%s, %v", sealed, err)
	}
	if again, _ := ringOf(t, old, next).Seal(plain, "slack/ops"); again != sealed {
		t.Error("the same secret has another text on another node")
	}
	if other, _ := before.Seal([]byte("token: anders"), "slack/ops"); other == sealed || other[:40] == sealed[:40] {
		t.Error("another secret has the same nonce")
	}
	for _, r := range []*Ring{before, during} {
		if got, err := r.Open(sealed, "slack/ops"); err != nil || !bytes.Equal(got, plain) {
			t.Errorf("%s: %q, %v", r, got, err)
		}
	}
	if resealed, _ := during.Seal(plain, "slack/ops"); SealedBy(resealed) != after.IDs()[0] {
		t.Error("not encrypted with the key in use")
	}
	if _, err := after.Open(sealed, "slack/ops"); !errors.Is(err, ErrIssuer) {
		t.Errorf("without the old key: %v", err)
	}
	if _, err := before.Open(sealed, "slack/other"); !errors.Is(err, ErrSealed) {
		t.Errorf("for another recipient: %v", err)
	}
	var none *Ring
	if _, err := none.Seal(plain, ""); err == nil {
		t.Error("encrypted without a key")
	}
	if _, err := none.Open(sealed, "slack/ops"); !errors.Is(err, ErrIssuer) {
		t.Errorf("without a key: %v", err)
	}
}

// A changed text never opens, whatever was changed.
func TestSealedTextIsProtected(t *testing.T) {
	t.Parallel()
	r := ringOf(t, 1)
	sealed, err := r.Seal([]byte("geheim"), "x")
	if err != nil {
		t.Fatal(err)
	}
	for i := range sealed {
		for _, c := range []byte("Aa0.") {
			changed := sealed[:i] + string(c) + sealed[i+1:]
			if plain, err := r.Open(changed, "x"); changed != sealed && (err == nil || strings.Contains(err.Error(), "geheim")) {
				t.Fatalf("%q opens as %q, %v", changed, plain, err)
			}
		}
		if _, err := r.Open(sealed[:i], "x"); err == nil {
			t.Fatalf("%q opens", sealed[:i])
		}
	}
}

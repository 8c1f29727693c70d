package link

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
)

// Only the very proof counts, and only with its own token.
func FuzzMade(f *testing.F) {
	ring := bustest.NewRing(f)
	at := time.UnixMilli(1_000_000_000_123)
	right := Proof(ring, "token", at)
	if !Made(ring, "another", right).IsZero() {
		f.Error("the proof is valid with another token")
	}
	_, end, _ := strings.Cut(right, ".")
	for _, seed := range []string{right, "", ".", "zzzzzzzz." + end, "0" + right, Proof(ring, "another", at), Proof(bustest.NewRing(f), "token", at)} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, proof string) {
		var want time.Time
		if proof == right {
			want = at
		}
		if got := Made(ring, "token", proof); !got.Equal(want) {
			t.Errorf("%q: got %v, want %v", proof, got, want)
		}
	})
}

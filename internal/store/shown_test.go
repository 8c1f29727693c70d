package store

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/faketime"
)

// Mailers of other releases use the same subject and bytes.
func TestShownIsPinned(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		if err := b.Store(t.Context(), "dmonitor.records.shown.all", []byte("o1-acknowledged-1")); err != nil {
			t.Fatal(err)
		}
		if got, _, err := Shown(b).Get(t.Context()); got != "o1-acknowledged-1" || err != nil {
			t.Errorf("read %q, %v", got, err)
		}
	})
}

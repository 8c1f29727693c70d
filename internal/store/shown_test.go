package store

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/bus/bustest"
)

// Mailers of other releases use the same subject and bytes.
func TestShownIsPinned(t *testing.T) {
	t.Parallel()
	b := bustest.New(t, 1).Bus(0)
	if err := bus.RawOf(b).Store(t.Context(), "dmonitor.records.shown.all", []byte("o1-acknowledged-1")); err != nil {
		t.Fatal(err)
	}
	if got, _, err := Shown(b).Get(t.Context()); got != "o1-acknowledged-1" || err != nil {
		t.Errorf("read %q, %v", got, err)
	}
}

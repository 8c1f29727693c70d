//go:build elections

package listdesk

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

func TestWithoutMajority(t *testing.T) {
	t.Parallel()
	c := bustest.New(t, 3)
	d := filled(t, c.Bus(0), bustest.NewRing(t), 1)
	c.Stop(1)
	c.Stop(2)
	testkit.Eventually(t, "the number is unknown", func() bool {
		size := d.Audiences(t.Context(), shop)[0].Size()
		if size == "0" {
			t.Error("the list seems empty")
		}
		return size == "unknown"
	})
	if o, err := d.List(t.Context(), ann, "shop"); err == nil {
		t.Errorf("%+v", o)
	}
}

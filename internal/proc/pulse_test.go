package proc

import (
	"testing"
	"testing/synctest"
	"time"
)

// A part that has never worked, or not for a while, has no pulse.
func TestPulse(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var p Pulse
		if p.Beats(time.Hour) {
			t.Error("it beats before the start")
		}
		p.Beat()
		time.Sleep(time.Second)
		if !p.Beats(2*time.Second) || p.Beats(time.Second) {
			t.Error("a second later, it must beat within two seconds and not within one")
		}
	})
}

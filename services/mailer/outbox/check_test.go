package outbox

import (
	"testing"
	"time"
)

func TestOldQuestionIsRepeatedOnlyAfterThePauseForSilentLeaders(t *testing.T) {
	o, _ := oneOutage(t)
	for silent, want := range map[time.Duration]bool{o.Timing.First: false, o.Timing.First + time.Millisecond: true} {
		o.silent = noon.Add(-silent)
		p := &parcel{asked: noon.Add(-minute)}
		o.check(p)
		if got := p.asked.IsZero(); got != want {
			t.Errorf("%v after the leaders failed, it asks anew: %t", silent, got)
		}
	}
}

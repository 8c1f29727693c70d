package moment

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment/momenttest"
)

// It is noon when the correction is made. The clock is read again a minute later.
func TestCorrection(t *testing.T) {
	later := noon.Add(time.Minute)
	for name, c := range map[string]struct{ shown, shownLater, want time.Time }{
		"a fast clock is corrected":             {noon.Add(time.Hour), later.Add(time.Hour), later},
		"also if it is set wrong in between":    {noon, later.Add(-time.Hour), later},
		"one that is nearly right is believed":  {noon.Add(Slack), later.Add(Slack), later.Add(Slack)},
		"one that is a little more wrong isn't": {noon.Add(Slack + time.Second), later.Add(Slack + time.Second), later},
	} {
		correction := Correction{Read: momenttest.Reading(c.shown, 0), True: noon}
		if got := correction.Of(momenttest.Reading(c.shownLater, time.Minute)); !got.Round(0).Equal(c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
	if got := (Correction{}).Of(noon); !got.Equal(noon) {
		t.Errorf("the zero value corrects noon to %v", got)
	}
	if got := (Correction{Read: noon, True: later}).Of(time.Time{}); !got.IsZero() {
		t.Errorf("the zero time is corrected to %v", got)
	}
}

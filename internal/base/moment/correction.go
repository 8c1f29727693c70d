package moment

import "time"

// Earliest is before dmonitor existed. A clock that shows less is wrong, whoever agrees with it.
var Earliest = time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)

// Slack is by how much two clocks may differ without either being wrong.
const Slack = 3 * time.Second

// A Correction says what time it really was when the machine's clock was read. The zero value corrects nothing.
type Correction struct {
	Read time.Time // from the machine's clock, with its monotonic reading
	True time.Time
}

// Of returns the true time of another reading of the machine's clock, also if that clock was set in between. A reading that is right is
// returned as it is.
func (c Correction) Of(read time.Time) time.Time {
	if c.Read.IsZero() || read.IsZero() {
		return read
	}
	corrected := c.True.Round(0).Add(read.Sub(c.Read))
	if corrected.Sub(read).Abs() <= Slack {
		return read
	}
	return corrected
}

package expiry

import (
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
)

// How full RECORDS may be, in percent. The warning ends lower than it begins, so that it doesn't come and go.
const (
	crowdedFrom = 75
	roomyBelow  = 70
	fullFrom    = 99
)

// Fill is how full the stream RECORDS is, in bytes. The zero value means that it isn't known.
type Fill struct{ Used, Limit uint64 }

func (f Fill) percent() int { return int(100 * f.Used / max(f.Limit, 1)) } //nolint:gosec // about 100 at most

// Room says since when RECORDS has been crowded. The zero value means that it isn't.
type Room struct {
	Since   time.Time `json:"since"`
	Percent int       `json:"percent"`
	Node    string    `json:"node"` // that has found it
}

func (r Room) equal(other Room) bool { return r.Since.Equal(other.Since) && r.Percent == other.Percent }

func (r Room) next(f Facts) Room {
	percent := f.Fill.percent()
	switch {
	case f.Fill.Limit == 0:
		return r
	case percent < roomyBelow:
		return Room{}
	case !r.Since.IsZero():
		r.Percent = percent
		return r
	case percent >= crowdedFrom:
		return Room{Since: f.Now, Percent: percent, Node: f.Node}
	default:
		return Room{}
	}
}

func (r Room) warning() Warning {
	w := Warning{
		Code: problem.RecordsLow, Key: "records", Since: r.Since, Noted: r.Since, Node: r.Node,
		Text:   fmt.Sprintf("the stream RECORDS is %d %% full; when it is full, notifications that have to wait can't be stored", r.Percent),
		Remedy: "dmonitor status names the recipients whose notifications wait; repair or remove them, and close old alerts",
	}
	if r.Percent >= fullFrom {
		w.Code = problem.RecordsFull
		w.Text = "the stream RECORDS is full, so alerts, and notifications that have to wait, can't be stored"
		w.Urgent = true
	}
	return w
}

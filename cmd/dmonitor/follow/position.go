package follow

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
)

// A Position is the place of an event in the outage log. The zero value is before the first event. The sequence alone would not do,
// because a cluster that was restored from a backup uses sequences again.
type Position struct {
	Seq    uint64
	Stored time.Time
}

// PositionOf returns the position of an event.
func PositionOf(c bus.Committed) Position { return Position{c.Seq, c.Stored} }

// beginning is the text of the zero Position.
const beginning = "0"

func (p Position) String() string {
	if p.Seq == 0 {
		return beginning
	}
	return fmt.Sprintf("%d@%s", p.Seq, p.Stored.UTC().Format(time.RFC3339Nano))
}

var errPosition = errors.New(`want the field "position" of an event that --json has printed, such as 42@2026-03-14T12:00:00.14Z, or 0 for all events`)

// UnmarshalText is the reverse of String.
func (p *Position) UnmarshalText(text []byte) error {
	if string(text) == beginning {
		*p = Position{}
		return nil
	}
	number, moment, _ := strings.Cut(string(text), "@")
	seq, err := strconv.ParseUint(number, 10, 63)
	if err != nil || seq == 0 {
		return errPosition
	}
	stored, err := time.Parse("2006-01-02T15:04:05Z", moment) // It takes fractions of a second, too.
	if err != nil {
		return errPosition
	}
	*p = Position{seq, stored}
	return nil
}

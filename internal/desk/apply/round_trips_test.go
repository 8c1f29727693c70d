package apply

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/desk/desktest"
	"github.com/dmonitor/dmonitor/internal/faketime"
)

// The files of 500 hosts are stored in over a hundred pieces.
func TestPiecesShareTheirRoundTrips(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		member := s.Bus
		line := desktest.NewLine(t, member)
		s.Bus = line.Client(t)
		folder := hosts("h", 500, "")
		line.Within(t, 40, "the first apply", func() { s.want(Request{}, folder, Applied) })
		s.Bus = member
		s.has(folder)
	})
}

package bus_test

import (
	"encoding/json"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A member asks the others for their time, and says so if its own clock differs.
func TestMemberComparesItsClock(t *testing.T) {
	t.Parallel()
	var log lockedBuffer
	b := lone(t, "n0", "127.0.0.1:2", nil, &log)
	_, err := b.Conn().Subscribe(events.SubjectMembers, func(msg *nats.Msg) {
		report, _ := json.Marshal(map[string]any{"name": "n1", "now": time.Now().Add(5 * time.Minute)})
		_ = msg.Respond(report)
	})
	must(t, err)
	// A member waits only for the answers of those that it is connected to. So n1 has a server, but the test answers in its place.
	lone(t, "n1", b.ClusterAddr(), nil, io.Discard).Conn().Close()
	eventually(t, "the clock is named", func() bool { return strings.Contains(log.String(), "behind n1, so silences") })
}

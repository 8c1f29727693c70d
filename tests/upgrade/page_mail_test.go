//go:build upgrade

package upgrade

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// A node of format 5 would serve a page without its form, and shrink the stream that has the subscribers. So the page stays as it was, and
// the stream keeps its size, until the last such node is upgraded.
func TestSubscribingByMailWaitsForTheLastNode(t *testing.T) {
	t.Parallel()
	const page = "url: https://status.example.com\ncomponents: {Web: web.example}\n"
	s, _, today := mixedWith(t, format5, "web.example")
	s.replace(0, "") // The first node is the one that changes the streams.
	_, js := s.connect(1)
	recordsHave := func(mib int64) bool {
		ctx, stop := context.WithTimeout(t.Context(), 5*time.Second)
		defer stop()
		stream, err := js.Stream(ctx, events.StreamRecords)
		return err == nil && stream.CachedInfo().Config.MaxBytes == mib<<20
	}
	write(t, today, "status.d/shop/page", page+"title: Without mail\n", 0o644)
	shows(t, s.nodes[2], "Without mail")
	account := "subscribe: mail\nmail_from: status@example.com\nsmtp_url: smtp://" + today.Addr + ":1\n"
	write(t, today, "status.d/shop/page", page+"title: With mail\n"+account, 0o644)
	says(t, today, "status", "subscribe: mail needs a newer dmonitor on node-3")
	for _, n := range s.nodes {
		shows(t, n, "Without mail")
		if log := n.Log(); strings.Contains(log, "RECORDS has its new settings") {
			t.Errorf("the stream was changed beside an older node:\n%s", log)
		}
	}
	rig.Until(t, "the stream has its old size", func() bool { return recordsHave(1024) })

	s.replace(2, "")
	shows(t, s.nodes[2], "With mail")
	rig.Until(t, "the stream has its new size", func() bool { return recordsHave(1056) })
}

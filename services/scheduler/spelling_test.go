package scheduler

import (
	"testing"
	"testing/synctest"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A host's spelling on the bus stays the same, even if a node or a file spells it differently.
func TestSpelling(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := contributing(t, contribution("paris", "DB1"))
		b.setContent("db1 web")
		b.wants("another node has it already", "DB1 web", 1)
		b.setContent("db1 Web")
		b.wants("the folder was renamed", "DB1 web", 0)
		b.setContent("Web", "hosts.d/db1/ssh")
		b.wants("its file went bad", "DB1 web", 0)
		b.setContent("Web")
		b.wants("and was removed", "web", 1)

		b = contributing(t)
		b.outages = map[events.Check]bus.Committed{{Host: "Old", Test: "ssh"}: {}, {Host: "NEW", Test: "a-alert-0123456789ab"}: {}}
		b.setContent("old new")
		b.wants("only the log knows it, where alerts don't count", "Old new", 1)

		b = contributing(t)
		b.setContent("db1")
		b.wants("two nodes begin at once", "db1", 1)
		other := contribution("paris", "DB1")
		b.handleCatalog(events.Merge([]events.Contribution{b.has["tokyo"], other}))
		synctest.Wait()
		b.wants("and choose the same", "DB1", 1)
		b.handleCatalog(events.Merge([]events.Contribution{b.has["tokyo"], other}))
		synctest.Wait()
		b.wants("for good", "DB1", 0)
	})
}

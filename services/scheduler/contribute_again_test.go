package scheduler

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Another contribution has this node's name, and is removed while this node waits. This node publishes its own, and reports no quarrel.
func TestContributeWhenTheOtherIsRemoved(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := contributing(t)
		b.setContent("a")
		b.wants("at first", "a", 1)
		other := contribution("tokyo", "somebody")
		b.has["tokyo"] = other
		b.handleCatalog(events.Merge([]events.Contribution{other}))
		synctest.Wait()
		b.mu.Lock()
		delete(b.has, "tokyo")
		b.mu.Unlock()
		<-time.After(rewriteAfter)
		synctest.Wait()
		b.wants("after the wait", "a", 1)
		if log := b.log.String(); !strings.Contains(log, "was removed from the bus") || strings.Contains(log, "another configuration") {
			t.Errorf("the log:\n%s", log)
		}
	})
}

package scheduler

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dmonitor/dmonitor/internal/feature"
	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A file that waits for an older node is published as soon as that node is upgraded, without another edit.
func TestContributeAfterAnUpgrade(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := contributing(t)
		// adminsWith gives the other node a format, and returns how many admins are published then.
		adminsWith := func(format int) int {
			b.mu.Lock()
			b.nodes = []feature.Node{{Name: "paris", Format: format}}
			b.mu.Unlock()
			b.formats <- struct{}{}
			synctest.Wait()
			return len(b.has["tokyo"].Logins.People)
		}
		adminsWith(3)
		admin := events.Person{Name: "ann", Role: events.Admin, Edited: dayOne}
		b.read(confdir.Snapshot{Checks: contribution("tokyo", "a").Checks, Logins: events.Logins{People: []events.Person{admin}}}, nil)
		synctest.Wait()
		if n := adminsWith(3); n != 0 {
			t.Errorf("%d admins while a node doesn't know that role", n)
		}
		if n := b.log.Count("/etc/dmonitor/people.d/ann"); n != 1 {
			t.Errorf("the file that waits is logged %d times:\n%s", n, b.log)
		}
		if n := adminsWith(4); n != 1 {
			t.Errorf("%d admins after the upgrade, want 1", n)
		}
	})
}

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

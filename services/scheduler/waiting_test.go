package scheduler

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// setGroup sets the list of the only group, and waits until the contributor has nothing more to do.
func (b *bench) setGroup(hosts int) {
	b.t.Helper()
	var list strings.Builder
	for i := range hosts {
		fmt.Fprintf(&list, "web%d\n", i)
	}
	s, problems := confdir.Read(fstest.MapFS{
		"groups.d/web/hosts": {Data: []byte(list.String()), ModTime: time.Unix(1, 0)}, "groups.d/web/ping": {ModTime: time.Unix(1, 0)},
	}, confdir.Defaults{})
	if len(problems) > 0 {
		b.t.Fatal(problems)
	}
	b.read(s, problems)
	synctest.Wait()
}

// wantsGroup checks how many hosts are in force, and whether a list waits.
func (b *bench) wantsGroup(step string, hosts int, waits bool) {
	b.t.Helper()
	b.mu.Lock()
	defer b.mu.Unlock()
	c := b.has["tokyo"]
	if len(c.Checks) != hosts || len(c.Hosts) != hosts || len(c.Lists) != 1 || (c.Lists[0].Waits != nil) != waits {
		b.t.Errorf("%s: %d checks on %d hosts, lists %+v; want %d, waiting %v", step, len(c.Checks), len(c.Hosts), c.Lists, hosts, waits)
	}
	if reported := strings.Contains(b.reports.String(), "they stay in force"); reported != waits {
		b.t.Errorf("%s: problems %q", step, b.reports)
	}
}

// A list that is suddenly empty waits for an hour, also across a restart, or until somebody accepts it.
func TestEmptyListWaits(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := contributing(t)
		b.setGroup(300)
		b.wantsGroup("at first", 300, false)
		b.setGroup(0)
		b.wantsGroup("empty", 300, true)
		b.setGroup(300)
		b.wantsGroup("complete again", 300, false)

		b.setGroup(20)
		b.wantsGroup("short", 300, true)
		time.Sleep(40 * time.Minute)
		synctest.Wait()
		b.wantsGroup("after 40 minutes", 300, true)
		again := contributing(t, b.has["tokyo"])
		again.setGroup(20)
		again.wantsGroup("after a restart", 300, true)
		time.Sleep(22 * time.Minute)
		synctest.Wait()
		b.wantsGroup("after an hour", 20, false)
		again.wantsGroup("after an hour with a restart", 20, false)

		b.setGroup(0)
		b.wantsGroup("empty again", 20, true)
		answers := make(chan events.AcceptanceResult, 2)
		b.handleAcceptance(events.Acceptance{By: "ann", Group: "db"}, func(r events.AcceptanceResult) { answers <- r })
		b.handleAcceptance(events.Acceptance{By: "ann", Group: "web"}, func(r events.AcceptanceResult) { answers <- r })
		if r := <-answers; r.Node != "tokyo" || len(r.Lists) > 0 {
			t.Errorf("another group: %+v", r)
		}
		if r := <-answers; len(r.Lists) != 1 || r.Lists[0].Hosts != 0 || r.Failure != "" {
			t.Errorf("accepted: %+v", r)
		}
		b.wantsGroup("accepted", 0, false)
	})
}

// The bus gets the hosts of a group as parents by name, and the new ones when the list changes.
func TestGroupAsParents(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := contributing(t)
		for _, c := range []struct{ list, want, reported string }{
			{"gw1", "gw1", ""},
			{"gw1\ngw2", "gw1 gw2", ""},
			{strings.Join(strings.Fields("a b c d e f g h i j k l m n o p q"), "\n"), "", "parents: 17 of them"},
		} {
			s, problems := confdir.Read(fstest.MapFS{
				"groups.d/gw/hosts": {Data: []byte(c.list), ModTime: time.Unix(1, 0)}, "groups.d/gw/ping": {ModTime: time.Unix(1, 0)},
				"hosts.d/www/_host": {Data: []byte(`parents: "@gw"`), ModTime: time.Unix(1, 0)}, "hosts.d/www/http": {ModTime: time.Unix(1, 0)},
			}, confdir.Defaults{})
			b.read(s, problems)
			synctest.Wait()
			b.mu.Lock()
			stored := b.has["tokyo"]
			b.mu.Unlock()
			if got := strings.Join(events.Merge([]events.Contribution{stored}).Hosts["www"].Parents, " "); got != c.want || !strings.Contains(b.reports.String(), c.reported) {
				t.Errorf("%q: parents %q, want %q; reported: %s", c.list, got, c.want, b.reports)
			}
		}
	})
}

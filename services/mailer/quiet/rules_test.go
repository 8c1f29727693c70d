package quiet

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const minute = time.Minute

// reachedBy configures the parents of a host.
func reachedBy(c events.Contribution, host string, parents ...string) events.Contribution {
	c.Hosts = append(c.Hosts, events.HostFile{Host: host, Parents: parents})
	return c
}

// toEach gives the checks of each of these hosts a recipient of their own.
func toEach(c events.Contribution, hosts ...string) events.Contribution {
	for i, h := range hosts {
		c.Recipients = append(c.Recipients, events.Recipient{Address: fmt.Sprintf("r%d@example.com", i), Hosts: []string{h}})
	}
	return c
}

// TestRules: each case is one rule, and runs with one mailer and with three.
func TestRules(t *testing.T) {
	t.Parallel()
	www := checks("www/ssh")
	family := reachedBy(checks("gw/ping", "gw/ssh", "www/ssh"), "www", "gw")
	planned := www
	planned.Hosts = []events.HostFile{{Host: "www", Windows: []events.Window{{From: noon, Until: noon.Add(2 * time.Hour), Because: "new kernel"}}}}
	never := checks("www/ssh")
	never.Checks[0].Remind = 0
	for _, c := range []struct {
		name string
		conf events.Contribution
		play func(*world)
		want []string
	}{
		{
			"people are notified of an ordinary outage, and of its end", www, func(w *world) { w.down("www/ssh"); w.wait(minute); w.up("www/ssh") },
			[]string{"12:00 OPENED www/ssh", "12:01 CLOSED www/ssh"},
		},
		{
			"while it is down people are reminded every 4 h", www, func(w *world) { w.down("www/ssh"); w.wait(9 * time.Hour) },
			[]string{"12:00 OPENED www/ssh", "16:00 REMINDED www/ssh", "20:00 REMINDED www/ssh"},
		},
		{"an acknowledgement ends reminders; people are notified of the end", www, func(w *world) {
			w.down("www/ssh")
			w.wait(5 * time.Hour)
			w.acknowledge("www/ssh")
			w.wait(9 * time.Hour)
			w.up("www/ssh")
		}, []string{"12:00 OPENED www/ssh", "16:00 REMINDED www/ssh", "02:00 CLOSED www/ssh"}},
		{"if the acknowledgement is undone reminders start again, at once if one is due", www, func(w *world) {
			w.down("www/ssh")
			w.wait(time.Hour)
			w.acknowledge("www/ssh")
			w.wait(time.Hour)
			w.unacknowledge("www/ssh")
			w.wait(3 * time.Hour)
			w.acknowledge("www/ssh")
			w.wait(9 * time.Hour)
			w.unacknowledge("www/ssh")
			w.wait(5 * time.Hour)
		}, []string{"12:00 OPENED www/ssh", "16:00 REMINDED www/ssh", "02:00 REMINDED www/ssh", "06:00 REMINDED www/ssh"}},
		{"nobody is notified of an outage that begins and ends during a silence", www, func(w *world) {
			w.silence("www", time.Hour)
			w.down("www/ssh")
			w.wait(minute)
			w.up("www/ssh")
			w.wait(9 * time.Hour)
		}, []string{"12:00 (opened www/ssh: silence)", "12:01 (closed www/ssh: silence)"}},
		{"if a check is still down when the silence ends, people are notified then", www, func(w *world) {
			w.silence("www", time.Hour)
			w.down("www/ssh")
			w.wait(2 * time.Hour)
			w.up("www/ssh")
		}, []string{"12:00 (opened www/ssh: silence)", "13:00 REMINDED www/ssh", "14:00 CLOSED www/ssh"}},
		{"or when the silence is removed", www, func(w *world) {
			s := w.silence("www", time.Hour)
			w.down("www/ssh")
			w.wait(10 * minute)
			s.Until = w.now
			w.set(s)
			w.wait(minute)
		}, []string{"12:00 (opened www/ssh: silence)", "12:10 REMINDED www/ssh"}},
		{"people who know of an outage are also notified of its end during a silence", www, func(w *world) {
			w.down("www/ssh")
			w.silence("*", time.Hour)
			w.wait(minute)
			w.up("www/ssh")
		}, []string{"12:00 OPENED www/ssh", "12:01 CLOSED www/ssh"}},
		{"a silence holds up reminders, not for longer than it lasts", www, func(w *world) {
			w.down("www/ssh")
			w.silence("*/ssh", 5*time.Hour)
			w.wait(6 * time.Hour)
		}, []string{"12:00 OPENED www/ssh", "17:00 REMINDED www/ssh"}},
		{"of silences the last one counts", www, func(w *world) {
			w.silence("www", time.Hour)
			w.down("www/ssh")
			w.wait(30 * minute)
			w.silence("*", time.Hour)
			w.wait(2 * time.Hour)
		}, []string{"12:00 (opened www/ssh: silence)", "13:00 (opened www/ssh: silence)", "13:30 REMINDED www/ssh"}},
		{"a maintenance window is a silence that is planned", planned, func(w *world) {
			w.wait(time.Hour)
			w.down("www/ssh")
			w.wait(2 * time.Hour)
		}, []string{"13:00 (opened www/ssh: maintenance)", "14:00 REMINDED www/ssh"}},
		{"nobody is notified of an acknowledged outage when its silence ends", www, func(w *world) {
			w.silence("www", time.Hour)
			w.down("www/ssh")
			w.acknowledge("www/ssh")
			w.wait(2 * time.Hour)
			w.up("www/ssh")
		}, []string{"12:00 (opened www/ssh: silence)", "14:00 (closed www/ssh: silence)"}},

		{"a silence counts at once, though the clock of who wrote it is ahead", www, func(w *world) {
			w.set(events.Silence{ID: "s", Pattern: "www", From: noon.Add(5 * time.Second), Until: noon.Add(time.Hour), By: "ann"})
			w.down("www/ssh")
		}, []string{"12:00 (opened www/ssh: silence)"}},
		{"nobody is reminded of a check that wants no reminders", never, func(w *world) {
			w.down("www/ssh")
			w.wait(90 * time.Hour)
		}, []string{"12:00 OPENED www/ssh"}},
		{
			"people are notified of a child whose parent is up", family, func(w *world) { w.down("www/ssh"); w.wait(minute); w.up("www/ssh") },
			[]string{"12:00 OPENED www/ssh", "12:01 CLOSED www/ssh"},
		},
		{"nobody is notified of a child whose parent is down, in whichever order they fail", family, func(w *world) {
			w.healthy = false
			w.down("www/ssh")
			w.down("gw/ping")
			w.looked()
			w.wait(9 * time.Hour)
			w.up("www/ssh", "gw/ping")
		}, []string{
			"12:00 OPENED gw/ping", "12:00 (opened www/ssh: parent)", "16:00 REMINDED gw/ping", "20:00 REMINDED gw/ping",
			"21:00 (closed www/ssh: parent)", "21:00 CLOSED gw/ping",
		}},
		{"when the parent is up again, the child is checked once more, and then people are notified", family, func(w *world) {
			w.down("gw/ping", "www/ssh")
			w.wait(10 * minute)
			w.up("gw/ping")
			w.wait(10 * minute)
			w.up("www/ssh")
		}, []string{
			"12:00 OPENED gw/ping", "12:00 (opened www/ssh: parent)", "12:10 CLOSED gw/ping", "12:11 REMINDED www/ssh", "12:20 CLOSED www/ssh",
		}},
		{"nobody is notified of a child that recovers after its parent", family, func(w *world) {
			w.down("gw/ping", "www/ssh")
			w.wait(10 * minute)
			w.up("gw/ping")
			w.wait(minute)
			w.up("www/ssh")
			w.wait(time.Hour)
		}, []string{"12:00 OPENED gw/ping", "12:00 (opened www/ssh: parent)", "12:10 CLOSED gw/ping", "12:11 (closed www/ssh: parent)"}},
		{"people are notified if one of two parents is up", reachedBy(checks("a/ping", "b/ping", "www/ssh"), "www", "a", "b/ping"), func(w *world) {
			w.down("a/ping", "www/ssh")
		}, []string{"12:00 OPENED a/ping", "12:00 OPENED www/ssh"}},
		{"of two parents the first that is back counts", reachedBy(checks("a/ping", "b/ping", "www/ssh"), "www", "a", "b"), func(w *world) {
			w.down("a/ping", "b/ping", "www/ssh")
			w.wait(10 * minute)
			w.up("a/ping")
			w.wait(30 * time.Second)
			w.up("b/ping")
			w.wait(45 * time.Second)
		}, []string{
			"12:00 OPENED a/ping", "12:00 OPENED b/ping", "12:00 (opened www/ssh: parent)", "12:10 CLOSED a/ping", "12:10 CLOSED b/ping",
			"12:11 REMINDED www/ssh",
		}},
		{"people are notified at once of a child that goes down after its parent has recovered", family, func(w *world) {
			w.down("gw/ping")
			w.wait(10 * minute)
			w.up("gw/ping")
			w.wait(time.Second)
			w.down("www/ssh")
		}, []string{"12:00 OPENED gw/ping", "12:10 CLOSED gw/ping", "12:10 OPENED www/ssh"}},
		{"if another reason replaces the first one, there is a remark", family, func(w *world) {
			w.down("gw/ping", "www/ssh")
			w.silence("www", 2*time.Hour)
			w.wait(minute)
			w.up("gw/ping")
			w.wait(3 * time.Hour)
		}, []string{
			"12:00 OPENED gw/ping", "12:00 (opened www/ssh: parent)", "12:00 (opened www/ssh: silence)", "12:01 CLOSED gw/ping", "14:00 REMINDED www/ssh",
		}},
		{"outages that nobody was notified of don't count towards flapping", www, func(w *world) {
			w.silence("www", 10*minute)
			for range 3 {
				w.down("www/ssh")
				w.wait(minute)
				w.up("www/ssh")
			}
			w.wait(10 * minute)
			w.down("www/ssh")
		}, []string{
			"12:00 (opened www/ssh: silence)", "12:01 (closed www/ssh: silence)", "12:01 (opened www/ssh: silence)", "12:02 (closed www/ssh: silence)",
			"12:02 (opened www/ssh: silence)", "12:03 (closed www/ssh: silence)", "12:13 OPENED www/ssh",
		}},
		{"a parent without ping is down when all its checks are", reachedBy(checks("gw/http", "gw/ssh", "www/ssh"), "www", "gw"), func(w *world) {
			w.down("gw/http", "www/ssh")
			w.wait(minute)
			w.up("www/ssh")
			w.down("gw/ssh", "www/ssh")
		}, []string{
			"12:00 OPENED gw/http", "12:00 OPENED www/ssh", "12:01 CLOSED www/ssh", "12:01 OPENED gw/ssh", "12:01 (opened www/ssh: parent)",
		}},
		{"a parent that nobody checks is never down", reachedBy(checks("gw/ping", "www/ssh"), "www", "gw", "gw2"), func(w *world) {
			w.down("gw/ping", "www/ssh")
		}, []string{"12:00 OPENED gw/ping", "12:00 OPENED www/ssh"}},
		{"a child that hangs has the time for its next run, its retries and a round", family, func(w *world) {
			w.down("gw/ping")
			w.wait(95 * time.Second)
			w.down("www/ssh")
		}, []string{"12:00 OPENED gw/ping", "12:01 (opened www/ssh: parent)"}},
		{"what goes down when its parent is down for long isn't the parent's fault", family, func(w *world) {
			w.silence("gw/ping", 90*24*time.Hour)
			w.down("gw/ping")
			w.wait(24 * time.Hour)
			w.down("www/ssh")
			w.wait(minute)
			w.up("www/ssh")
		}, []string{"12:00 (opened gw/ping: silence)", "12:00 OPENED www/ssh", "12:01 CLOSED www/ssh"}},
		{"recipients who are not notified of the parent are notified of the child", toEach(family, "www", "gw"), func(w *world) {
			w.down("gw/ping", "www/ssh")
		}, []string{"12:00 OPENED gw/ping", "12:00 OPENED www/ssh"}},
		{"recipients who are notified of the parent are not notified of the child", toEach(family, "*"), func(w *world) {
			w.down("gw/ping", "www/ssh")
		}, []string{"12:00 OPENED gw/ping", "12:00 (opened www/ssh: parent)"}},
		{"of two ways to a host one leads back to it and is up", reachedBy(reachedBy(checks("a/ping", "b/ping", "www/ping"), "www", "a", "b"), "b", "www"), func(w *world) {
			w.down("a/ping", "www/ping")
		}, []string{"12:00 OPENED a/ping", "12:00 OPENED www/ping"}},
		{"a circle of parents covers nothing", reachedBy(reachedBy(reachedBy(checks("a/ping", "b/ping", "c/ping"), "a", "b"), "b", "c"), "c", "a"), func(w *world) {
			w.down("a/ping", "b/ping", "c/ping")
		}, []string{"12:00 OPENED a/ping", "12:00 OPENED b/ping", "12:00 OPENED c/ping"}},
		{"the end of a short outage waits until the parents are checked", family, func(w *world) {
			w.healthy = false
			w.down("www/ssh")
			w.wait(5 * time.Second)
			w.up("www/ssh")
			w.down("gw/ping")
			w.wait(ParentTimeout)
		}, []string{"12:00 OPENED gw/ping", "12:00 (opened www/ssh: parent)", "12:00 (closed www/ssh: parent)"}},

		{"with the fourth outage within an hour, people are notified of the flapping, and later that it has ended", www, func(w *world) {
			for range 6 {
				w.down("www/ssh")
				w.wait(4 * minute)
				w.up("www/ssh")
				w.wait(6 * minute)
			}
			w.wait(5 * time.Hour)
			w.down("www/ssh")
		}, []string{
			"12:00 OPENED www/ssh", "12:04 CLOSED www/ssh", "12:10 OPENED www/ssh", "12:14 CLOSED www/ssh", "12:20 OPENED www/ssh", "12:24 CLOSED www/ssh",
			"12:30 FLAPPING www/ssh", "12:34 (closed www/ssh: flapping)", "12:40 (opened www/ssh: flapping)", "12:44 (closed www/ssh: flapping)",
			"12:50 (opened www/ssh: flapping)", "12:54 (closed www/ssh: flapping)", "13:24 STEADY www/ssh", "18:00 OPENED www/ssh",
		}},
		{"if a check stays down after flapping, people get a reminder", www, func(w *world) {
			for range 4 {
				w.down("www/ssh")
				w.wait(minute)
				w.up("www/ssh")
				w.wait(minute)
			}
			w.down("www/ssh")
			w.wait(5 * time.Hour)
			w.up("www/ssh")
			w.wait(5 * time.Hour)
		}, []string{
			"12:00 OPENED www/ssh", "12:01 CLOSED www/ssh", "12:02 OPENED www/ssh", "12:03 CLOSED www/ssh", "12:04 OPENED www/ssh", "12:05 CLOSED www/ssh",
			"12:06 FLAPPING www/ssh", "12:07 (closed www/ssh: flapping)", "12:08 (opened www/ssh: flapping)", "12:13 REMINDED www/ssh",
			"16:13 REMINDED www/ssh", "17:08 CLOSED www/ssh",
		}},
		{"a check that flaps for hours causes as many reminders as one that stays down", www, func(w *world) {
			for range 37 {
				w.down("www/ssh")
				w.wait(4 * minute)
				w.up("www/ssh")
				w.wait(11 * minute)
			}
			w.told = slices.DeleteFunc(w.told, func(s string) bool { return strings.Contains(s, "(") })
		}, []string{
			"12:00 OPENED www/ssh", "12:04 CLOSED www/ssh", "12:15 OPENED www/ssh", "12:19 CLOSED www/ssh", "12:30 OPENED www/ssh", "12:34 CLOSED www/ssh",
			"12:45 FLAPPING www/ssh", "16:45 FLAPPING www/ssh", "20:45 FLAPPING www/ssh",
		}},
		{"a parent that goes down and up doesn't cover a dead child for ever", family, func(w *world) {
			w.down("gw/ping", "www/ssh")
			for range 12 {
				w.wait(5 * minute)
				w.up("gw/ping")
				w.wait(minute)
				w.down("gw/ping")
			}
			w.told = slices.DeleteFunc(w.told, func(s string) bool { return !strings.Contains(s, "www") })
		}, []string{"12:00 (opened www/ssh: parent)", "12:30 REMINDED www/ssh"}},
		{"if some people know of the fourth outage already, they are notified of the flapping with the fifth", www, func(w *world) {
			for i := range 6 {
				w.some = i == 3
				w.down("www/ssh")
				w.wait(minute)
				w.up("www/ssh")
				w.wait(minute)
			}
		}, []string{
			"12:00 OPENED www/ssh", "12:01 CLOSED www/ssh", "12:02 OPENED www/ssh", "12:03 CLOSED www/ssh", "12:04 OPENED www/ssh", "12:05 CLOSED www/ssh",
			"12:06 OPENED www/ssh", "12:07 CLOSED www/ssh", "12:08 FLAPPING www/ssh", "12:09 (closed www/ssh: flapping)", "12:10 (opened www/ssh: flapping)",
			"12:11 (closed www/ssh: flapping)",
		}},
		{"removing a check ends its outage; if it is added again, it begins anew", www, func(w *world) {
			w.down("www/ssh")
			w.wait(5 * time.Hour)
			w.remove("www/ssh")
			w.wait(5 * time.Hour)
			w.configure(all)
			w.wait(5 * time.Hour)
			w.down("www/ssh")
		}, []string{"12:00 OPENED www/ssh", "16:00 REMINDED www/ssh", "17:00 REMOVED www/ssh", "03:00 OPENED www/ssh"}},
		{"nobody is notified if an older arbiter also closes the outage of a removed check", www, func(w *world) {
			w.down("www/ssh")
			w.wait(minute)
			o := w.opened[check("www/ssh")]
			w.remove("www/ssh")
			w.configure(all)
			w.opened[check("www/ssh")] = o
			w.up("www/ssh")
		}, []string{"12:00 OPENED www/ssh", "12:01 REMOVED www/ssh"}},
		{"a check that was missing for a moment has to be checked before anybody is reminded", www, func(w *world) {
			w.down("www/ssh")
			w.wait(4*time.Hour - 2*minute)
			w.configure(func(events.Check) bool { return false })
			w.wait(3 * minute)
			w.configure(all)
			w.wait(minute)
			w.up("www/ssh")
			w.down("www/ssh")
			w.wait(4*time.Hour - minute)
			w.configure(func(events.Check) bool { return false })
			w.configure(all)
			w.wait(3 * minute)
		}, []string{"12:00 OPENED www/ssh", "16:02 CLOSED www/ssh", "16:02 OPENED www/ssh", "20:02 REMINDED www/ssh"}},
		{"a check that flaps is removed: there is no word that it is steady, and it begins anew", www, func(w *world) {
			for range 4 {
				w.down("www/ssh")
				w.wait(minute)
				w.up("www/ssh")
			}
			w.down("www/ssh")
			w.remove("www/ssh")
			w.wait(2 * time.Hour)
			w.configure(all)
			w.down("www/ssh")
			w.told = w.told[6:]
		}, []string{
			"12:03 FLAPPING www/ssh", "12:04 (closed www/ssh: flapping)", "12:04 (opened www/ssh: flapping)", "12:04 REMOVED www/ssh", "14:04 OPENED www/ssh",
		}},
		{"four outages in a day are four outages", www, func(w *world) {
			for range 4 {
				w.down("www/ssh")
				w.wait(21 * minute)
				w.up("www/ssh")
			}
		}, []string{
			"12:00 OPENED www/ssh", "12:21 CLOSED www/ssh", "12:21 OPENED www/ssh", "12:42 CLOSED www/ssh", "12:42 OPENED www/ssh", "13:03 CLOSED www/ssh",
			"13:03 OPENED www/ssh", "13:24 CLOSED www/ssh",
		}},
	} {
		for _, mailers := range []int{1, 3} {
			t.Run(c.name, func(t *testing.T) {
				t.Parallel()
				w := newWorld(t, c.conf, mailers)
				c.play(w)
				w.want(c.want...)
			})
		}
	}
}

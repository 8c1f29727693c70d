package alert_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func flood(sender string, from, to int, report func(string) alert.Report) (all []alert.Report) {
	for i := from; i < to; i++ {
		all = append(all, report(fmt.Sprint(i)))
		all[i-from].Sender = sender
	}
	return all
}

// open returns the titles of a sender's open outages, and how often each is there.
func (w *world) open(sender string) string {
	titles := map[string]int{}
	for _, o := range w.last {
		if o.is.Event == events.Opened && o.is.ReportedBy == sender {
			titles[o.is.Alert.Title]++
		}
	}
	return fmt.Sprint(titles)
}

func (w *world) wantOpen(sender, titles string) {
	w.t.Helper()
	if got := w.open(sender); got != "map["+titles+"]" {
		w.t.Fatalf("open outages of %s: got %s, want %s", sender, got, titles)
	}
}

var small = alert.Limits{Each: alert.Count{Open: 10, Daily: 30}, All: alert.Count{Open: 12, Daily: 100}, Sure: alert.Count{Open: 4, Daily: 5}, Flaps: 6}

func TestAFloodHarmsOnlyItsSource(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, small)
	w.accept(flood("prom", 0, 25, fire)...)
	w.accept(flood("prom", 0, 25, fire)...)
	w.accept(flood("zabbix", 0, 5, fire)...) // The cluster is full, but some always have room.
	w.pass(2*time.Hour, time.Minute)
	w.wantOpen("prom", "At least 15 more alerts from prom:1 The disk is full:10")
	w.wantOpen("zabbix", "At least 1 more alert from zabbix:1 The disk is full:4")

	w.accept(append(flood("prom", 0, 24, resolve), fire("24"))...)
	w.pass(20*time.Second, time.Second)
	w.wantOpen("prom", "The disk is full:1")
	w.wantOpen("zabbix", "The disk is full:4")
	w.wantEnd("prom", "each of them is resolved, or is shown now")
	w.wantEnd("zabbix", "there is room again, but 1 alert never got through; look at the sender")
}

// overflows returns the events of a sender's overflows.
func (w *world) overflows(sender string) []events.Outage {
	return slices.DeleteFunc(slices.Clone(w.log), func(o events.Outage) bool { return o.Host != sender })
}

func (w *world) wantEnd(sender, reason string) {
	w.t.Helper()
	all := w.overflows(sender)
	if o := all[len(all)-1]; o.Event != events.Removed || o.Reason != reason {
		w.t.Fatalf("the overflow of %s is %s: %s", sender, o.Event, o.Reason)
	}
}

func TestARestartedArbiterDoesNotGiveTheAllClear(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, small)
	w.accept(flood("prom", 0, 20, fire)...)
	w.pass(time.Minute, time.Second)
	w.restart()
	w.pass(time.Minute, time.Second)
	w.accept(fire("19"), resolve("19"), resolve("0"))
	w.pass(62*time.Minute, 30*time.Second)
	w.wantEnd("prom", "there is room again, but some may never have been shown; look for them at the sender")
}

func warn(key string) alert.Report {
	r := fire(key)
	r.Warning = true
	return r
}

func TestWarningsLeaveOutagesTheirRoom(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, small)
	w.accept(append(flood("prom", 0, 40, warn), flood("zabbix", 0, 4, warn)...)...)
	w.pass(time.Minute, time.Second)
	i := slices.IndexFunc(w.warned, func(f events.Finding) bool { return f.Alert.Title == "At least 30 more warnings from prom" })
	if i < 0 || len(w.log) > 0 {
		t.Fatalf("warnings %+v, events %+v", w.warned, w.log)
	}
	w.accept(flood("prom", 5, 15, fire)...)
	w.wantOpen("prom", "The disk is full:10")
	w.accept(fire("0")) // Nor do they bring their room with them.
	w.wantOpen("prom", "At least 1 more alert from prom:1 The disk is full:10")
}

func TestAnOverflowNotifiesAgain(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, small)
	after := func(reports []alert.Report, want int, title string) {
		t.Helper()
		w.accept(reports...)
		w.pass(2*time.Minute, time.Second)
		if all := w.overflows("prom"); len(all) != want || all[want-1].Alert.Title != "At least "+title+" from prom" {
			t.Fatalf("want %d events, and %s: %+v", want, title, all)
		}
	}
	after(flood("prom", 0, 12, fire), 1, "2 more alerts")
	after(flood("prom", 0, 29, fire), 1, "2 more alerts")
	after(flood("prom", 0, 30, fire), 3, "20 more alerts")
	o := w.overflows("prom")[2]
	for _, n := range w.nodes {
		n.book.Remarked(&events.Remark{Outage: o.Outage, Check: o.Check, Kind: events.Acknowledged, Time: w.now}, w.now)
	}
	after(flood("prom", 0, 30, fire), 3, "20 more alerts") // Repetitions are no news.
	after(flood("prom", 30, 31, fire), 5, "21 more alerts")
	after(flood("prom", 31, 32, fire), 5, "21 more alerts")
	if len(w.remarks) > 0 {
		t.Errorf("remarks: %+v", w.remarks)
	}
}

func TestAnOverflowReachesThoseWhoMissAlerts(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, small)
	w.files["zabbix"] = events.Inbound{Recipients: []string{"rota/ops"}}
	w.files["lab"] = events.Inbound{NoRecipients: true}
	w.people = []events.Recipient{
		{Address: "ops@example.com", Hosts: []string{"mon"}, Operator: true},
		{Address: "db@example.com", Hosts: []string{"db*"}},
		{Address: "web@example.com", Hosts: []string{"web*"}},
	}
	w.pass(time.Second, time.Second)
	w.accept(append(flood("prom", 0, 11, fire), flood("zabbix", 0, 5, fire)...)...)
	w.accept(flood("lab", 0, 11, fire)...)
	for sender, want := range map[string]string{"prom": "[ops@example.com db@example.com]", "zabbix": "[rota/ops]", "lab": "[]"} {
		o, c := w.overflows(sender)[0], events.Catalog{Inbound: w.files, Recipients: w.people}
		c.Alerts = map[events.Check]events.Reported{o.Check: {Alert: *o.Alert, By: o.ReportedBy}}
		if d, _ := c.Definition(o.Check); fmt.Sprint(d.Recipients) != want {
			t.Errorf("%s: got %v, want %s", sender, d.Recipients, want)
		}
	}
}

func TestFlappingHarmsOnlyItsAlert(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, small)
	for range 100 {
		w.accept(fire("a"), resolve("a"))
		w.pass(30*time.Second, 5*time.Second)
	}
	if n := len(w.overflows("prom")); n != 1 || len(w.log) != 2*small.Flaps+1 {
		t.Errorf("%d events, %d of the overflow", len(w.log), n)
	}
	w.accept(fire("real"))
	w.want(fire("real"), "opened")
	w.pass(2*time.Hour, time.Minute)
	w.accept(fire("a"))
	w.wantOpen("prom", "The disk is full:2")
}

func TestNewAlertsHaveADailyLimit(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, small)
	for i := range 100 {
		w.accept(fire(fmt.Sprint(i)), resolve(fmt.Sprint(i)))
	}
	w.pass(20*time.Hour, 10*time.Minute)
	if w.wantOpen("prom", "At least 1 more alert from prom:1"); len(w.log) != 2*small.Each.Daily+1 {
		t.Errorf("%d events", len(w.log))
	}
	w.pass(5*time.Hour, 10*time.Minute)
	w.wantOpen("prom", "")
}

func TestResolvesOfNothingAreBounded(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, small)
	w.accept(flood("prom", 0, 500, resolve)...)
	w.accept(fire("a"), resolve("a"))
	if w.want(fire("a"), "opened closed"); len(w.records) > 50 || len(w.log) != 2 {
		t.Errorf("%d records, %d events", len(w.records), len(w.log))
	}
}

func TestTheSourceWithFewerJobsGoesFirst(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, alert.DefaultLimits)
	w.send(w.nodes[0], append(flood("prom", 0, 100, fire), flood("zabbix", 0, 1, fire)...)...)
	if job, _ := w.nodes[0].book.Next(w.now); job.Record.Sender != "zabbix" {
		t.Errorf("first: %+v", job.Record)
	}
}

package alert_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func (w *world) wantReason(part string) {
	w.t.Helper()
	if got := w.log[len(w.log)-1].Reason; !strings.Contains(got, part) {
		w.t.Fatalf("reason %q lacks %q", got, part)
	}
}

func (w *world) restart() {
	for _, n := range w.nodes {
		w.start(n)
	}
}

func TestExpiry(t *testing.T) {
	t.Parallel()
	const step = 5 * time.Second
	r, manual := fire("a"), fire("m")
	r.Expire, manual.Expire, manual.Alert.Manual, manual.Sender = 10*time.Minute, time.Minute, true, "ann"
	for name, meanwhile := range map[string]func(w *world){
		"a repetition that one node misses": func(w *world) {
			w.pass(9*time.Minute+50*time.Second, step)
			w.nodes[2].cut = true
			w.send(w.nodes[0], r)
			w.nodes[2].cut = false
		},
		"the file says never": func(w *world) {
			w.files["prom"] = events.Inbound{Forever: true}
			w.pass(20*time.Minute, step)
			w.files["prom"] = events.Inbound{Expire: events.Millis(30 * time.Minute)}
		},
		"all nodes are down":   func(w *world) { w.now = w.now.Add(time.Hour); w.restart() },
		"all nodes are frozen": func(w *world) { w.now = w.now.Add(time.Hour) },
		"no majority":          func(w *world) { w.lost = true; w.pass(20*time.Minute, step); w.lost = false },
		"the sender's node is down": func(w *world) {
			w.nodes[0].book = nil
			w.pass(8*time.Minute, step)
			w.start(w.nodes[0])
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 1, alert.DefaultLimits)
			w.accept(r, manual)
			meanwhile(w)
			w.pass(9*time.Minute, step)
			w.want(r, "opened")
			w.pass(2*time.Minute, step)
			w.want(r, "opened removed")
			w.wantReason("expired: prom has not repeated it for ")
			w.accept(r)
			w.want(r, "opened removed opened")
			w.want(manual, "opened")
		})
	}
}

func TestAlertsEndWithTheirFile(t *testing.T) {
	t.Parallel()
	w, r, warning, other := newWorld(t, 1, alert.DefaultLimits), fire("a"), fire("w"), fire("a")
	warning.Warning, other.Sender = true, "zabbix"
	w.accept(r, warning, other)
	delete(w.files, "prom")
	w.pass(50*time.Second, time.Second)
	w.files["prom"] = events.Inbound{} // It was only moved.
	w.pass(50*time.Second, time.Second)
	w.want(r, "opened")
	delete(w.files, "prom")
	w.pass(70*time.Second, time.Second)
	w.want(r, "opened removed")
	w.wantReason("inbound.d/prom was removed")
	if w.want(other, "opened"); w.findings[alert.CheckOf(warning)].is.Ended.IsZero() {
		t.Error("the warning goes on")
	}
}

func TestWithoutAMajorityTheMailersHearTheNewestEvent(t *testing.T) {
	t.Parallel()
	w, r := newWorld(t, 1, alert.DefaultLimits), fire("a")
	w.lost, w.nodes[2].book = true, nil
	w.accept(r)
	if w.pass(25*time.Second, time.Second); len(w.announced) > 0 {
		t.Fatal("announced during what may be an election")
	}
	w.pass(10*time.Second, time.Second)
	if s := w.nodes[0].book.Summary(w.now); s.Late != 1 || len(w.announced) < 2 {
		t.Fatalf("summary %+v, announced %+v", s, w.announced)
	}
	opened := w.announced
	w.accept(resolve("a"))
	w.pass(6*time.Second, time.Second)
	w.restart()
	w.lost = false
	w.pass(10*time.Second, time.Second)
	w.want(r, "opened closed")
	for _, o := range opened {
		if o.ID != w.log[0].ID {
			t.Errorf("announced %s, committed %s", o.ID, w.log[0].ID)
		}
	}
	if last := w.announced[len(w.announced)-1]; last.ID != w.log[1].ID {
		t.Errorf("announced %s last, committed %s", last.ID, w.log[1].ID)
	}
}

func TestRepetitionsShareOneWrite(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, alert.DefaultLimits)
	w.accept(fire("a"))
	w.pass(10*time.Second, time.Second)
	before := w.writes
	for range 300 {
		w.accept(fire("a"))
	}
	if n := w.writes - before; n > 15 {
		t.Errorf("%d writes for 300 repetitions in 5 minutes", n)
	}
}

func TestEndedAlertsAreForgotten(t *testing.T) {
	t.Parallel()
	w, warning := newWorld(t, 1, alert.DefaultLimits), fire("w")
	warning.Warning = true
	w.accept(fire("a"), resolve("a"), resolve("never"), warning, resolve("w"))
	w.pass(25*time.Hour, 10*time.Minute)
	w.start(w.nodes[1])
	w.pass(time.Minute, time.Second)
	for _, n := range w.nodes {
		if s := n.book.Summary(w.now); s.Known > 0 || len(w.records) > 0 {
			t.Errorf("%s: %+v; %d records", n.name, s, len(w.records))
		}
	}
	w.accept(fire("a"))
	w.want(fire("a"), "opened closed opened")
}

func TestWhatWasPrunedDoesNotComeBack(t *testing.T) {
	t.Parallel()
	w, calmer := newWorld(t, 1, alert.DefaultLimits), fire("b")
	calmer.Warning = true
	w.accept(fire("a"), resolve("a"), fire("b"), resolve("b"), calmer)
	clear(w.last)
	w.log = nil
	w.restart()
	if w.pass(time.Minute, time.Second); len(w.log) > 0 {
		t.Errorf("events: %+v", w.log)
	}
}

func TestAnOutageWithoutItsRecordCanEnd(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, alert.DefaultLimits)
	w.accept(fire("a"))
	w.pass(5*time.Second, time.Second)
	clear(w.records)
	w.restart()
	w.pass(time.Minute, time.Second)
	w.accept(resolve("a"))
	w.want(fire("a"), "opened closed")
}

func TestAnAlertOutlivesANodeThatKnowsNone(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, alert.DefaultLimits)
	w.accept(fire("a"), fire("b"))
	for _, o := range w.log {
		o.Event, o.Time, o.Votes, o.Round, o.Alert, o.ReportedBy = events.Removed, w.now, nil, "", nil, ""
		o.ID = events.EventID(o.Outage, o.Event)
		w.commit(o)
	}
	w.accept(resolve("b"))
	w.pass(62*time.Minute, 5*time.Second)
	w.want(fire("a"), "opened removed opened")
	w.want(fire("b"), "opened removed")
}

func TestARepetitionAfterItsResolve(t *testing.T) {
	t.Parallel()
	w, r, end := newWorld(t, 1, alert.DefaultLimits), fire("a"), resolve("a")
	r.Starts = w.now
	w.accept(r)
	w.pass(10*time.Minute, time.Minute)
	end.Starts, end.Ends = r.Starts, w.now
	w.accept(end)
	w.pass(230*time.Second, 10*time.Second)
	w.accept(r) // a duplicate, so its resolve follows
	w.pass(50*time.Second, time.Second)
	w.accept(end)
	w.pass(time.Hour, time.Minute)
	if w.want(r, "opened closed"); w.nodes[0].book.Summary(w.now).Stale != 1 {
		t.Errorf("summary: %+v", w.nodes[0].book.Summary(w.now))
	}
	w.accept(r) // Prometheus reaches Alertmanager again.
	w.want(r, "opened closed opened")
}

func TestAFiringThatBeginsAnewIsANewOutage(t *testing.T) {
	t.Parallel()
	for _, ahead := range []time.Duration{-time.Hour, 0, time.Hour} { // the sender's clock
		w, r, twin := newWorld(t, 1, alert.DefaultLimits), fire("a"), fire("a")
		r.Starts, twin.Starts = w.now.Add(ahead), w.now.Add(ahead+50*time.Second)
		w.accept(r, alert.Report{Sender: "prom", Key: "a", Action: alert.Acknowledge})
		for range 3 {
			w.pass(4*time.Hour, 10*time.Minute)
			w.accept(twin, r)
		}
		r.Starts = w.now.Add(-2 * time.Hour) // It was heard of since then.
		w.accept(r, r)
		w.pass(14*time.Hour, 10*time.Minute)
		w.want(r, "opened")
		r.Starts = w.now.Add(ahead)
		w.accept(r, r, r)
		if w.want(r, "opened removed opened"); len(w.remarks) != 1 || w.remarks[0].Outage == w.log[2].Outage {
			t.Errorf("remarks: %+v", w.remarks)
		}
	}
}

func TestExpireCountsForOpenAlerts(t *testing.T) {
	t.Parallel()
	w, never, daily := newWorld(t, 1, small), fire("never"), fire("daily")
	daily.Expire = 24 * time.Hour
	w.accept(append([]alert.Report{never, daily}, flood("prom", 0, 9, fire)...)...)
	w.pass(20*time.Minute, 5*time.Second)
	w.want(daily, "opened")
	w.files["prom"] = events.Inbound{Expire: events.Millis(10 * time.Minute)}
	w.pass(10*time.Second, time.Second)
	w.wantOpen("prom", "At least 1 more alert from prom:1")
	w.wantReason("expired: prom has not repeated it for 10 min")
}

// A node has missed the first report, which names the alert differently.
func TestAnAlertHasOneCheckAtATime(t *testing.T) {
	t.Parallel()
	w, first, second := newWorld(t, 1, alert.DefaultLimits), fire("a"), fire("a")
	second.Name, second.Host = "Disk 91 %", "db2"
	first.Node, first.Received = "c", w.now
	w.nodes[2].cut = true
	w.accept(second)
	w.nodes[2].book.Take([]alert.Report{first}, false, w.now)
	w.nodes[2].cut, w.nodes[2].read = false, w.now
	w.pass(2*time.Minute, time.Second)
	w.accept(resolve("a"))
	w.pass(2*time.Minute, time.Second)
	w.accept(first) // After its end, it may have another.
	if w.want(first, "opened closed opened"); w.log[0].Host != "db2" || w.log[2].Host != "db1" {
		t.Errorf("events: %+v", w.log)
	}
}

// An arbiter hears of a correction before it has read the record from which that follows.
func TestOnlyTheNewestRecordCorrectsTheLog(t *testing.T) {
	t.Parallel()
	w, r := newWorld(t, 1, alert.DefaultLimits), fire("a")
	w.accept(r)
	w.pass(time.Minute, time.Second)
	o, book := w.log[0], w.nodes[1].book
	o.Event, o.Time = events.Closed, o.Time.Add(1)
	book.Logged(&o, w.seq+1, w.now)
	w.now = w.now.Add(5 * time.Second)
	book.Tick(true, w.now)
	job, _ := book.Next(w.now)
	if job.Record == nil {
		t.Fatalf("it proposes %+v", job.Outage)
	}
	book.Done(job, w.seq+2, w.now)
	if job, _ = book.Next(w.now); job.Outage == nil || job.Outage.Event != events.Opened {
		t.Errorf("with the newest record: %+v", job)
	}
}

// Whatever an intake or a journal says, a valid report gives valid events of a bounded size, under a name that no check can have.
func FuzzReport(f *testing.F) {
	big := fire("a")
	big.Name = strings.Repeat("ä_ Z", 80)
	for i := range 40 {
		big.Alert.Labels = append(big.Alert.Labels, events.AlertLabel{Name: fmt.Sprint(i), Value: strings.Repeat("v", 300)})
		big.Alert.Links = append(big.Alert.Links, events.AlertLink{URL: "https://example.com/" + strings.Repeat("x", 2000)})
	}
	for _, r := range []alert.Report{fire(""), resolve("a"), big} {
		data, _ := json.Marshal(r)
		f.Add(data)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		var r alert.Report
		var record alert.Record
		w := newWorld(t, 1, alert.DefaultLimits)
		if json.Unmarshal(data, &record) == nil && record.Validate() == nil {
			w.nodes[1].book.Recall(record, w.now)
		}
		if json.Unmarshal(data, &r) != nil {
			return
		}
		r.Node, r.Received = "a", w.now
		if r = r.Tidied(); r.Validate() != nil {
			return
		}
		w.accept(r)
		for _, o := range w.log {
			if data, err := events.Encode(&o); err != nil || o.AlertID() == "" || len(o.Alert.Recipients) == 0 && len(data) > 2*alert.MaxText+2048 {
				t.Errorf("%d bytes, %v: %+v", len(data), err, o)
			}
		}
	})
}

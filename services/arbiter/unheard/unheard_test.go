package unheard

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// noon is when each story begins. It is a Sunday.
var noon = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

const (
	minute = time.Minute
	hour   = time.Hour
	step   = 5 * time.Second // between two judgements

	ann, bob, hook = "ann@example.com", "bob@example.com", "webhook/log"
)

var www, gw = events.Check{Host: "www", Test: "http"}, events.Check{Host: "gw", Test: "ping"}

// world has a witness, and writes down when its judgement changes.
type world struct {
	*Witness
	t        *testing.T
	now      time.Time
	conf     events.Contribution
	seq      uint64
	events   map[events.Check]events.Outage
	majority bool
	last     Judgement
	changes  []string
}

// newWorld has the checks www and gw, which run each minute.
func newWorld(t *testing.T, recipients ...events.Recipient) *world {
	w := &world{Witness: New(), t: t, now: noon.Add(-hour), events: map[events.Check]events.Outage{}, majority: true}
	w.edit(func(c *events.Contribution) {
		c.Node, c.Recipients = "a", recipients
		for _, check := range []events.Check{www, gw} {
			c.Checks = append(c.Checks, events.Definition{Check: check, Interval: events.Millis(minute)})
		}
	})
	w.until(0)
	return w
}

func to(address string) events.Recipient { return events.Recipient{Address: address} }

func after(d time.Duration, address string) events.Recipient {
	return events.Recipient{Address: address, After: events.Millis(d)}
}

func between(from, until time.Duration) []events.Window {
	return []events.Window{{From: noon.Add(from), Until: noon.Add(until)}}
}

func (w *world) edit(change func(*events.Contribution)) {
	change(&w.conf)
	w.Configure(events.Merge([]events.Contribution{w.conf}))
}

// until judges up to a time after noon, but not at that time.
func (w *world) until(d time.Duration) {
	for ; w.now.Before(noon.Add(d)); w.now = w.now.Add(step) {
		w.Majority(w.majority, w.now)
		before := names(w.last.Unheard)
		w.last = w.Judge(w.now)
		if now := names(w.last.Unheard); now != before {
			w.changes = append(w.changes, strings.TrimSpace(fmt.Sprint(w.now.Sub(noon), " ", now)))
		}
	}
}

func names(all []Outage) string {
	var hosts []string
	for _, o := range all {
		hosts = append(hosts, o.Host)
	}
	return strings.Join(hosts, " ")
}

// want compares the changes up to a time: each is a time after noon, and the hosts that are unheard from then on.
func (w *world) want(until time.Duration, changes ...string) {
	w.t.Helper()
	w.until(until)
	if !slices.Equal(w.changes, changes) {
		w.t.Errorf("got %q, want %q", w.changes, changes)
	}
}

func (w *world) says(parts ...string) {
	w.t.Helper()
	if len(w.last.Unheard) == 0 {
		w.t.Fatal("nothing is unheard")
	}
	p := w.last.Unheard[0].Problem
	for _, part := range parts {
		if text := p.Text + "\n" + p.Remedy; !strings.Contains(text, part) {
			w.t.Errorf("%q lacks %q", text, part)
		}
	}
}

func (w *world) commit(o events.Outage) {
	w.seq++
	w.events[o.Check] = o
	w.Committed(&o, w.seq)
}

func (w *world) opening(c events.Check) events.Outage {
	return events.Outage{Outage: fmt.Sprint("o", w.seq), Event: events.Opened, Check: c, Time: w.now, Opened: w.now, Format: events.Format}
}

func (w *world) down(c events.Check) { w.commit(w.opening(c)) }

func (w *world) up(c events.Check) {
	o := w.events[c]
	o.Event, o.Time = events.Closed, w.now
	w.commit(o)
}

func (w *world) deliver(c events.Check, to string, how events.Outcome, answer string) {
	id := w.events[c].Outage
	w.Delivered(&events.Delivery{
		Notice: events.NoticeID(id, events.Opened, to), Outage: id, Event: events.Opened, Check: c, Recipient: to, Outcome: how, Answer: answer, Time: w.now,
	}, w.now)
}

// flapped is the delivery of a notification that www is flapping, which was about an earlier outage.
func (w *world) flapped(how events.Outcome, answer string, at time.Time) {
	w.Delivered(&events.Delivery{
		Notice: "n", Outage: "earlier", Remark: events.RemarkID("earliest", events.Flapping, 1), Event: events.Opened, Check: www, Recipient: ann,
		Outcome: how, Answer: answer, Time: at,
	}, w.now)
}

func (w *world) remark(r events.Remark) {
	r.Check, r.Outage, r.Step, r.Time = www, w.events[www].Outage, max(r.Step, 1), w.now
	if r.Kind == events.Suppressed {
		r.Event = events.Opened
	}
	w.Remarked(&r, w.now)
}

func (w *world) silence(from, until time.Duration) {
	w.Silenced(events.Silence{ID: "s", Pattern: "www", From: noon.Add(from), Until: noon.Add(until)})
}

func (w *world) behindGateway() {
	w.edit(func(c *events.Contribution) {
		c.Hosts = []events.HostFile{{Host: "www", Parents: []string{"gw"}, Edited: noon}}
	})
}

func TestUnheardAfterFiveMinutesUntil(t *testing.T) {
	for name, end := range map[string]func(*world){
		"somebody is reached": func(w *world) { w.deliver(www, bob, events.Sent, "250 ok") },
		"it is acknowledged":  func(w *world) { w.remark(events.Remark{Kind: events.Acknowledged}) },
		"it is silenced":      func(w *world) { w.silence(10*minute, 9*hour) },
		"it is over":          func(w *world) { w.up(www) },
		"nobody is wanted":    func(w *world) { w.edit(func(c *events.Contribution) { c.Checks[0].NoRecipients = true }) },
		"its check is gone":   func(w *world) { w.edit(func(c *events.Contribution) { c.Checks = nil }) },
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, to(ann))
			w.down(www)
			w.until(10 * minute)
			w.says("nobody has heard that www/http is down: no notification to ann@example.com has been accepted", "dmonitor ack www/http")
			end(w)
			w.want(2*hour, "5m0s www", "10m0s")
		})
	}
}

func TestWhatDoesNotCount(t *testing.T) {
	for name, c := range map[string]struct {
		happens func(*world)
		says    string
	}{
		"a missed call": {
			func(w *world) { w.deliver(www, "call/ann", events.Failed, "nobody answered the call") },
			"the notification to call/ann has failed (nobody answered the call)",
		},
		"a phone that didn't ring": {func(w *world) { w.deliver(www, "call/ann", events.Sent, phone.NoCall) }, "has been accepted"},
		"a dropped notice":         {func(w *world) { w.deliver(www, ann, events.Sent, "not sent separately: why not") }, "has been accepted"},
		"a webhook beside a person": {
			func(w *world) { w.deliver(www, hook, events.Sent, "") }, "it has only reached webhook/log, which wakes nobody",
		},
		"an SMS that fails later": {func(w *world) {
			w.deliver(www, "twilio/ann", events.Sent, "SM1")
			w.until(2 * minute)
			w.deliver(www, "twilio/ann", events.Failed, "undelivered")
		}, "twilio/ann has failed (undelivered)"},
		"a message about another outage": {func(w *world) { w.down(gw); w.deliver(gw, ann, events.Sent, "") }, "has been accepted"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, to(ann), to(hook))
			w.down(www)
			c.happens(w)
			w.want(hour, "5m0s www")
			w.says(c.says)
		})
	}
}

func TestWebhookCountsIfItIsAll(t *testing.T) {
	w := newWorld(t, to(hook), to("mqtt/bus"))
	w.down(www)
	w.down(gw)
	w.deliver(www, hook, events.Sent, "")
	w.want(hour, "5m0s gw")
}

func TestClockStartsWhenSomebodyIsDue(t *testing.T) {
	for name, c := range map[string]struct {
		recipients []events.Recipient
		want       string
	}{
		"a delay":                   {[]events.Recipient{after(30*minute, ann)}, "35m0s www"},
		"the first of two":          {[]events.Recipient{after(30*minute, ann), after(10*minute, bob)}, "15m0s www"},
		"hours":                     {[]events.Recipient{{Address: ann, When: between(hour, hour+minute)}}, "1h5m0s www"},
		"a webhook is nobody":       {[]events.Recipient{to(hook), after(30*minute, ann)}, "35m0s www"},
		"nobody ever":               {[]events.Recipient{{Address: ann, Hosts: []string{"db"}}}, "5m0s www"},
		"the operator of an orphan": {[]events.Recipient{{Address: ann, Hosts: []string{"db"}, Operator: true, After: events.Millis(hour)}}, "1h5m0s www"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, c.recipients...)
			w.down(www)
			w.want(3*hour, c.want)
		})
	}
}

func TestOrphanNamesItsFile(t *testing.T) {
	w := newWorld(t, events.Recipient{Address: ann, Hosts: []string{"db"}})
	w.down(www)
	w.until(6 * minute)
	w.says("it has no recipients", "hosts.d/www/http", "recipients: none")
	w.edit(func(c *events.Contribution) { c.Recipients = append(c.Recipients, after(hour, bob)) })
	w.want(2*hour, "5m0s www", "6m0s", "1h5m0s www")
}

func TestAlerts(t *testing.T) {
	w := newWorld(t, events.Recipient{Address: ann, Hosts: []string{"db"}})
	w.edit(func(c *events.Contribution) { c.Inbound = []events.Inbound{{Name: "prometheus"}} })
	o := w.opening(events.Check{Host: "shop", Test: "errors-1a2b"})
	o.Alert, o.ReportedBy = &events.Alert{Title: "Checkout errors"}, "prometheus"
	w.commit(o)
	w.until(10 * minute)
	w.says("Checkout errors", "inbound.d/prometheus")
	w.edit(func(c *events.Contribution) { c.Inbound[0].NoRecipients = true })
	w.want(hour, "5m0s shop", "10m0s")
}

func TestNotJudged(t *testing.T) {
	t.Run("nobody is notified of anything", func(t *testing.T) {
		w := newWorld(t, events.Recipient{Address: "call/ann", Hosts: []string{"off"}})
		w.down(www)
		w.want(hour)
		if w.Watches() {
			t.Error("it reads the logs for nothing")
		}
	})
	t.Run("from before the last node's upgrade", func(t *testing.T) {
		w := newWorld(t, to(ann))
		o := w.opening(www)
		o.Format = 5
		w.commit(o)
		w.want(hour)
	})
	t.Run("stored as heard", func(t *testing.T) {
		w := newWorld(t, to(ann))
		w.down(www)
		w.Recorded(w.events[www].Outage)
		w.want(hour)
	})
}

func TestClockStandsStill(t *testing.T) {
	suppressed := func(cause events.Cause, until time.Duration) events.Remark {
		return events.Remark{Kind: events.Suppressed, Cause: cause, Until: noon.Add(until)}
	}
	for name, c := range map[string]struct {
		delay   time.Duration // of the recipient
		happens func(*world)
		want    string
	}{
		"a silence in between": {0, func(w *world) { w.silence(2*minute, hour) }, "1h3m5s www"},
		"a delay counts from the end of a silence": {30 * minute, func(w *world) {
			w.silence(0, hour)
			w.remark(suppressed(events.BySilence, hour))
		}, "1h35m0s www"},
		"but not from one that came later": {30 * minute, func(w *world) { w.silence(minute, 20*minute) }, "35m0s www"},
		"a silence is removed": {0, func(w *world) {
			w.silence(0, 9*hour)
			w.remark(suppressed(events.BySilence, 9*hour))
			w.until(hour)
			w.silence(0, hour)
		}, "1h5m0s www"},
		"maintenance": {0, func(w *world) {
			w.edit(func(c *events.Contribution) {
				c.Hosts = []events.HostFile{{Host: "www", Windows: between(0, hour), Planned: noon}}
			})
		}, "1h5m0s www"},
		"flapping, until the mailer's own end": {0, func(w *world) {
			w.flapped(events.Sent, "", w.now)
			w.remark(suppressed(events.ByFlapping, 30*minute))
		}, "35m0s www"},
		"but not if nobody has heard of the flapping": {0, func(w *world) {
			w.flapped(events.Failed, "", w.now)
			w.remark(suppressed(events.ByFlapping, 30*minute))
		}, "5m0s www"},
		"or only a mailbox may have": {0, func(w *world) {
			w.flapped(events.Sent, "the call was answered, perhaps by a mailbox, and the outage has ended meanwhile", w.now)
			w.remark(suppressed(events.ByFlapping, 30*minute))
		}, "5m0s www"},
		"or only of that of yesterday": {0, func(w *world) {
			w.Remarked(&events.Remark{Check: www, Outage: "earlier", Kind: events.Flapping, Time: noon.Add(-24 * hour)}, w.now)
			w.Remarked(&events.Remark{Check: www, Outage: "earlier", Kind: events.Steady, Time: noon.Add(-23 * hour)}, w.now)
			w.flapped(events.Sent, "", noon.Add(-24*hour))
			w.remark(suppressed(events.ByFlapping, 30*minute))
		}, "5m0s www"},
		"remind me, which no mailer undoes": {10 * minute, func(w *world) {
			w.remark(events.Remark{Kind: events.Acknowledged, Ends: noon.Add(hour)})
		}, "1h15m0s www"},
		"an acknowledgement is undone": {0, func(w *world) {
			w.remark(events.Remark{Kind: events.Acknowledged})
			w.until(hour)
			w.remark(events.Remark{Kind: events.Unacknowledged})
		}, "1h5m0s www"},
		"a parent, and one more run": {0, func(w *world) {
			w.behindGateway()
			w.down(gw)
			w.deliver(gw, ann, events.Sent, "")
			w.until(hour)
			w.up(gw)
		}, "1h6m0s www"},
		"a mailer blames a parent that is up": {0, func(w *world) {
			w.behindGateway()
			w.remark(events.Remark{Kind: events.Suppressed, Cause: events.ByParent})
		}, "5m0s www"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, after(c.delay, ann))
			w.down(www)
			c.happens(w)
			w.want(3*hour, c.want)
		})
	}
}

func TestParentsThatCoverNothing(t *testing.T) {
	t.Run("the check was up without them", func(t *testing.T) {
		w := newWorld(t, to(ann))
		w.behindGateway()
		w.down(gw)
		w.deliver(gw, ann, events.Sent, "")
		w.until(hour)
		w.down(www)
		w.want(2*hour, "1h5m0s www")
	})
	t.Run("nobody is wanted for them", func(t *testing.T) {
		w := newWorld(t, events.Recipient{Address: ann, Hosts: []string{"db"}, Operator: true})
		w.behindGateway()
		w.edit(func(c *events.Contribution) { c.Checks[1].NoRecipients = true })
		w.down(gw)
		w.down(www)
		w.want(hour, "5m0s www")
	})
}

// The team has heard of the parent, so the outage isn't unheard, although only a program gets it.
func TestParentCoversForSomeRecipients(t *testing.T) {
	w := newWorld(t, to(ann), events.Recipient{Address: "webhook/acme", Hosts: []string{"www"}})
	w.behindGateway()
	w.down(gw)
	w.deliver(gw, ann, events.Sent, "")
	w.down(www)
	w.want(hour)
}

func TestMajority(t *testing.T) {
	w := newWorld(t, to(ann))
	w.down(www)
	for _, away := range []struct{ from, until time.Duration }{{10 * minute, 10*minute + 15*time.Second}, {20 * minute, 30 * minute}} {
		w.until(away.from)
		w.majority = false
		w.until(away.until)
		w.majority = true
	}
	w.want(hour, "5m0s www", "20m30s", "35m0s www")
}

// A failure proves that somebody was due, so a node that starts outside her hours still finds the outage.
func TestStartOutsideTheHours(t *testing.T) {
	w := newWorld(t, events.Recipient{Address: ann, When: slices.Concat(between(-hour, 0), between(9*hour, 10*hour))})
	w.down(www)
	w.deliver(www, ann, events.Failed, "550 no such user")
	w.want(hour, "5m0s www")
}

func TestClockStepsBack(t *testing.T) {
	w := newWorld(t, to(ann))
	w.down(www)
	w.until(2 * minute)
	w.now = noon.Add(-hour)
	w.want(0, "-56m55s www")
}

func TestRecords(t *testing.T) {
	w := newWorld(t, to(ann))
	w.down(www)
	id := w.events[www].Outage
	w.deliver(www, ann, events.Sent, "")
	w.until(finalAfter)
	if len(w.last.Record) > 0 {
		t.Fatal("it is stored while the service may still take the message back")
	}
	w.until(finalAfter + minute)
	if !slices.Equal(w.last.Record, []string{id}) {
		t.Fatalf("records to store: %v", w.last.Record)
	}
	w.Recorded(id)
	w.until(2 * hour)
	if len(w.last.Record)+len(w.last.Erase) > 0 || w.Watches() {
		t.Fatalf("it isn't at rest: %+v", w.last)
	}
	w.up(www)
	w.until(4 * hour)
	if !slices.Equal(w.last.Erase, []string{id}) || len(w.stories) > 0 {
		t.Errorf("records to delete: %v; stories in memory: %d", w.last.Erase, len(w.stories))
	}
}

// The event of an outage may arrive after its delivery, and a copy of the log may lack it for a while.
func TestLateEvents(t *testing.T) {
	w := newWorld(t, to(ann))
	w.down(gw)
	w.up(gw)
	old := w.events[gw]
	w.events[www] = w.opening(www)
	w.deliver(www, ann, events.Sent, "")
	w.until(minute)
	w.commit(w.events[www])
	w.down(gw)
	w.Read(map[events.Check]Logged{gw: {&old, 2}})
	w.until(10 * minute)
	w.Read(map[events.Check]Logged{{Host: "db", Test: "ssh"}: {&events.Outage{Event: events.Closed, Time: noon}, 9}}) // The others have expired.
	w.want(hour, "5m55s gw", "10m0s")                                                                                 // A later outage of a series counts from the judgement before it.
}

func TestManyAreCounted(t *testing.T) {
	w := newWorld(t, to(ann))
	for i := range 300 {
		c := events.Check{Host: fmt.Sprint("h", i), Test: "ssh"}
		w.conf.Checks = append(w.conf.Checks, events.Definition{Check: c})
		w.down(c)
	}
	w.edit(func(*events.Contribution) {})
	w.until(6 * minute)
	all := w.last.Problems()
	last := all[slices.Max(slices.Collect(maps.Keys(all)))].Text
	if len(all) != mostListed || !strings.Contains(last, "Nobody has heard of 297 more outages either: h") || !strings.HasSuffix(last, " and 285 more") {
		t.Errorf("%+v", all)
	}
}

func TestAcceptedSMSEndsAnAlarmOnlyIfItStands(t *testing.T) {
	w := newWorld(t, to("twilio/ann"))
	w.down(www)
	w.until(10 * minute)
	w.deliver(www, "twilio/ann", events.Sent, "SM1")
	w.until(10*minute + 20*time.Second)
	w.deliver(www, "twilio/ann", events.Failed, phone.Undelivered(30034, "ann"))
	w.deliver(www, "twilio/ann", events.Sent, "SM1") // Another mailer had heard of the acceptance, and stores it late.
	w.until(20 * minute)
	w.deliver(www, "twilio/bob", events.Sent, "SM2")
	w.want(hour, "5m0s www", "21m0s")
}

func TestHeardStaysHeardAfterAnEdit(t *testing.T) {
	w := newWorld(t, to(hook))
	w.down(www)
	w.deliver(www, hook, events.Sent, "")
	w.until(10 * minute)
	w.edit(func(c *events.Contribution) { c.Recipients = append(c.Recipients, to(ann)) })
	w.want(hour)
}

// A check that runs once an hour waits for its next run only if its first notification has waited for the parent.
func TestParentThatWasDownForAMinute(t *testing.T) {
	blip := func(w *world) {
		w.down(gw)
		w.until(w.now.Sub(noon) + minute)
		w.up(gw)
	}
	for name, c := range map[string]struct {
		happens func(*world)
		want    []string
	}{
		"before the outage":   {func(w *world) { blip(w); w.until(10 * minute); w.down(www) }, []string{"15m0s www"}},
		"while it is unheard": {func(w *world) { w.down(www); w.until(10 * minute); blip(w) }, []string{"5m0s www", "10m0s", "11m0s www"}},
		"before anybody is due": {func(w *world) {
			w.edit(func(c *events.Contribution) { c.Recipients = []events.Recipient{after(10*minute, ann)} })
			w.down(www)
			w.until(3 * minute)
			blip(w)
		}, []string{"15m0s www"}},
		"at its beginning": {func(w *world) {
			w.down(www)
			w.until(10 * time.Second)
			w.remark(events.Remark{Kind: events.Suppressed, Cause: events.ByParent})
			blip(w)
		}, []string{"1h6m5s www"}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, to(ann))
			w.behindGateway()
			w.edit(func(c *events.Contribution) { c.Checks[0].Interval = events.Millis(hour) })
			c.happens(w)
			w.want(3*hour, c.want...)
		})
	}
}

// The outage began in her hours, but waited for its parent until they were over.
func TestParentOutlastsTheHours(t *testing.T) {
	w := newWorld(t, events.Recipient{Address: ann, When: slices.Concat(between(-hour, 30*minute), between(9*hour, 10*hour))})
	w.behindGateway()
	w.down(www)
	w.until(10 * time.Second)
	w.down(gw)
	w.deliver(gw, ann, events.Sent, "")
	w.remark(events.Remark{Kind: events.Suppressed, Cause: events.ByParent})
	w.until(hour)
	w.up(gw)
	w.want(10*hour, "9h5m0s www")
}

func TestEachFailureHasItsOwnReason(t *testing.T) {
	w := newWorld(t, to(ann), to("call/bob"))
	w.down(www)
	w.deliver(www, "call/bob", events.Failed, "nobody answered the call")
	w.deliver(www, "call/bob", events.Sent, "it was answered") // So says a node that was cut off meanwhile.
	w.deliver(www, ann, events.Failed, "550 no such user")
	w.until(6 * minute)
	w.says("the notification to ann@example.com has failed (550 no such user); not reached either: call/bob")
}

// The copy of the log that a starting node reads may lack an outage whose record it reads.
func TestNoRecordIsErasedAtTheStart(t *testing.T) {
	w := &world{Witness: New(), t: t, now: noon, majority: true}
	w.Recorded("unknown")
	w.until(Patience)
	if len(w.last.Erase) > 0 {
		t.Error("it is erased at once")
	}
	w.until(Patience + minute)
	if len(w.last.Erase) != 1 {
		t.Error("it stays for ever")
	}
}

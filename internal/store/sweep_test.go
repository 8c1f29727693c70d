package store

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const year = 365 * 24 * time.Hour

// swept is a node's logs. Each entry has a name, by which a test finds it.
type swept struct {
	t *testing.T
	b *bus.Bus
	*Sweeper
}

func newSwept(t *testing.T) swept {
	b := faketime.Member(t).Bus(0)
	return swept{t, b, NewSweeper(b, zerolog.Nop())}
}

func (s swept) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s swept) put(name, subject, fields string) {
	s.t.Helper()
	s.must(s.b.Store(s.t.Context(), subject, fmt.Appendf(nil, `{"name":%q,%s}`, name, fields)))
	time.Sleep(time.Millisecond) // The sweeper goes by the times of the entries.
}

// outage stores an event of the only outage of a host, with a remark and a delivery.
func (s swept) outage(host string, e events.Event) {
	s.t.Helper()
	c := events.Check{Host: host, Test: "ssh"}
	name, fields := host+" "+string(e), fmt.Sprintf(`"outage":%q,"host":%[1]q,"test":"ssh","event":%q`, host, e)
	s.put(name, events.ProposeSubject(e, c), fields)
	s.put(name, events.RemarkSubject(events.Acknowledged, c), fields)
	s.put(name, events.DeliverySubject(events.Sent, host+string(e)), fields)
}

// trouble stores an event about a node, with a delivery.
func (s swept) trouble(node string, e events.TroubleEvent) {
	s.t.Helper()
	key := events.TroubleKey{Kind: events.TroubleNode, Node: node}
	name, id := node+" "+string(e), events.TroubleID(key, time.Unix(1, 0))
	s.put(name, events.ProposeTroubleSubject(e, key), fmt.Sprintf(`"trouble":%q,"event":%q`, id, e))
	s.put(name, events.DeliverySubject(events.Sent, node+string(e)), fmt.Sprintf(`"trouble":%q`, events.TroubleEventID(id, 1)))
}

func (s swept) names(stream string) (all []string) {
	s.t.Helper()
	s.must(s.b.Read(s.t.Context(), stream, ">", func(data []byte) {
		if rest, ok := strings.CutPrefix(string(data), `{"name":"`); ok {
			all = append(all, rest[:strings.Index(rest, `"`)])
		}
	}))
	return all
}

func (s swept) has(stream string, want ...string) {
	s.t.Helper()
	if got := s.names(stream); !slices.Equal(got, want) {
		s.t.Errorf("%s has %q, want %q", stream, got, want)
	}
}

func TestSweeperRemovesWhatIsOldAndOver(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, c := newSwept(t), events.Check{Host: "over", Test: "ssh"}
		s.outage("over", events.Opened)
		s.outage("open", events.Opened)
		s.outage("over", events.Closed)
		s.trouble("gone-1", events.Began)
		s.trouble("back-1", events.Began)
		s.trouble("back-1", events.Ended)
		s.put("day", events.SummarySubject(events.Day, 0), `"v":1`)
		s.put("hour", events.SummarySubject(events.Hour, 0), `"v":1`)
		s.put("round", events.RoundSubject("down", c), `"v":1`)
		s.put("beat", events.SubjectBeats+"ok.job.web", `"v":1`)
		s.put("edit", events.SubjectAuditFiles, `"v":1`)
		s.put("page", pageKind.subject("shop"), `"v":1`)
		s.put("trace", diagnosisKind.subject(diagnosisName(c, "over")), `"v":1`)
		sweep := func(ahead, ran time.Duration) { s.must(s.Sweep(t.Context(), time.Now().Add(ahead), ran)) }

		// The first clock that the sweeper sees is wrong, and stays so for some hours.
		for range 5 {
			sweep(3*year, time.Hour)
		}
		s.has(events.StreamOutages, "over opened", "open opened", "over closed")
		s.has(events.StreamHistory, "day", "hour", "round")

		sweep(year/12, year)
		s.has(events.StreamHistory, "day", "round")
		s.has(events.StreamDeliveries, "over opened", "open opened", "over closed", "gone-1 began", "back-1 began", "back-1 ended")

		sweep(year/2, year)
		s.has(events.StreamHistory)
		s.has(events.StreamRecords, "page")
		s.has(events.StreamDeliveries, "open opened", "gone-1 began")
		s.has(events.StreamRemarks, "over opened", "open opened", "over closed")
		s.has(events.StreamAudit, "edit")

		sweep(3*year, year)
		s.has(events.StreamOutages, "open opened")
		s.has(events.StreamRemarks, "open opened")
		s.has(events.StreamTroubles, "gone-1 began")
		s.has(events.StreamDeliveries, "open opened", "gone-1 began")
		s.has(events.StreamBeats)
		s.has(events.StreamAudit)
	})
}

// The sweeper finds the end of an outage also behind the beginning of the next one.
func TestSweeperKeepsAnOutageThatHasEndedLately(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, c := newSwept(t), events.Check{Host: "web", Test: "ssh"}
		s.outage("web", events.Opened)
		delivered, err := s.b.Newest(t.Context(), events.StreamDeliveries, events.AllDeliveries)
		s.must(err)
		s.outage("web", events.Closed)
		s.put("again", events.ProposeSubject(events.Opened, c), `"outage":"again","host":"web","test":"ssh","event":"opened"`)
		s.makeFull(events.StreamDeliveries, 2.1) // The first delivery is enough to make room.
		s.must(s.Sweep(t.Context(), delivered.Time.Add(time.Hour), time.Hour))
		s.has(events.StreamDeliveries, "web opened", "web closed")
	})
}

// makeFull gives a stream room for so many entries of its average size.
func (s swept) makeFull(name string, entries float64) {
	s.t.Helper()
	stream, err := s.b.JetStream().Stream(s.t.Context(), name)
	s.must(err)
	info := stream.CachedInfo()
	info.Config.MaxBytes = int64(entries * float64(info.State.Bytes/info.State.Msgs))
	_, err = s.b.JetStream().UpdateStream(s.t.Context(), info.Config)
	s.must(err)
}

func TestAFullLogKeepsWhatIsOpen(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newSwept(t)
		s.outage("open", events.Opened)
		fill := func(n int) {
			for range n {
				s.put("digest", events.DeliverySubject(events.Sent, "digest"), `"bulletin":"a digest that is as long as the other delivery"`)
			}
		}
		fill(37)
		s.makeFull(events.StreamDeliveries, 40)
		for range 10 {
			s.must(s.Sweep(t.Context(), time.Now(), time.Hour))
			fill(3)
		}
		if got := s.names(events.StreamDeliveries); got[0] != "open opened" || len(got) < 30 {
			t.Errorf("want the open outage and most of the rest: %q", got)
		}
	})
}

func TestAFullLogIsTrimmedBehindWhatIsOpen(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newSwept(t)
		put := func(n int, outage, fields string) {
			for range n {
				s.put(outage, events.DeliverySubject(events.Sent, "mail"), fields)
			}
		}
		s.outage("open", events.Opened)
		put(39, "open opened", `"outage":"open","host":"open","test":"ssh","event":"opened"`)
		put(55, "over opened", `"outage":"over","host":"over","test":"ssh","event":"opened"`)
		s.makeFull(events.StreamDeliveries, 100)
		s.must(s.Sweep(t.Context(), time.Now(), time.Hour))
		got := s.names(events.StreamDeliveries)
		if open := slices.Index(got, "over opened"); open != 40 || len(got) > 80 || len(got) < 70 {
			t.Errorf("%d entries are left, %d of them open; want 70 to 80, and 40", len(got), open)
		}
	})
}

func TestAnEntryFrom1970DoesNotHideTheEndOfAnOutage(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, now := newSwept(t), time.Now()
		ago := func(days int) time.Time { return now.AddDate(0, 0, -days) }
		event := func(outage, host string, e events.Event, stored time.Time) dated {
			data := fmt.Appendf(nil, `{"name":"%s %s","outage":%[1]q,"event":%[2]q,"host":%q,"test":"ssh"}`, outage, e, host)
			return dated{Subject: events.ProposeSubject(e, events.Check{Host: host, Test: "ssh"}), Data: data, Stored: stored}
		}
		delivery := func(m dated) dated {
			m.Subject = events.DeliverySubject(events.Sent, "mail")
			return m
		}
		over, long := event("over", "db", events.Opened, ago(500)), event("long", "web", events.Opened, ago(400))
		s.must(backdate(t.Context(), s.b.JetStream(), events.StreamDeliveries, delivery(over), delivery(long)))
		s.must(backdate(t.Context(), s.b.JetStream(), events.StreamOutages,
			over, event("over", "db", events.Closed, ago(499)), long, event("long", "web", events.Closed, ago(5)),
			event("wrong", "x", events.Opened, epoch), event("again", "web", events.Opened, ago(1)),
			event("y", "y", events.Opened, ago(1)), event("z", "z", events.Opened, ago(1)), event("db", "db", events.Opened, ago(1))))
		s.must(s.Sweep(t.Context(), now, year))
		s.has(events.StreamOutages, "long opened", "long closed", "wrong opened", "again opened", "y opened", "z opened", "db opened")
		s.has(events.StreamDeliveries, "long opened")
	})
}

func TestSweeperRemovesASilenceFromAFastClock(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, fast := newSwept(t), time.Now()
		s.must(s.b.PutSilence(t.Context(), events.Silence{ID: "at-once", Pattern: "www", From: fast, Until: fast.Add(time.Hour), By: "ann"}))
		s.must(s.b.PutSilence(t.Context(), events.Silence{ID: "planned", Pattern: "db", From: fast.Add(time.Hour), Until: fast.Add(2 * time.Hour), By: "ann"}))
		removed := func() (ids []string) {
			all, err := s.b.Silences(t.Context())
			s.must(err)
			for _, silence := range all {
				if silence.RemovedBy == "dmonitor" {
					ids = append(ids, silence.ID)
				}
			}
			return ids
		}

		s.must(s.Sweep(t.Context(), fast, time.Hour))
		s.must(s.Sweep(t.Context(), fast.Add(-year), time.Hour))
		if got := removed(); len(got) > 0 {
			t.Fatalf("a clock that may be a year behind has removed %q", got)
		}
		s.must(s.Sweep(t.Context(), fast.Add(-time.Hour), time.Hour))
		if got := removed(); !slices.Equal(got, []string{"at-once"}) {
			t.Errorf("an hour before its wrong date, %q are removed, want the silence that nobody has planned", got)
		}
	})
}

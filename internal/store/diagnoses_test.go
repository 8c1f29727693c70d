package store

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var diagnosed = events.Check{Host: "www.example.com", Test: "https"}

func putDiagnosis(t *testing.T, s Diagnoses, outage string) {
	t.Helper()
	d := cause.Diagnosis{Check: diagnosed, Outage: outage, Where: &events.Where{Kind: events.WhereHost, Text: strings.Repeat("x", 500)}}
	testkit.Eventually(t, "the diagnosis is stored", func() bool { // An attempt that timed out may have stored it.
		err := s.Put(t.Context(), d, 0, time.Hour)
		return err == nil || errors.Is(err, bus.ErrConflict)
	})
}

func hasDiagnosis(t *testing.T, b *bus.Bus, outage string) bool {
	t.Helper()
	d, seq, err := NewDiagnoses(b).Get(t.Context(), diagnosed, outage)
	return err == nil && seq > 0 && d.Where != nil
}

func TestOperatorsReadDiagnosesWithinTheirShare(t *testing.T) {
	t.Parallel()
	ring := bustest.NewRing(t)
	open := func(o bus.Options) *bus.Bus {
		o.Key = func() *key.Ring { return ring }
		b, err := bus.Open(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = b.Close(context.Background()) })
		return b
	}
	member := open(bus.Options{Node: "fra", Data: t.TempDir(), ClientListen: "127.0.0.1:0"})
	if err := member.Ready(t.Context()); err != nil {
		t.Fatal(err)
	}
	operator, s := open(bus.Options{URL: member.ClientURL(), Node: "ann", Kind: events.CredentialOperator}), NewDiagnoses(member)
	if err := s.bus.Store(t.Context(), formatKind.subject("fra"), []byte("4")); err != nil {
		t.Fatal(err)
	}
	for i := range 5 {
		putDiagnosis(t, s, fmt.Sprint(i))
	}
	if err := s.Put(t.Context(), cause.Diagnosis{Check: diagnosed, Outage: "0"}, 0, time.Hour); !errors.Is(err, bus.ErrConflict) {
		t.Errorf("a second first write: %v", err)
	}
	for _, c := range []struct{ records, bytes, oldest int }{{5, 1 << 20, 0}, {4, 1 << 20, 1}, {4, 1500, 3}} {
		if err := s.prune(t.Context(), c.records, c.bytes); err != nil {
			t.Fatal(err)
		}
		for i := range 5 {
			if got := hasDiagnosis(t, operator, fmt.Sprint(i)); got != (i >= c.oldest) {
				t.Errorf("%+v: diagnosis %d is there: %v", c, i, got)
			}
		}
	}
	if e, err := s.bus.Newest(t.Context(), events.StreamRecords, formatKind.subject("fra")); e.Seq == 0 {
		t.Errorf("another kind of record is gone: %v", err)
	}
}

func TestDiagnosesAreReadWithoutAMajority(t *testing.T) {
	t.Parallel()
	c := bustest.New(t, 3)
	putDiagnosis(t, NewDiagnoses(c.Bus(0)), "a")
	testkit.Eventually(t, "the copy is complete", func() bool { return c.Bus(0).CatchUp(t.Context()) == nil && hasDiagnosis(t, c.Bus(0), "a") })
	c.Stop(1)
	c.Stop(2)
	testkit.Eventually(t, "the last member answers", func() bool { return hasDiagnosis(t, c.Bus(0), "a") })
}

func TestDiagnosesOfOpenOutagesArePrunedLast(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, now := faketime.Member(t).Bus(0), time.Now()
		o := events.Outage{ID: "open-opened", Outage: "open", Event: events.Opened, Check: diagnosed, Time: now, Opened: now, Agree: 1, Able: 1}
		o.Votes = []events.NodeVote{{Node: "fra", Site: "fra", Vote: events.Down, Status: events.Fail, Time: now}}
		if _, err := b.Propose(t.Context(), o, 0); err != nil {
			t.Fatal(err)
		}
		s := NewDiagnoses(b)
		putDiagnosis(t, s, "open")
		putDiagnosis(t, s, "ended")
		for _, records := range []int{1, 0} {
			if err := s.prune(t.Context(), records, 1<<20); err != nil || hasDiagnosis(t, b, "ended") || hasDiagnosis(t, b, "open") != (records == 1) {
				t.Errorf("with room for %d, the wrong ones are left: %v", records, err)
			}
		}
	})
}

func TestReadersAgreeAboutABadDiagnosis(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := NewDiagnoses(faketime.Member(t).Bus(0))
		for outage, data := range map[string]string{"a": "{", "b": `{"host":"www.example.com","test":"https","outage":"b","where":{}}`} {
			if err := s.bus.Store(t.Context(), diagnosisKind.subject(diagnosisName(diagnosed, outage)), []byte(data)); err != nil {
				t.Fatal(err)
			}
			o := &events.Outage{Event: events.Opened, Check: diagnosed, Outage: outage, Where: &events.Where{Text: "Refuted."}}
			if err := s.Refresh(t.Context(), []*events.Outage{o}); err != nil || o.Where != nil {
				t.Errorf("%s: %+v, %v", data, o.Where, err)
			}
		}
		var seen []cause.Diagnosis
		_, err := s.After(t.Context(), 0, time.Time{}, func(d cause.Diagnosis, _ uint64) { seen = append(seen, d) })
		if err != nil || len(seen) != 1 || seen[0].Where != nil {
			t.Errorf("%+v, %v", seen, err)
		}
	})
}

func TestReadersGetNoTracesOfAnEarlierFault(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, now := NewDiagnoses(faketime.Member(t).Bus(0)), time.Now()
		for fault, want := range map[events.Fault]int{events.FaultRefused: 1, events.FaultTimeout: 2} {
			host := netip.MustParseAddr("192.0.2.7")
			d := cause.Opened(&events.Outage{Check: diagnosed, Outage: string(fault), Votes: []events.NodeVote{{
				Node: "fra", Vote: events.Down, Status: events.Fail, Time: now, Elapsed: events.Millis(10 * time.Second),
				Probe: &events.Probe{Address: host, Connect: events.Millis(10 * time.Second), Failed: events.PhaseConnect, Fault: fault},
			}}})
			for _, at := range []time.Time{now.Add(-time.Hour), now} {
				d.Traces = append(d.Traces, events.Trace{Node: "fra", Check: diagnosed, Time: at, Address: host, End: events.TraceSilent})
			}
			if err := s.Put(t.Context(), d, 0, time.Hour); err != nil {
				t.Fatal(err)
			}
			if got, err := s.Read(t.Context(), diagnosed, d.Outage); got == nil || len(got.Traces) != want {
				t.Errorf("%s: want %d traces in %+v: %v", fault, want, got, err)
			}
		}
	})
}

package store

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/cause"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/key"
	"github.com/dmonitor/dmonitor/pkg/testkit"
)

var diagnosed = events.Check{Host: "www.example.com", Test: "https"}

func putDiagnosis(t *testing.T, s Diagnoses, outage string) {
	t.Helper()
	d := cause.Diagnosis{Check: diagnosed, Outage: outage, Where: &events.Where{Kind: events.WhereHost, Text: strings.Repeat("x", 500)}}
	if err := s.Put(t.Context(), d, 0, time.Hour); err != nil {
		t.Fatal(err)
	}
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
	if err := s.raw.Store(t.Context(), events.RecordSubject(formatRecord, "fra"), []byte("4")); err != nil {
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
	if e, err := s.raw.Newest(t.Context(), events.StreamRecords, events.RecordSubject(formatRecord, "fra")); e.Seq == 0 {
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

package bus_test

import (
	"context"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func urgent(reported *problemtest.List) (texts string) {
	for _, x := range reported.All() {
		if x.Urgent {
			texts += x.Text
		}
	}
	return texts
}

// The disk of a node that is alone fills up and is freed. The node reports that, and continues with what needs no disk. Then it
// stores again by itself, and its earlier data is there. Its next backup restores.
func TestFullDiskIsOutlived(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can mount a small disk")
	}
	dir := t.TempDir()
	if err := syscall.Mount("none", dir, "tmpfs", 0, "size=48m"); err != nil {
		t.Skipf("no disk can be mounted here: %v", err)
	}
	t.Cleanup(func() { _ = syscall.Unmount(dir, syscall.MNT_DETACH) })
	reported := &problemtest.List{}
	b, err := bus.Open(within(t), bus.Options{
		Node: "n0", Data: dir, ClientListen: "127.0.0.1:0", Problems: reported, Log: zerolog.New(zerolog.NewTestWriter(t)).Level(zerolog.WarnLevel),
	})
	must(t, err)
	defer func() { must(t, b.Close(within(t))) }()
	must(t, b.Ready(within(t)))
	propose(t, b, opened(check("before"), "n0"), 0)

	other := filepath.Join(dir, "somebody-elses")
	f, err := os.Create(other)
	must(t, err)
	for block := make([]byte, 4096); err == nil; {
		_, err = f.Write(block)
	}
	if !errors.Is(err, syscall.ENOSPC) {
		t.Fatal(err)
	}
	must(t, f.Close())
	for i, stored := 0, true; stored; i++ { // Until one doesn't fit any more.
		ctx, stop := context.WithTimeout(within(t), 2*time.Second)
		_, err := b.Propose(ctx, opened(check(hostN(i)), "n0"), 0)
		stop()
		stored = err == nil
	}
	eventually(t, "a report that the disk is full", func() bool { return strings.Contains(urgent(reported), dir+" is full") })
	eventually(t, "it to be no majority", func() bool { return b.Majority(within(t)) != nil })
	got := make(chan events.Presence, 1)
	_, err = bus.Subscribe(b, events.AllPresence, func(p events.Presence) { got <- p })
	must(t, err)
	must(t, b.Publish(&events.Presence{Node: "n0", Site: "n0", Instance: "1"}))
	receive(t, "what needs no disk", got)

	must(t, os.Remove(other))
	propose(t, b, opened(check("after"), "n0"), 0)
	eventually(t, "the report to be withdrawn", func() bool { return urgent(reported) == "" })
	must(t, b.Majority(within(t)))
	last, err := b.LastOutages(within(t))
	must(t, err)
	if last[check("before")].Seq != 1 || last[check("after")].Seq == 0 {
		t.Errorf("the log has %+v", last)
	}

	for i := range 100 { // The snapshot takes long enough for a second one to overlap it.
		large := opened(check("large-"+hostN(i)), "n0")
		for len(large.Note) < events.MaxNote/2 {
			large.Note += rand.Text()
		}
		last[large.Check] = bus.Committed{Seq: propose(t, b, large, 0)}
	}
	data := t.TempDir()
	for range 10 { // Whether two snapshots would overlap is a matter of chance.
		backupOf(t, b)
	}
	_, err = restoreInto(t, backupOf(t, b), data)
	must(t, err)
	if restored, err := bustest.On(t, data).Bus(0).LastOutages(within(t)); err != nil || len(restored) != len(last) {
		t.Errorf("the restored log has %d outages, want %d; %v", len(restored), len(last), err)
	}
}

package embed

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

// smallDisk mounts a file system of some megabytes, and returns a function that fills it and one that frees it again.
func smallDisk(t *testing.T) (dir string, fill, free func()) {
	t.Helper()
	if os.Geteuid() != 0 {
		t.Skip("only root can mount a small disk")
	}
	dir = t.TempDir()
	if err := syscall.Mount("none", dir, "tmpfs", 0, "size=24m"); err != nil {
		t.Skipf("no disk can be mounted here: %v", err)
	}
	t.Cleanup(func() { _ = syscall.Unmount(dir, syscall.MNT_DETACH) })
	other := filepath.Join(dir, "somebody-elses")
	fill = func() {
		t.Helper()
		f, err := os.Create(other)
		for block := make([]byte, 4096); err == nil; {
			_, err = f.Write(block)
		}
		if !errors.Is(err, syscall.ENOSPC) {
			t.Fatal(err)
		}
		f.Close()
	}
	free = func() {
		t.Helper()
		if err := os.Remove(other); err != nil {
			t.Fatal(err)
		}
	}
	return dir, fill, free
}

// A node that starts with a full disk serves what needs no disk. Once there is room it stores again, and its earlier data is
// there.
func TestStartOnAFullDisk(t *testing.T) {
	dir, fill, free := smallDisk(t)
	o := Options{Name: "n1", ClientListen: "127.0.0.1:0", Data: dir, MaxPayload: 1 << 20, Log: zerolog.New(zerolog.NewTestWriter(t)).Level(zerolog.WarnLevel)}
	open := func() (*Server, jetstream.JetStream) {
		s, err := Start(within(t), o)
		if err != nil {
			t.Fatal(err)
		}
		nc, err := nats.Connect("", nats.InProcessServer(s))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(nc.Close)
		js, err := jetstream.New(nc, jetstream.WithDefaultTimeout(time.Second))
		if err != nil {
			t.Fatal(err)
		}
		return s, js
	}
	s, js := open()
	if _, err := js.CreateStream(within(t), jetstream.StreamConfig{Name: "LOG", Subjects: []string{"log.>"}}); err != nil {
		t.Fatal(err)
	}
	if _, err := js.Publish(within(t), "log.a", nil); err != nil {
		t.Fatal(err)
	}
	if err := s.Stop(within(t)); err != nil {
		t.Fatal(err)
	}
	fill()
	s, js = open()
	defer func() { _ = s.Stop(within(t)) }()
	if err := s.WriteError(); err == nil {
		t.Error("the disk is full, and no write error is known")
	}
	free()
	if err := errors.Join(reopen(t, s), s.WriteError()); err != nil {
		t.Fatal(err)
	}
	if ack, err := js.Publish(within(t), "log.a", nil); err != nil || ack.Sequence != 2 {
		t.Errorf("%+v, %v; want the second message", ack, err)
	}
}

// The server remembers a store's first write error, and WriteError returns it until the store is opened again. After that, the
// earlier data is there, and more can be stored over the same connection.
func TestReopenAfterAFullDisk(t *testing.T) {
	dir, fill, free := smallDisk(t)
	s, err := Start(within(t), Options{Name: "n1", ClientListen: "127.0.0.1:0", Data: dir, MaxPayload: 1 << 20, Log: zerolog.New(zerolog.NewTestWriter(t)).Level(zerolog.WarnLevel)})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Stop(within(t)) }()
	nc, err := nats.Connect("", nats.InProcessServer(s))
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	js, err := jetstream.New(nc, jetstream.WithDefaultTimeout(time.Second))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := js.CreateStream(within(t), jetstream.StreamConfig{Name: "LOG", Subjects: []string{"log.>"}}); err != nil {
		t.Fatal(err)
	}
	put := func(ctx context.Context) error { // Without a deadline it waits for a second: a store that has failed may not answer.
		_, err := js.Publish(ctx, "log.a", make([]byte, 5000))
		return err
	}
	if err := put(within(t)); err != nil || s.WriteError() != nil {
		t.Fatalf("with room: %v, %v", err, s.WriteError())
	}
	fill()
	testkit.Eventually(t, "the disk is full, and a write error is known", func() bool {
		return put(t.Context()) != nil && s.WriteError() != nil
	})
	t.Log(s.WriteError())
	free()
	if put(t.Context()) == nil {
		t.Log("the server forgets write errors by itself now: Reopen may go")
	}
	if err := reopen(t, s); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(s.WriteError(), put(within(t))); err != nil {
		t.Errorf("after reopening: %v", err)
	}
	str, err := js.Stream(within(t), "LOG")
	if err != nil {
		t.Fatal(err)
	}
	if n := str.CachedInfo().State.Msgs; n < 2 {
		t.Errorf("%d messages, want what was stored before too", n)
	}
}

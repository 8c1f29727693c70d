package embed

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

// A member starts after a crash, and is stopped between setting up a stream and setting up its consumer.
func TestStopWaitsForTheRecovery(t *testing.T) {
	t.Parallel()
	image := crashedMember(t)
	if !keepsConsumer(t, image, func(*Server) {}) {
		t.Error("a member that is stopped while it starts has lost its consumer: awaitRecovery doesn't work")
	}
	withoutWaiting := func(s *Server) { s.ns.Shutdown() }
	for range 3 { // On a busy machine, the shutdown may come too late to do harm.
		if !keepsConsumer(t, image, withoutWaiting) {
			return
		}
	}
	t.Error("the server keeps its consumers if it is shut down while it starts: if the stage elections passes without awaitRecovery, delete that")
}

// crashedMember returns a copy of the data folder of n1, made while it ran. The stream's file is large enough to hang.
func crashedMember(t *testing.T) string {
	t.Helper()
	all, js := withStream(t, 2, map[string]string{"ballast": strings.Repeat("x", testrun.HangsAt)})
	const later = 2 // At its start, a member knows that an entry of its Raft log is committed only if another one follows.
	for i := range later {
		testrun.Await(t, elections, "another stream is created", func() bool {
			_, err := js.AddStream(&nats.StreamConfig{Name: fmt.Sprint("LATER", i), Replicas: 2, Storage: nats.MemoryStorage})
			return err == nil
		})
	}
	testkit.Eventually(t, "n1 has all streams", func() bool { return len(all[1].ownStreams()) == 1+later })
	image := t.TempDir()
	testkit.Eventually(t, "no file vanishes while the data are copied", func() bool {
		return os.RemoveAll(image) == nil && os.CopyFS(image, os.DirFS(all[1].o.Data)) == nil
	})
	return image
}

// keepsConsumer starts n1 from the image. While its recovery hangs, it calls first and then Stop. It reports whether n1 has the consumer after
// the next start.
func keepsConsumer(t *testing.T, image string, first func(*Server)) bool {
	t.Helper()
	data := t.TempDir()
	if err := os.CopyFS(data, os.DirFS(image)); err != nil {
		t.Fatal(err)
	}
	s, connect := restart(t, data)
	if !s.recovering() {
		t.Fatal("recovering is false for a member that has reached nobody yet: compare it with Healthz in the server's monitor.go")
	}
	disk := testrun.Hang(t, filepath.Join(streamsIn(s.conf.StoreDir), "OUTAGES", server.JetStreamMetaFile+".new.tmp"))
	connect()
	disk.AwaitWrite()
	// If the other member's first status arrives during a shutdown, the server stops its Raft groups. Then it saves nothing, and loses nothing.
	testkit.Eventually(t, "n1 has the other member's status", func() bool { return s.ns.TrackedRemoteServers() > 0 })
	time.AfterFunc(300*time.Millisecond, disk.Release) // A stop that doesn't wait has begun by then.
	first(s)
	if err := s.Stop(within(t)); err != nil {
		t.Fatal(err)
	}

	s, connect = restart(t, data)
	connect()
	testkit.Eventually(t, "the recovery ends", func() bool { return !s.recovering() })
	return hasConsumer(s)
}

// restart starts n1 without the files of its streams, so that it has only what its recovery sets up. That begins with connect, which
// starts another member. This one is empty, and so can't repair anything.
func restart(t *testing.T, data string) (s *Server, connect func()) {
	t.Helper()
	if err := os.RemoveAll(streamsIn(filepath.Join(data, clusterDir))); err != nil {
		t.Fatal(err)
	}
	nodes := []string{testkit.FreeAddr(t), testkit.FreeAddr(t)}
	o := memberOf(t, nodes, 1)
	o.Data = data
	s = run(t, o)
	return s, func() {
		run(t, memberOf(t, nodes, 0))
		testkit.Eventually(t, "the two are connected", func() bool { return len(s.Here()) > 0 })
	}
}

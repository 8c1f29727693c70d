package embed

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// Files of the stream that stopped fills.
const (
	blockFile    = "LOG/msgs/1.blk"
	positionFile = "LOG/obs/reader/o.dat"
)

var garbage = bytes.Repeat([]byte("U"), 100)

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func startAlone(t *testing.T, o Options) (*Server, jetstream.JetStream) {
	t.Helper()
	s, err := Start(within(t), o)
	noError(t, err)
	nc, err := nats.Connect("", nats.InProcessServer(s))
	noError(t, err)
	t.Cleanup(nc.Close)
	js, err := jetstream.New(nc)
	noError(t, err)
	return s, js
}

// stopped returns the options of a single node that has stored a message and a consumer, and the folder with its streams.
func stopped(t *testing.T) (o Options, streams string) {
	t.Helper()
	o = Options{Name: "n1", ClientListen: "127.0.0.1:0", Data: t.TempDir(), MaxPayload: 1 << 20}
	s, js := startAlone(t, o)
	log, err := js.CreateStream(within(t), jetstream.StreamConfig{Name: "LOG", Subjects: []string{"log.>"}})
	noError(t, err)
	_, err = log.CreateConsumer(within(t), jetstream.ConsumerConfig{Durable: "reader"})
	noError(t, err)
	_, err = js.Publish(within(t), "log.a", nil, jetstream.WithMsgID("a"))
	noError(t, err)
	noError(t, s.Stop(within(t)))
	return o, streamsIn(filepath.Join(o.Data, singleDir))
}

// wantMessage starts the node, and looks for the message that stopped has stored.
func wantMessage(t *testing.T, o Options) {
	t.Helper()
	s, js := startAlone(t, o)
	defer func() { _ = s.Stop(within(t)) }()
	log, err := js.Stream(within(t), "LOG")
	noError(t, errors.Join(err, s.WriteError()))
	_, err = log.GetMsg(within(t), 1)
	noError(t, err)
}

// refusal returns why Start fails for the owner of the data folder. Root may open any file, so it acts as another user.
func refusal(t *testing.T, o Options) string {
	t.Helper()
	if os.Geteuid() == 0 {
		const nobody = 65534
		noError(t, filepath.WalkDir(filepath.Dir(o.Data), func(path string, _ fs.DirEntry, err error) error {
			return errors.Join(err, os.Lchown(path, nobody, nobody))
		}))
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		// syscall.Setfsuid changes only this thread.
		noError(t, syscall.Setfsuid(nobody))
		defer func() { _ = syscall.Setfsuid(0) }()
	}
	s, err := Start(within(t), o)
	if err == nil {
		_ = s.Stop(within(t))
		t.Fatal("it has started")
	}
	return err.Error()
}

func TestStartNamesAFileThatItMayNotOpen(t *testing.T) {
	for name, mode := range map[string]fs.FileMode{blockFile: 0, positionFile: 0o400, "LOG/meta.inf": 0, "LOG/obs": 0o500, ".": 0o300} {
		t.Run(name, func(t *testing.T) {
			o, streams := stopped(t)
			path := filepath.Join(streams, name)
			noError(t, os.Chmod(path, mode))
			if said := refusal(t, o); !strings.Contains(said, path+": permission denied") || !strings.Contains(said, "chown -R") {
				t.Error(said)
			}
			noError(t, os.Chmod(path, 0o700))
			wantMessage(t, o)
		})
	}
}

func TestStartNamesAJournalThatItMayNotRead(t *testing.T) {
	o, _ := stopped(t)
	noError(t, os.WriteFile(filepath.Join(o.Data, "a-backup.gz"), nil, 0))
	for _, name := range []string{"alerts.jsonl", "source.json", "told.log", "hour-2027-01-02T07.gz", lockFile} {
		path := filepath.Join(o.Data, name)
		noError(t, errors.Join(os.WriteFile(path, nil, 0o600), os.Chmod(path, 0)))
		if said := refusal(t, o); !strings.Contains(said, path+": permission denied") || !strings.Contains(said, "chown -R") {
			t.Error(said)
		}
		noError(t, os.Chmod(path, 0o600))
	}
}

// A node has left its cluster. If it took the unreadable folder for an empty one, it would begin a new history.
func TestStartNamesAnUnreadableStoreOfTheOtherMode(t *testing.T) {
	o, _ := stopped(t)
	cluster := filepath.Join(o.Data, clusterDir)
	noError(t, os.Rename(filepath.Join(o.Data, singleDir), cluster))
	noError(t, os.Chmod(cluster, 0))
	if said := refusal(t, o); !strings.Contains(said, cluster) {
		t.Error(said)
	}
	noError(t, os.Chmod(cluster, 0o700))
}

func TestDamagedMessagesStayAsTheyAre(t *testing.T) {
	o, streams := stopped(t)
	path := filepath.Join(streams, blockFile)
	noError(t, os.WriteFile(path, garbage, 0o600))
	if said := refusal(t, o); !strings.Contains(said, path+" is damaged") || !strings.Contains(said, "restore a backup") {
		t.Error(said)
	}
	if now, err := os.ReadFile(path); !bytes.Equal(now, garbage) {
		t.Errorf("the file has %q, %v", now, err)
	}
}

func TestStartAfterAPowerCutInANewFile(t *testing.T) {
	for name, content := range map[string][]byte{"empty": nil, "zeros": make([]byte, 100), "half a record": {100, 0, 0, 0x80, 2}} {
		t.Run(name, func(t *testing.T) {
			o, streams := stopped(t)
			noError(t, os.WriteFile(filepath.Join(streams, "LOG/msgs/2.blk"), content, 0o600))
			wantMessage(t, o)
		})
	}
}

// Without its consumer, a log notifies nobody. So the node counts as one whose disk fails, until the file is gone.
func TestADamagedPositionIsAWriteError(t *testing.T) {
	o, streams := stopped(t)
	path := filepath.Join(streams, positionFile)
	noError(t, os.WriteFile(path, garbage, 0o600))
	s, js := startAlone(t, o)
	defer func() { _ = s.Stop(within(t)) }()
	for range 2 {
		if err := s.WriteError(); err == nil || !strings.Contains(err.Error(), path+" is damaged") {
			t.Fatal(err)
		}
		noError(t, reopen(t, s))
	}
	noError(t, os.Remove(path))
	noError(t, errors.Join(reopen(t, s), s.WriteError()))
	_, err := js.Consumer(within(t), "LOG", "reader")
	noError(t, err)
}

func TestReopenLeavesDamagedMessagesAlone(t *testing.T) {
	o, streams := stopped(t)
	path := filepath.Join(streams, blockFile)
	good, err := os.ReadFile(path)
	noError(t, err)
	s, _ := startAlone(t, o)
	noError(t, os.WriteFile(path, garbage, 0o600))
	if reopen(t, s) == nil {
		t.Error("the stores were opened")
	}
	if err := s.WriteError(); err == nil || !strings.Contains(err.Error(), path) {
		t.Error(err)
	}
	noError(t, os.WriteFile(path, good, 0o600))
	noError(t, errors.Join(reopen(t, s), s.WriteError(), s.Stop(within(t))))
	wantMessage(t, o)
}

func TestLinesAboutStoresThatStayClosed(t *testing.T) {
	for line, closed := range map[string]bool{
		`  Error recreating stream "OUTAGES": read 1.blk: input/output error (10077)`:                                    true,
		`  Error recreating stream "OUTAGES": replicas > 1 not supported in non-clustered mode (10074)`:                  false,
		`Stream create failed for '$G > TROUBLES': raft: snapshot corrupt`:                                               true,
		`    Error adding consumer '$G > NOTICES > send': error creating store for consumer: read o.dat: is a directory`: true,
		`Consumer create failed for '$G > NOTICES > send': error creating store for consumer: store is closed (10104)`:   false,
	} {
		if writeError.MatchString(line) != closed {
			t.Errorf("%s: want %v", line, closed)
		}
	}
}

func TestAMemberWithADamagedRaftLogCopiesTheOthersData(t *testing.T) {
	o := Options{Data: "/data", Nodes: []string{"a:2929", "b:2929", "c:2929"}}
	said := o.nameDamage("/data/bus-cluster", "Stream create failed for '$G > TROUBLES': raft: snapshot corrupt")
	if !strings.Contains(said, "move /data/bus-cluster away") {
		t.Error(said)
	}
}

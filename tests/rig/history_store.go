package rig

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/klauspost/compress/s2"
	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats-server/v2/server/archive"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// An entry is a message in a log. One that was removed leaves a gap in the sequences.
type entry struct {
	subject, header string
	data            []byte
	at              time.Time
	removed         bool
}

// GiveHistory gives new nodes what a cluster with so many checks has stored after so many days; see HostName. It runs their buses until
// each has its copies. So call it before the nodes start, and before they are far apart.
func GiveHistory(t testing.TB, nodes []*Node, checks, days int) {
	t.Helper()
	memory, err := os.MkdirTemp("/dev/shm", "dmonitor-history-") //nolint:usetesting // t.TempDir may be on a disk
	must(t, err)
	defer os.RemoveAll(memory)
	data := func(n *Node) string { return filepath.Join(memory, n.Name) }
	WriteHistory(t, data(nodes[0]), checks, days)
	for _, n := range nodes {
		n.start("bus", "DMONITOR_DATA="+data(n))
	}
	AwaitHistory(t, data(nodes[0]))
	for _, n := range nodes {
		n.Stop()
		n.log.Reset()
		if out, err := exec.Command("cp", "-aT", data(n), n.Data()).CombinedOutput(); err != nil {
			t.Fatalf("copy the history: %v: %s", err, out)
		}
	}
}

// WriteHistory writes such a history to the data folder of the first node, which carries it into its cluster when it starts. The folder
// should be in memory: the server syncs each entry, and gives up a restore that is slow.
func WriteHistory(t testing.TB, data string, checks, days int) {
	t.Helper()
	fill(t, data, invent(t, checks, days))
}

// AwaitHistory waits until the node with this data folder has carried the history into its cluster, and all copies are complete.
func AwaitHistory(t testing.TB, data string) {
	t.Helper()
	exists := func(pattern string) func() bool {
		return func() bool {
			found, _ := filepath.Glob(filepath.Join(data, pattern)) // The patterns are valid.
			return len(found) > 0
		}
	}
	// A year takes longer than one wait. This is the order in which the logs are carried.
	for _, log := range HistoryLogs {
		Until(t, "the cluster gets the log "+log, exists(filepath.Join(streamsFolder, log)))
	}
	Until(t, "the cluster has the history", exists("bus-single.carried*"))
}

// HistoryLogs are the logs that have the invented history.
var HistoryLogs = []string{events.StreamRemarks, events.StreamOutages, events.StreamDeliveries, events.StreamHistory}

// streamsFolder has the copies of a member, in its data folder.
const streamsFolder = "bus-cluster/jetstream/$G/streams"

// Stored returns the size of the node's copy of a log, in bytes on its disk.
func (n *Node) Stored(log string) (size int64) {
	blocks, _ := filepath.Glob(filepath.Join(n.Data(), streamsFolder, log, "msgs", "*.blk")) // The pattern is valid.
	for _, block := range blocks {
		if info, err := os.Stat(block); err == nil {
			size += info.Size()
		}
	}
	return size
}

// fill gives a data folder these logs, as if its node had run alone; the node carries them into its cluster. They are restored from
// snapshots, because that is the only way to store a message with an earlier time.
func fill(t testing.TB, data string, logs map[string][]entry) {
	t.Helper()
	ctx, stop := context.WithTimeout(t.Context(), 5*time.Minute)
	defer stop()
	alone, err := bus.Open(ctx, bus.Options{Node: "node-1", Data: data, ClientListen: "127.0.0.1:0"})
	must(t, err)
	must(t, alone.Ready(ctx))
	js := alone.JetStream()
	for name, log := range logs {
		s, err := js.Stream(ctx, name)
		must(t, err)
		slices.SortStableFunc(log, func(x, y entry) int { return x.at.Compare(y.at) })
		snapshot, state := pack(ctx, t, s, log)
		must(t, js.DeleteStream(ctx, name))
		restore(ctx, t, js.Conn(), map[string]any{"config": s.CachedInfo().Config, "state": state}, name, snapshot)
	}
	must(t, alone.Close(ctx))
}

// pack returns the snapshot of a stream that has a log, and whose consumers are done with it.
func pack(ctx context.Context, t testing.TB, s jetstream.Stream, log []entry) ([]byte, server.StreamState) {
	t.Helper()
	var out bytes.Buffer
	packed := s2.NewWriter(&out)
	w := archive.NewWriter(packed)
	write := func(seq int, e entry) {
		must(t, w.WriteHeader(&archive.Header{
			Name: e.subject, Sequence: uint64(seq), Timestamp: e.at.UnixNano(), HeaderSize: int64(len(e.header)), PayloadSize: int64(len(e.data)),
		}))
		_, err := w.Write(append([]byte(e.header), e.data...))
		must(t, err)
	}
	state := server.StreamState{FirstSeq: 1, LastSeq: uint64(len(log)), Consumers: s.CachedInfo().State.Consumers}
	for _, e := range log {
		if !e.removed {
			state.Msgs++
			state.Bytes += uint64(len(e.subject) + len(e.header) + len(e.data) + entryOverhead)
		}
	}
	write(0, entry{subject: "state.json", data: asJSON(t, state), at: time.Now()})
	done := server.SequencePair{Consumer: state.LastSeq, Stream: state.LastSeq}
	for c := range s.ListConsumers(ctx).Info() {
		consumer := map[string]any{"config": c.Config, "state": server.ConsumerState{Delivered: done, AckFloor: done}}
		write(0, entry{subject: "consumers/" + c.Name, data: asJSON(t, consumer), at: time.Now()})
	}
	for i, e := range log {
		if !e.removed {
			write(i+1, e)
		}
	}
	must(t, errors.Join(w.WriteHeader(&archive.Header{}), w.Close(), packed.Close()))
	return out.Bytes(), state
}

// entryOverhead is the most that a store needs for a message besides its subject, header and data.
const entryOverhead = 34

func restore(ctx context.Context, t testing.TB, nc *nats.Conn, request any, stream string, snapshot []byte) {
	t.Helper()
	var answer struct {
		Deliver string              `json:"deliver_subject"`
		Error   *jetstream.APIError `json:"error"`
	}
	ask := func(subject string, data []byte) {
		reply, err := nc.RequestWithContext(ctx, subject, data)
		must(t, err)
		if len(reply.Data) > 0 {
			must(t, json.Unmarshal(reply.Data, &answer))
		}
		if answer.Error != nil {
			t.Fatalf("restore %s: %v", stream, answer.Error)
		}
	}
	ask("$JS.API.STREAM.RESTORE."+stream, asJSON(t, request))
	for piece := range slices.Chunk(snapshot, 128<<10) {
		ask(answer.Deliver, piece)
	}
	ask(answer.Deliver, nil)
}

func asJSON(t testing.TB, v any) []byte {
	t.Helper()
	data, err := json.Marshal(v)
	must(t, err)
	return data
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

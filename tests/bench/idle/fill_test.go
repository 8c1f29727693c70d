package idle

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/klauspost/compress/s2"
	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats-server/v2/server/archive"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// An entry is a message in a log. One that was removed leaves a gap in the sequences.
type entry struct {
	subject, header string
	data            []byte
	at              time.Time
	removed         bool
}

// fill gives a data folder these logs, as if its node had run alone; the node carries them into its cluster. They are restored from
// snapshots, because that is the only way to store a message with an earlier time.
func fill(b *testing.B, data string, logs map[string][]entry) {
	b.Helper()
	ctx, stop := context.WithTimeout(b.Context(), 5*time.Minute)
	defer stop()
	alone, err := bus.Open(ctx, bus.Options{Node: "node-1", Data: data, ClientListen: "127.0.0.1:0"})
	must(b, err)
	must(b, alone.Ready(ctx))
	js := alone.JetStream()
	for name, log := range logs {
		s, err := js.Stream(ctx, name)
		must(b, err)
		slices.SortStableFunc(log, func(a, b entry) int { return a.at.Compare(b.at) })
		snapshot, state := pack(ctx, b, s, log)
		must(b, js.DeleteStream(ctx, name))
		restore(ctx, b, js.Conn(), map[string]any{"config": s.CachedInfo().Config, "state": state}, name, snapshot)
	}
	must(b, alone.Close(ctx))
}

// pack returns the snapshot of a stream that has a log, and whose consumers are done with it.
func pack(ctx context.Context, b *testing.B, s jetstream.Stream, log []entry) ([]byte, server.StreamState) {
	b.Helper()
	var out bytes.Buffer
	packed := s2.NewWriter(&out)
	w := archive.NewWriter(packed)
	write := func(seq int, e entry) {
		must(b, w.WriteHeader(&archive.Header{
			Name: e.subject, Sequence: uint64(seq), Timestamp: e.at.UnixNano(), HeaderSize: int64(len(e.header)), PayloadSize: int64(len(e.data)),
		}))
		_, err := w.Write(append([]byte(e.header), e.data...))
		must(b, err)
	}
	state := server.StreamState{FirstSeq: 1, LastSeq: uint64(len(log)), Consumers: s.CachedInfo().State.Consumers}
	for _, e := range log {
		if !e.removed {
			state.Msgs++
			state.Bytes += uint64(len(e.subject) + len(e.header) + len(e.data) + entryOverhead)
		}
	}
	write(0, entry{subject: "state.json", data: asJSON(b, state), at: time.Now()})
	done := server.SequencePair{Consumer: state.LastSeq, Stream: state.LastSeq}
	for c := range s.ListConsumers(ctx).Info() {
		consumer := map[string]any{"config": c.Config, "state": server.ConsumerState{Delivered: done, AckFloor: done}}
		write(0, entry{subject: "consumers/" + c.Name, data: asJSON(b, consumer), at: time.Now()})
	}
	for i, e := range log {
		if !e.removed {
			write(i+1, e)
		}
	}
	must(b, errors.Join(w.WriteHeader(&archive.Header{}), w.Close(), packed.Close()))
	return out.Bytes(), state
}

// entryOverhead is the most that a store needs for a message besides its subject, header and data.
const entryOverhead = 34

func restore(ctx context.Context, b *testing.B, nc *nats.Conn, request any, stream string, snapshot []byte) {
	b.Helper()
	var answer struct {
		Deliver string              `json:"deliver_subject"`
		Error   *jetstream.APIError `json:"error"`
	}
	ask := func(subject string, data []byte) {
		reply, err := nc.RequestWithContext(ctx, subject, data)
		must(b, err)
		if len(reply.Data) > 0 {
			must(b, json.Unmarshal(reply.Data, &answer))
		}
		if answer.Error != nil {
			b.Fatalf("restore %s: %v", stream, answer.Error)
		}
	}
	ask("$JS.API.STREAM.RESTORE."+stream, asJSON(b, request))
	for piece := range slices.Chunk(snapshot, 128<<10) {
		ask(answer.Deliver, piece)
	}
	ask(answer.Deliver, nil)
}

// awaitLogs waits until a node's cluster has at least nine tenths of these logs. Their oldest entries may have expired.
func awaitLogs(b *testing.B, n *rig.Node, logs map[string][]entry) {
	b.Helper()
	for _, name := range []string{events.StreamOutages, events.StreamDeliveries, events.StreamRemarks, events.StreamHistory} { // as they are carried over
		want := len(slices.DeleteFunc(slices.Clone(logs[name]), func(e entry) bool { return e.removed })) * 9 / 10
		rig.Until(b, "the cluster has the log "+name, func() bool {
			return slices.ContainsFunc(streams(b, n), func(s stream) bool { return s.Config.Name == name && int(s.State.Msgs) >= want })
		})
	}
}

func asJSON(b *testing.B, v any) []byte {
	b.Helper()
	data, err := json.Marshal(v)
	must(b, err)
	return data
}

func must(b *testing.B, err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

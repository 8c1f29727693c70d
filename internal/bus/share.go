package bus

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// ErrShare means that a person has filled so much of a stream that her next entries would soon push out those of others.
var ErrShare = errors.New("too many changes")

// shareWait is how long a change waits to learn of its author's share. Without a majority nobody answers.
const shareWait = 500 * time.Millisecond

// shares counts who has written how much of a stream.
type shares struct {
	turn    chan struct{} // a lock that can be given up
	entries []share       // oldest first
	bytes   map[string]uint64
}

type share struct {
	by         string
	seq, bytes uint64
}

// crowded reports whether a stream is so full that shares count. Until then, one busy script may use all the room.
func crowded(used, room uint64) bool { return used > room/4*3 }

// mostShare is how much of a crowded stream one person may have.
func mostShare(room uint64) uint64 { return room / 16 }

// WithinShare returns ErrShare if a person may add nothing to the audit, or to the silences and acknowledgements, until her old entries
// have expired. The stream itself is counted, so neither a restart nor another node gives her more. In doubt it returns nil.
func (b *Bus) WithinShare(ctx context.Context, stream, person string) error {
	ctx, stop := context.WithTimeout(ctx, shareWait)
	defer stop()
	var info jetstream.StreamInfo
	if s, err := b.findStream(ctx, stream); err == nil {
		info = *s.CachedInfo()
	}
	room := uint64(max(info.Config.MaxBytes, 0))
	if !crowded(info.State.Bytes, room) {
		return nil
	}
	known, _ := b.shares.LoadOrStore(stream, &shares{turn: make(chan struct{}, 1), bytes: map[string]uint64{}})
	s, _ := known.(*shares)
	select {
	case s.turn <- struct{}{}:
		defer func() { <-s.turn }()
	case <-ctx.Done():
		return nil
	}
	if last := s.keep(info.State.FirstSeq, info.State.LastSeq); last < info.State.LastSeq {
		_ = b.Entries(ctx, stream, ">", last, time.Time{}, s.add) // If the time runs out, the next call goes on from there.
	}
	if s.bytes[person] <= mostShare(room) {
		return nil
	}
	what := map[bool]string{true: "the audit", false: "silences and acknowledgements"}[stream == events.StreamAudit]
	return fmt.Errorf("%w: the room for %s is nearly full, and %s has used more than %d KiB of it; entries expire after a year, "+
		"so ask an admin for another name", ErrShare, what, person, mostShare(room)>>10)
}

// keep forgets the entries that the stream no longer has, and returns the sequence of the last one that is counted.
func (s *shares) keep(first, last uint64) uint64 {
	if n := len(s.entries); n > 0 && s.entries[n-1].seq > last+1000 { // The stream was replaced, as by a restore.
		first = s.entries[n-1].seq + 1
	}
	for ; len(s.entries) > 0 && s.entries[0].seq < first; s.entries = s.entries[1:] {
		s.bytes[s.entries[0].by] -= s.entries[0].bytes
	}
	if len(s.entries) == 0 {
		return 0
	}
	return s.entries[len(s.entries)-1].seq
}

func (s *shares) add(e Entry) {
	var m struct {
		By      string `json:"by"`
		Entries []struct {
			By string `json:"by"`
		} `json:"entries"` // of the audit
	}
	_ = json.Unmarshal(e.Data, &m) // What can't be read is nobody's.
	if len(m.Entries) > 0 {
		m.By = m.Entries[0].By
	}
	one := share{m.By, e.Seq, uint64(len(e.Subject) + len(e.Data))}
	s.entries, s.bytes[m.By] = append(s.entries, one), s.bytes[m.By]+one.bytes
}

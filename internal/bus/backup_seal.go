package bus

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/internal/bus/internal/replica"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A message with something that only the key may show is in a backup twice: first encrypted, and then without that part. A restore
// takes the first one if it has the key, and else the second.

// sealedEntry is the name of the encrypted one. No message has a wildcard in its subject.
const sealedEntry = "*.sealed"

func sealedFor(subject string) string { return "backup of " + subject }

// Censor removes from a backup what only the key may show.
type Censor interface {
	// Contribution edits a contribution, or a piece of one, and reports whether it has changed anything.
	Contribution(*events.Contribution) bool
	// Message returns any other message as everybody may read it.
	Message(subject string, data []byte) []byte
}

// Secrecy says what a backup encrypts, and with which key. Without a Ring, it encrypts nothing.
type Secrecy struct {
	Ring   *key.Ring
	Censor Censor
}

// sealer edits the snapshots for one backup.
type sealer struct {
	Secrecy
	config []embed.Entry // of the configuration; they wait for its end, because a root has the checksums of its pieces
	usedID string        // the key, as soon as something is encrypted
}

func (s *sealer) edit(e embed.Entry) ([]embed.Entry, error) {
	switch {
	case e.IsLast():
		all, err := s.sealConfig()
		return append(all, e), err
	case s.Ring == nil || e.Seq == 0:
		return []embed.Entry{e}, nil
	case strings.HasPrefix(e.Name, kvKey(events.BucketConfig, "")):
		s.config = append(s.config, e)
		return nil, nil
	}
	return s.seal(e, s.Censor.Message(e.Name, e.Data))
}

// seal returns the entries for a message of which everybody may read public.
func (s *sealer) seal(e embed.Entry, public []byte) ([]embed.Entry, error) {
	if bytes.Equal(e.Data, public) {
		return []embed.Entry{e}, nil
	}
	text, err := s.Ring.Seal(e.Data, sealedFor(e.Name))
	s.usedID = key.SealedBy(text)
	e.Data = public
	return []embed.Entry{{Name: sealedEntry, Seq: e.Seq, Data: []byte(text)}, e}, err
}

// sealConfig returns the entries for the messages that have waited.
func (s *sealer) sealConfig() (all []embed.Entry, err error) {
	public, sums := make([][]byte, len(s.config)), map[string]string{}
	for _, pieces := range []bool{true, false} {
		for i, e := range s.config {
			if name := strings.TrimPrefix(e.Name, kvKey(events.BucketConfig, "")); isPiece(name) == pieces {
				public[i], _ = s.publicConfig(name, e.Data, sums) // What can't be read may have anything, so only the key shows it.
			}
		}
	}
	for i, e := range s.config {
		entries, err := s.seal(e, public[i])
		if err != nil {
			return nil, err
		}
		all = append(all, entries...)
	}
	s.config = nil
	return all, nil
}

// publicConfig returns a value of the configuration as everybody may read it. Sums has the new checksum of each piece that has changed, by
// its old one.
func (s *sealer) publicConfig(name string, data []byte, sums map[string]string) ([]byte, error) {
	m := stored{header: nats.Header{}, data: data}
	if isPiece(name) {
		m = pieceMessage(name, data)
	}
	text, err := m.body()
	if err != nil {
		return nil, err
	}
	node, _, _ := strings.Cut(name, ".")
	c, err := events.Decode[events.Contribution](node, text)
	if err != nil {
		return nil, err
	}
	before := slices.Clone(c.Pieces)
	for i, p := range c.Pieces {
		c.Pieces[i].Sum = cmp.Or(sums[p.Sum], p.Sum)
	}
	if censored := s.Censor.Contribution(&c); !censored && slices.Equal(before, c.Pieces) {
		return data, nil
	}
	public, err := events.Encode(&c)
	if err != nil || !isPiece(name) {
		return public, err
	}
	sums[events.PieceSum(text)] = events.PieceSum(public)
	return squeeze(public)
}

// unseal returns the edit that undoes a sealer's, as far as the ring has its key. The ring may be nil.
func unseal(ring *key.Ring) embed.Edit {
	var sealed string // for the next entry
	return func(e embed.Entry) (_ []embed.Entry, err error) {
		if e.Name == sealedEntry {
			sealed = string(e.Data)
			return nil, nil
		}
		if sealed != "" && ring.Accepts(key.SealedBy(sealed)) {
			e.Data, err = ring.Open(sealed, sealedFor(e.Name))
		}
		sealed = ""
		return []embed.Entry{e}, err
	}
}

// repacking is a snapshot that is being edited. It gets pieces, and passes others on.
type repacking struct {
	stream string
	in     *io.PipeWriter
	done   chan struct{}
	err    error // when done is closed
}

// repack begins to edit a snapshot. The caller must call finish. Until then, another goroutine calls edit and take.
func repack(stream string, edit embed.Edit, take func([]byte) error) *repacking {
	from, in := io.Pipe()
	r := &repacking{stream: stream, in: in, done: make(chan struct{})}
	go func() {
		defer close(r.done)
		r.err = embed.Repack(pieceWriter(take), from, edit)
		from.Close()
	}()
	return r
}

func (r *repacking) add(piece []byte) error {
	if _, err := r.in.Write(piece); err != nil {
		return r.finish()
	}
	return nil
}

// finish returns when all is passed on. It may be called again, and on nil.
func (r *repacking) finish() error {
	if r == nil {
		return nil
	}
	r.in.Close()
	<-r.done
	if errors.Is(r.err, embed.ErrSnapshot) {
		return fmt.Errorf("%w: stream %s: %w", ErrDamaged, r.stream, r.err)
	}
	return r.err
}

// pieceWriter passes on what is written, in pieces that fit into a message.
type pieceWriter func([]byte) error

func (take pieceWriter) Write(data []byte) (int, error) {
	for piece := range slices.Chunk(data, replica.Window) {
		if err := take(piece); err != nil {
			return 0, err
		}
	}
	return len(data), nil
}

package bus

import (
	"context"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/bus/internal/replica"
)

// heldPieces is how many pieces of a snapshot are held back, so that it can begin anew. They are few, because the server waits
// only 5 s while they are written.
const heldPieces = 8

// snapshotWithRetry is snapshot for a running cluster. If a stream or one of its consumers changes its leader just then, the server doesn't
// answer, or breaks off early. Then it tries once more.
func snapshotWithRetry(ctx context.Context, nc *nats.Conn, stream string, start func(packed) error, take func([]byte) error) (err error) {
	for range 2 {
		held := heldSnapshot{start: start, take: take}
		err = snapshot(ctx, nc, stream, replica.SmallestPage, held.begin, held.add)
		if held.released {
			return err
		}
		if err == nil {
			return held.release()
		}
	}
	return err
}

// heldSnapshot holds back the beginning of a snapshot, and then passes everything on.
type heldSnapshot struct {
	start    func(packed) error
	take     func([]byte) error
	about    packed
	pieces   [][]byte
	released bool
}

func (h *heldSnapshot) begin(p packed) error {
	h.about = p
	return nil
}

func (h *heldSnapshot) add(piece []byte) error {
	if h.released {
		return h.take(piece)
	}
	h.pieces = append(h.pieces, piece)
	if len(h.pieces) < heldPieces {
		return nil
	}
	return h.release()
}

func (h *heldSnapshot) release() error {
	h.released = true
	if err := h.start(h.about); err != nil {
		return err
	}
	for _, piece := range h.pieces {
		if err := h.take(piece); err != nil {
			return err
		}
	}
	return nil
}

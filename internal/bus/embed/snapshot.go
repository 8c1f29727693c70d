package embed

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/klauspost/compress/s2"
	"github.com/nats-io/nats-server/v2/server/archive"
)

// ErrSnapshot is returned by Repack for anything but one whole snapshot.
var ErrSnapshot = errors.New("its snapshot is damaged")

// maxEntry is far more than a message has, or the position of a consumer. It is in bytes.
const maxEntry = 64 << 20

// Entry is a part of a stream's snapshot: first its state and its consumers, then its messages, and then an empty one.
type Entry struct {
	Name         string // of a message: its subject
	Seq          uint64 // 0: it is no message
	Time         int64
	Header, Data []byte
}

// IsLast reports whether the entry ends its snapshot.
func (e Entry) IsLast() bool { return e.Name == "" && e.Seq == 0 }

// An Edit returns the entries that take the place of one.
type Edit func(Entry) ([]Entry, error)

// Repack copies a snapshot, and edits its entries on the way.
func Repack(to io.Writer, from io.Reader, edit Edit) error {
	packer := s2.NewWriter(to, s2.WriterConcurrency(1))
	in, out := archive.NewReader(s2.NewReader(from)), archive.NewWriter(packer)
	for last := false; !last; {
		e, err := readEntry(in)
		if err != nil {
			return fmt.Errorf("%w: %w", ErrSnapshot, err)
		}
		last = e.IsLast()
		edited, err := edit(e)
		for i := 0; err == nil && i < len(edited); i++ {
			err = writeEntry(out, edited[i])
		}
		if err != nil {
			return err
		}
	}
	if _, err := in.Next(); !errors.Is(err, io.EOF) {
		return fmt.Errorf("%w: it goes on after its end", ErrSnapshot)
	}
	return packer.Close()
}

func readEntry(in *archive.Reader) (Entry, error) {
	h, err := in.Next()
	if err != nil {
		return Entry{}, err
	}
	if h.HeaderSize+h.PayloadSize > maxEntry {
		return Entry{}, errors.New("an entry is too long")
	}
	data := make([]byte, h.HeaderSize+h.PayloadSize)
	_, err = io.ReadFull(in, data)
	return Entry{Name: h.Name, Seq: h.Sequence, Time: h.Timestamp, Header: data[:h.HeaderSize], Data: data[h.HeaderSize:]}, err
}

func writeEntry(out *archive.Writer, e Entry) error {
	h := archive.Header{Name: e.Name, Sequence: e.Seq, Timestamp: e.Time, HeaderSize: int64(len(e.Header)), PayloadSize: int64(len(e.Data))}
	err := out.WriteHeader(&h)
	if err == nil {
		_, err = out.Write(e.Header)
	}
	if err == nil {
		_, err = out.Write(e.Data)
	}
	return err
}

// Scratch calls use with an empty server that listens nowhere. Its store is a hidden folder in o.Data, which is removed afterwards.
func Scratch(ctx context.Context, o Options, use func(*Old) error) error {
	dir, err := os.MkdirTemp(o.Data, ".dmonitor-trial-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	store, err := o.openOld(ctx, dir)
	if err != nil {
		return err
	}
	defer store.Close()
	return use(store)
}

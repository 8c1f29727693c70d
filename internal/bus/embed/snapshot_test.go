package embed

import (
	"bytes"
	"errors"
	"reflect"
	"slices"
	"testing"

	"github.com/klauspost/compress/s2"
	"github.com/nats-io/nats-server/v2/server/archive"
)

var someEntries = []Entry{{Name: "state.json", Data: []byte("{}")}, {Name: "log.a", Seq: 1, Time: 7, Header: []byte("h"), Data: []byte("d")}, {}}

// archiveOf returns a snapshot before it is compressed.
func archiveOf(entries ...Entry) []byte {
	var plain bytes.Buffer
	w := archive.NewWriter(&plain)
	for _, e := range entries {
		_ = writeEntry(w, e) // A buffer doesn't fail.
	}
	return plain.Bytes()
}

func compressed(plain []byte) []byte {
	var packed bytes.Buffer
	w := s2.NewWriter(&packed, s2.WriterConcurrency(1))
	_, _ = w.Write(plain)
	_ = w.Close()
	return packed.Bytes()
}

func repacked(snapshot []byte) (entries []Entry, again []byte, err error) {
	var out bytes.Buffer
	err = Repack(&out, bytes.NewReader(snapshot), func(e Entry) ([]Entry, error) {
		entries = append(entries, e)
		return []Entry{e}, nil
	})
	return entries, out.Bytes(), err
}

func TestOnlyOneWholeSnapshotIsRepacked(t *testing.T) {
	t.Parallel()
	whole := compressed(archiveOf(someEntries...))
	if entries, again, err := repacked(whole); err != nil || len(entries) != len(someEntries) || !bytes.Equal(again, whole) {
		t.Errorf("a whole snapshot: %+v, %v", entries, err)
	}
	for what, bad := range map[string][]byte{
		"nothing":         nil,
		"without its end": compressed(archiveOf(someEntries[:2]...)),
		"cut off":         whole[:len(whole)-1],
		"twice":           slices.Concat(whole, whole),
		"mixed":           slices.Concat(whole[:20], whole[:20], whole[20:], whole[20:]),
	} {
		if _, _, err := repacked(bad); !errors.Is(err, ErrSnapshot) {
			t.Errorf("%s: %v", what, err)
		}
	}
}

// Whatever is accepted as a snapshot has the same entries after it was repacked.
func FuzzRepack(f *testing.F) {
	f.Add(archiveOf(someEntries...))
	f.Fuzz(func(t *testing.T, plain []byte) {
		first, again, err := repacked(compressed(plain))
		if err != nil {
			return
		}
		if second, _, err := repacked(again); err != nil || !reflect.DeepEqual(first, second) {
			t.Errorf("%+v has become %+v, %v", first, second, err)
		}
	})
}

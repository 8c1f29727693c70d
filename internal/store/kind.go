package store

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// kind is a row of the table in kinds.go: all that is the same for the records that hold a T.
type kind[T any] struct {
	name       events.RecordKind
	encoding   encoding[T]
	life       func(T) time.Duration // how long the stream keeps a record after it was written; 0: until it is replaced or deleted
	unreadable meaning
	share      share
}

// row is the part of a kind that doesn't depend on what its records hold.
type row struct {
	name  events.RecordKind
	share share
}

func (k kind[T]) row() row { return row{k.name, k.share} }

// share is how much of the stream the records of a kind take. The stream knows nothing of shares. A share is either enforced by those who
// write the kind, or only estimated.
type share struct {
	bytes  int
	by     string  // what enforces it; empty: it is estimated
	usages []usage // what it is estimated from
}

// usage is a number of records in a large cluster, and what a usual one takes of the stream, with its subject and headers.
type usage struct{ records, each int }

// enforced returns a share that the writers keep to. They count only data, so subjects and headers come on top.
func enforced(bytes int, by string) share { return share{bytes: bytes, by: by} }

// estimated returns a share that nothing enforces. A cluster with more records, or with larger ones, exceeds it.
func estimated(usages ...usage) share {
	s := share{usages: usages}
	for _, l := range usages {
		s.bytes += l.records * l.each
	}
	return s
}

// meaning is what a reader makes of a record that is damaged, or that only a newer version can read.
type meaning int

const (
	// isError fails the reading, and so nobody replaces the record. It is for what can't be made again, and for a row that says nothing.
	isError meaning = iota
	// isAbsent gives the zero value, and lists leave the record out. The next write replaces it.
	isAbsent
	// isEmpty is like isAbsent, but lists have the record.
	isEmpty
)

// untilDeleted is the life of records that never expire.
func untilDeleted[T any](T) time.Duration { return 0 }

// afterEachWrite returns the life of records that expire unless they are written again.
func afterEachWrite[T any](life time.Duration) func(T) time.Duration {
	return func(T) time.Duration { return life }
}

// afterTheEnd returns the life of records that stay until a write says that their thing has ended.
func afterTheEnd[T any](life time.Duration, ended func(T) bool) func(T) time.Duration {
	return func(value T) time.Duration {
		if ended(value) {
			return life
		}
		return 0
	}
}

// encoding turns a value into the bytes of a record, and back. Nodes of other releases read these bytes, so the encoding of a kind never changes.
type encoding[T any] struct {
	encode func(T) ([]byte, error)
	decode func([]byte) (T, error)
}

// validated is a pointer to a T that knows its rules.
type validated[T any] interface {
	*T
	Validate() error
}

func marshal[T any](value T) ([]byte, error) { return json.Marshal(value) }

// marshalLine is marshal with a newline at the end.
func marshalLine[T any](value T) ([]byte, error) {
	data, err := json.Marshal(value)
	return append(data, '\n'), err
}

// anyJSON is JSON for a value that has no rules.
func anyJSON[T any]() encoding[T] {
	return encoding[T]{marshal[T], func(data []byte) (value T, err error) {
		err = json.Unmarshal(data, &value)
		return value, err
	}}
}

// validJSON is JSON that is unreadable if it breaks the rules of T.
func validJSON[T any, P validated[T]]() encoding[T] { return encoding[T]{marshal[T], decode[T, P]} }

// strictJSON is validJSON that also refuses to write what breaks the rules.
func strictJSON[T any, P validated[T]]() encoding[T] {
	encode := func(value T) ([]byte, error) {
		data, err := json.Marshal(value)
		return data, cmp.Or(err, P(&value).Validate())
	}
	return encoding[T]{encode, decode[T, P]}
}

// journalLine is validJSON in the form that a journal has: with a newline at the end, and with < and > as they are.
func journalLine[T any, P validated[T]]() encoding[T] {
	line := func(value T) ([]byte, error) {
		var data bytes.Buffer
		err := encode(&data, []P{&value})
		return data.Bytes(), err
	}
	return encoding[T]{line, decode[T, P]}
}

// limitedTo is an encoding that refuses to write more than so many bytes.
func limitedTo[T any](bytes int, e encoding[T]) encoding[T] {
	encode := func(value T) ([]byte, error) {
		data, err := e.encode(value)
		if err == nil && len(data) > bytes {
			return nil, fmt.Errorf("%d bytes, at most %d are allowed", len(data), bytes)
		}
		return data, err
	}
	return encoding[T]{encode, e.decode}
}

// mostUnpacked is how many bytes of a packed record are read.
const mostUnpacked = 64 << 20

// packedJSON is what toJSON returns, packed with gzip.
func packedJSON[T any](toJSON func(T) ([]byte, error)) encoding[T] {
	pack := func(value T) ([]byte, error) {
		data, err := toJSON(value)
		var packed bytes.Buffer
		w := gzip.NewWriter(&packed)
		_, _ = w.Write(data) // Writing to memory never fails.
		_ = w.Close()
		return packed.Bytes(), err
	}
	unpack := func(data []byte) (value T, err error) {
		in, err := gzip.NewReader(bytes.NewReader(data))
		if err == nil {
			err = json.NewDecoder(io.LimitReader(in, mostUnpacked)).Decode(&value)
		}
		return value, err
	}
	return encoding[T]{pack, unpack}
}

// verbatim stores text or bytes as they are. It can read every record.
func verbatim[T string | []byte]() encoding[T] {
	return encoding[T]{
		encode: func(value T) ([]byte, error) { return []byte(value), nil },
		decode: func(data []byte) (T, error) { return T(data), nil },
	}
}

// decimal is a number in digits.
func decimal() encoding[int] {
	return encoding[int]{
		encode: func(n int) ([]byte, error) { return []byte(strconv.Itoa(n)), nil },
		decode: func(data []byte) (int, error) { return strconv.Atoi(string(data)) },
	}
}

// rfc3339 is a time in UTC, to the second.
func rfc3339() encoding[time.Time] {
	return encoding[time.Time]{
		encode: func(t time.Time) ([]byte, error) { return []byte(t.UTC().Format(time.RFC3339)), nil },
		decode: func(data []byte) (time.Time, error) { return time.Parse(time.RFC3339, string(data)) },
	}
}

// sealedText is the text of a SealedCertificate. It can read every record.
func sealedText() encoding[SealedCertificate] {
	return encoding[SealedCertificate]{
		encode: func(c SealedCertificate) ([]byte, error) { return []byte(c.Text), nil },
		decode: func(data []byte) (SealedCertificate, error) { return SealedCertificate{Text: string(data)}, nil },
	}
}

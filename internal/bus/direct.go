package bus

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Any member with a copy of a stream answers direct reads, without an election and without a consumer. So they work while the
// stream has no leader, and without a majority. The Go client doesn't support their batch form, so this file implements it
// (NATS ADR-31). copy_own.go says which copy is asked.

// Limits of one page of a direct read.
const (
	pageMsgs  = 256
	pageBytes = 8 << 20
	pageWait  = 2 * time.Second // for the next message of a page
	pageTries = 4
)

// errTooMany is the server's refusal to look up the last messages of more than 1,024 subjects at once.
var errTooMany = errors.New("too many subjects for one direct read")

// errGap means that a message of a read was lost on the way, and a later one has arrived. That happens if a connection breaks and is
// made again.
var errGap = errors.New("a message was lost on the way")

// stored is a message in a stream.
type stored struct {
	subject string
	header  nats.Header
	data    []byte
	seq     uint64
	time    time.Time
}

// directReq is the request of a direct read. Seq or Start say where to begin.
type directReq struct {
	Seq       uint64     `json:"seq,omitempty"`
	Start     *time.Time `json:"start_time,omitempty"`
	Batch     int        `json:"batch,omitempty"`
	MaxBytes  int        `json:"max_bytes,omitempty"`
	Next      string     `json:"next_by_subj,omitempty"` // every message of a pattern
	Last      string     `json:"last_by_subj,omitempty"` // the last message of a pattern; only for readOne
	MultiLast []string   `json:"multi_last,omitempty"`   // the last message of every subject of some patterns
	UpTo      uint64     `json:"up_to_seq,omitempty"`
	// Only other people's tools send these two. A member passes them on.
	UpToTime  *time.Time `json:"up_to_time,omitempty"`
	NoHeaders bool       `json:"no_hdr,omitempty"`
}

// api returns the prefix of JetStream's API for this process.
func (b *Bus) api() string {
	switch b.kind {
	case events.CredentialOperator:
		return events.OperatorAPI
	case events.CredentialReader:
		return events.SubjectRead + b.name + "."
	default:
		return events.JetStreamAPI
	}
}

// readDirect reads page after page. If the member that answers dies, or a message is lost, the page breaks off, and readDirect
// continues from there. So handle gets every message once.
func (b *Bus) readDirect(ctx context.Context, stream string, req directReq, handle func(stored) error) error {
	req.Batch, req.MaxBytes = pageMsgs, pageBytes
	failures := 0
	for {
		last, more, err := b.readPage(ctx, stream, &req, handle)
		if last > 0 {
			req.Seq, req.Start, failures = last+1, nil, 0
		}
		var refused *handleError
		switch {
		case err == nil && !more:
			return nil
		case err == nil:
		case errors.As(err, &refused):
			return refused.err
		case ctx.Err() != nil || errors.Is(err, errTooMany):
			return fmt.Errorf("read stream %s: %w", stream, err)
		default:
			failures++
			if failures == pageTries {
				return fmt.Errorf("read stream %s: %w", stream, err)
			}
			if !sleep.For(ctx, readyTry) {
				return fmt.Errorf("read stream %s: %w", stream, ctx.Err())
			}
		}
	}
}

// readOne makes one attempt to read a single message. It returns ErrNotFound if there is none.
func (b *Bus) readOne(ctx context.Context, stream string, req directReq) (stored, error) {
	answers, err := collect(b.membership.direct(ctx, stream, req))
	if err != nil {
		return stored{}, err
	}
	switch msg := answers[0]; msg.Header.Get("Status") {
	case "":
		return fromDirect(msg)
	case "404":
		return stored{}, ErrNotFound
	default:
		return stored{}, statusError(msg)
	}
}

// directAnswers are the answers to one direct read: a single message, or a page and the status that ends it. An error ends them early.
type directAnswers = iter.Seq2[*nats.Msg, error]

// askDirect sends a direct read to a subject, as soon as the caller begins to take the answers. wait is the time for each answer.
func (b *Bus) askDirect(ctx context.Context, nc *nats.Conn, subject string, req directReq, wait time.Duration) directAnswers {
	return func(yield func(*nats.Msg, error) bool) {
		var in *replyInbox
		body, err := json.Marshal(req)
		if err == nil {
			in, err = b.inboxes.ask(nc, &nats.Msg{Subject: subject, Data: body})
		}
		if err != nil {
			yield(nil, err)
			return
		}
		single, over := req.Batch == 0 && req.MultiLast == nil, false
		defer func() { b.inboxes.release(in, over) }()
		for !over {
			msg, err := next(ctx, in, wait)
			if err != nil {
				yield(nil, err)
				return
			}
			over = single || msg.Header.Get("Status") != ""
			if !yield(msg, nil) {
				return
			}
		}
	}
}

// handleError is an error of the caller's handle, as opposed to one of the bus.
type handleError struct{ err error }

func (e *handleError) Error() string { return e.err.Error() }

// readPage reads one page. It returns the sequence of the last message that handle got, and whether there are more.
func (b *Bus) readPage(ctx context.Context, stream string, req *directReq, handle func(stored) error) (last uint64, more bool, err error) {
	for msg, err := range b.membership.direct(ctx, stream, *req) {
		if err != nil {
			return last, false, err
		}
		if !follows(msg, last) {
			return last, false, errGap
		}
		if status := msg.Header.Get("Status"); status != "" {
			more, err := b.endOfPage(msg, status, req)
			return last, more, err
		}
		m, err := fromDirect(msg)
		if err != nil {
			return last, false, err
		}
		if err := handle(m); err != nil {
			return last, false, &handleError{err}
		}
		last = m.seq
	}
	return last, false, nil
}

// follows reports whether a message of a page, or its end, comes directly after the one with a sequence; 0 is the page's beginning.
func follows(msg *nats.Msg, seq uint64) bool {
	before := msg.Header.Values(jetstream.LastSequenceHeader) // The server adds its header after those of the message. A refusal has none.
	return len(before) == 0 || before[len(before)-1] == strconv.FormatUint(seq, 10)
}

func next(ctx context.Context, in *replyInbox, wait time.Duration) (*nats.Msg, error) {
	ctx, stop := context.WithTimeout(ctx, wait)
	defer stop()
	return in.next(ctx)
}

// headerUpTo is the header with the last sequence that a read of last messages has looked at.
const headerUpTo = "Nats-UpTo-Sequence"

// endOfPage reads the message that ends a page.
func (b *Bus) endOfPage(msg *nats.Msg, status string, req *directReq) (more bool, err error) {
	switch status {
	case "204": // end of batch
		if up := msg.Header.Get(headerUpTo); up != "" && req.UpTo == 0 {
			// Later pages end at the same message.
			if req.UpTo, err = strconv.ParseUint(up, 10, 64); err != nil {
				return false, err
			}
		}
		pending, err := strconv.ParseUint(msg.Header.Get("Nats-Num-Pending"), 10, 64)
		return pending > 0, err
	case "404": // Nothing is there. A copy that is behind the one of the first page says that too, so it is asked for what it has.
		more, req.UpTo = req.UpTo != 0, 0
		return more, nil
	case "413":
		return false, errTooMany
	case "503":
		return false, jetstream.ErrNoStreamResponse
	default:
		return false, statusError(msg)
	}
}

func statusError(msg *nats.Msg) error {
	return fmt.Errorf("%s %s", msg.Header.Get("Status"), msg.Header.Get("Description"))
}

func fromDirect(msg *nats.Msg) (stored, error) {
	seq, err := strconv.ParseUint(msg.Header.Get(jetstream.SequenceHeader), 10, 64)
	if err != nil {
		return stored{}, fmt.Errorf("sequence of a stored message: %w", err)
	}
	at, err := time.Parse(time.RFC3339Nano, msg.Header.Get(jetstream.TimeStampHeaer))
	if err != nil {
		return stored{}, fmt.Errorf("time of a stored message: %w", err)
	}
	subject := msg.Header.Get(jetstream.SubjectHeader)
	return stored{subject: subject, header: msg.Header, data: msg.Data, seq: seq, time: at}, nil
}

// lastFromLeader reads the last message of a pattern from the stream's leader, which knows all that was acknowledged.
// It returns ErrNotFound if there is none.
func (b *Bus) lastFromLeader(ctx context.Context, stream, pattern string) (stored, error) {
	var answer struct {
		Message struct {
			Subject string    `json:"subject"`
			Seq     uint64    `json:"seq"`
			Header  []byte    `json:"hdrs"`
			Data    []byte    `json:"data"`
			Time    time.Time `json:"time"`
		} `json:"message"`
	}
	err := b.callInLine(ctx, b.lines.of(stream, reads), askWait, b.api()+"STREAM.MSG.GET."+stream, map[string]string{"last_by_subj": pattern}, &answer)
	if code, _ := serverRefusal(err); code == jetstream.JSErrCodeMessageNotFound {
		return stored{}, ErrNotFound
	}
	if err != nil {
		return stored{}, fmt.Errorf("read stream %s: %w", stream, err)
	}
	m := answer.Message
	header, err := nats.DecodeHeadersMsg(m.Header)
	if err != nil && len(m.Header) > 0 {
		return stored{}, fmt.Errorf("read stream %s: %w", stream, err)
	}
	return stored{subject: m.Subject, header: header, data: m.Data, seq: m.Seq, time: m.Time}, nil
}

// headerOperation marks a value of a bucket that was deleted.
const headerOperation = "KV-Operation"

// deleted reports whether a value of a bucket is a marker: the key was deleted, or has expired.
func (m stored) deleted() bool {
	return m.header.Get(headerOperation) != "" || m.header.Get(jetstream.MarkerReasonHeader) != ""
}

// key returns the key of a value in a bucket.
func (m stored) key(bucket string) string { return strings.TrimPrefix(m.subject, kvKey(bucket, "")) }

package bus

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/klauspost/compress/gzip"
	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// PutSummaries stores the summaries of some checks for an hour or a day. If several nodes store the same part of a period
// within two hours, the first one counts.
func (b *Bus) PutSummaries(ctx context.Context, s events.Summaries) error {
	data, err := events.Encode(&s)
	if err == nil {
		data, err = squeeze(data)
	}
	if err != nil {
		return err
	}
	msg := &nats.Msg{Subject: s.Subject(), Data: data, Header: nats.Header{headerEncoding: {encodingGzip}}}
	if err := b.storeOnce(ctx, msg, s.Subject()+" "+s.From.Format(time.RFC3339)); err != nil {
		return fmt.Errorf("write the summaries of the %s of %s: %w", s.Period, s.From.Format(time.DateTime), err)
	}
	return nil
}

// Summaries passes the summaries of all checks to handle, in the order in which they were stored, up to now. since is when they
// were stored, which is after the hour or day that they describe. A part may come twice: the first one counts. If handle
// returns an error, Summaries stops and returns it.
func (b *Bus) Summaries(ctx context.Context, p events.Period, since time.Time, handle func(events.Summaries) error) error {
	return readMessages(ctx, b, events.StreamHistory, events.SummaryFilter(p), since, handle)
}

// SummariesOf passes the summaries of one check to handle, for the hours or days that began at since or later: each once, the
// oldest first. If handle returns an error, SummariesOf stops and returns it. For many checks, call Summaries once instead.
//
// The last hour is the current one, if an arbiter answers within a second; its times add up to less than an hour. Days are
// complete: today is the sum of its hours.
func (b *Bus) SummariesOf(ctx context.Context, c events.Check, p events.Period, since time.Time, handle func(events.Summary) error) error {
	all := map[time.Time]events.Summary{}
	add := func(some []events.Summary) {
		for _, s := range some {
			if _, known := all[s.From]; !known && s.Check == c && !s.From.Before(since) {
				all[s.From] = s
			}
		}
	}
	subject := events.SummarySubject(p, events.SummaryPart(c))
	err := readMessages(ctx, b, events.StreamHistory, subject, since, func(s events.Summaries) error {
		add(s.Checks)
		return nil
	})
	if err == nil && p == events.Hour {
		var last []events.Summary
		last, err = b.hoursNow(ctx, c)
		add(last)
	}
	if err != nil {
		return err
	}
	for _, from := range slices.SortedFunc(maps.Keys(all), time.Time.Compare) {
		if err := handle(all[from]); err != nil {
			return err
		}
	}
	return nil
}

// Headers of a message whose body is compressed, as in HTTP.
const (
	headerEncoding = "Content-Encoding"
	encodingGzip   = "gzip"
)

func squeeze(data []byte) ([]byte, error) {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	if _, err := w.Write(data); err != nil {
		return nil, err
	}
	err := w.Close()
	return out.Bytes(), err
}

// unzippers has readers, each of which takes 40 kB.
var unzippers = sync.Pool{New: func() any { return new(gzip.Reader) }}

// body returns the message as it was published, uncompressed.
func (m stored) body() ([]byte, error) {
	if m.header.Get(headerEncoding) != encodingGzip {
		return m.data, nil
	}
	r, _ := unzippers.Get().(*gzip.Reader)
	defer unzippers.Put(r)
	if err := r.Reset(bytes.NewReader(m.data)); err != nil {
		return nil, fmt.Errorf("uncompress a message: %w", err)
	}
	data, err := io.ReadAll(io.LimitReader(r, events.MaxMessage+1)) // Decode refuses what is longer.
	if err != nil {
		return nil, fmt.Errorf("uncompress a message: %w", err)
	}
	return data, nil
}

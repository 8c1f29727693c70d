package web

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"net/http"
	"testing"
	"testing/synctest"

	"github.com/andybalholm/brotli"
	"github.com/klauspost/compress/zstd"
)

// loading is a page that somebody reads within a budget.
type loading struct {
	server *io.PipeWriter
	raw    *Progress
	ended  chan error
}

func load(t *testing.T, b *Budget, coding string) loading {
	t.Helper()
	r, w := io.Pipe()
	t.Cleanup(func() { _ = w.Close() })
	l := loading{w, &Progress{Reader: r, Closer: r}, make(chan error, 1)}
	resp := &http.Response{Header: http.Header{}, Body: l.raw}
	if coding != "" {
		resp.Header.Set("Content-Encoding", coding)
	}
	go func() {
		l.ended <- b.Read(t.Context(), resp, l.raw, func(page io.Reader) error {
			_, err := io.ReadAll(page)
			return err
		})
	}()
	return l
}

func (l loading) send(data []byte) {
	_, _ = l.server.Write(data)
	synctest.Wait()
}

func (l loading) evicted() bool { return len(l.ended) > 0 && errors.Is(<-l.ended, ErrEvicted) }

func TestThePageWithoutProgressIsEvicted(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b, part := &Budget{Limit: 350_000}, make([]byte, 100_000)
		small, healthy, trickling, newest := load(t, b, ""), load(t, b, ""), load(t, b, ""), load(t, b, "")
		small.send(part[:1000])
		healthy.send(part)
		trickling.send(part)
		healthy.send(part)
		trickling.send(part[:1])
		newest.send(part)
		if !trickling.evicted() || small.evicted() || healthy.evicted() || newest.evicted() {
			t.Fatal("want only the trickling page evicted")
		}
		for _, l := range []loading{healthy, trickling, newest} {
			l.send(part[:1])
			l.server.CloseWithError(io.ErrUnexpectedEOF)
		}
		if err := trickling.raw.Discard(MaxPage); !errors.Is(err, io.ErrUnexpectedEOF) || trickling.raw.Arrived != 100_002 {
			t.Errorf("it read on to byte %d: %v", trickling.raw.Arrived, err)
		}
		synctest.Wait()
		if b.used != 0 {
			t.Errorf("%d bytes are still charged", b.used)
		}
	})
}

// A few bytes make a decoder allocate its window.
func TestDecodersAreCharged(t *testing.T) {
	t.Parallel()
	var packed bytes.Buffer
	z, _ := zstd.NewWriter(&packed, zstd.WithEncoderConcurrency(1))
	for coding, c := range map[string]struct {
		limit int
		w     interface {
			io.Writer
			Flush() error
		}
	}{"gzip": {200_000, gzip.NewWriter(&packed)}, "br": {6 << 20, brotli.NewWriter(&packed)}, "zstd": {6 << 20, z}} {
		packed.Reset()
		_, _ = io.WriteString(c.w, "<html>")
		_ = c.w.Flush()
		synctest.Test(t, func(t *testing.T) {
			b := &Budget{Limit: c.limit}
			first, second := load(t, b, coding), load(t, b, coding)
			first.send(packed.Bytes())
			second.send(packed.Bytes())
			if !first.evicted() || second.evicted() {
				t.Errorf("%s: want only the first page evicted", coding)
			}
		})
	}
}

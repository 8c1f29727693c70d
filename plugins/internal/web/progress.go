package web

import (
	"errors"
	"io"
)

// FirstPart is how many bytes of a body must arrive. They count as they are sent, so nothing is decompressed for that.
const FirstPart = 64 << 10

// NoLength is the length of a body whose server has announced none.
const NoLength = -1

// Progress is the body of a response. It knows how much has arrived, whoever has read it.
type Progress struct {
	io.Reader
	io.Closer
	Length  int64 // as announced, or NoLength
	Arrived int64

	err error // the first one; a connection reports a reset only once

	// Nothing ends a read from a connection and leaves it usable. So while the page can be evicted, another goroutine reads, into buf.
	interrupt <-chan struct{}
	buf       []byte
	pending   chan chunk // the read that an eviction has left behind; may be nil
}

// chunk is the result of one read.
type chunk struct {
	n   int
	err error
}

// chunkSize is what a stalled page keeps after its eviction.
const chunkSize = 8 << 10

// Read implements io.Reader. After ErrEvicted, only Discard reads on.
func (p *Progress) Read(b []byte) (int, error) {
	switch {
	case p.err != nil:
		return 0, p.err
	case p.pending != nil:
		return 0, ErrEvicted
	case p.interrupt == nil:
		return p.count(p.Reader.Read(b))
	}
	buf := p.buffer()[:min(len(b), chunkSize)]
	done := make(chan chunk, 1)
	go func() { // It ends with the connection at the latest.
		n, err := p.Reader.Read(buf)
		done <- chunk{n, err}
	}()
	select {
	case got := <-done:
		return p.count(copy(b, buf[:got.n]), got.err)
	case <-p.interrupt:
		p.pending = done
		return 0, ErrEvicted
	}
}

// Discard reads to the end of the body, or about limit bytes. It returns an error if the body breaks off before.
func (p *Progress) Discard(limit int64) error {
	if p.pending != nil {
		got := <-p.pending
		p.pending = nil
		_, _ = p.count(got.n, got.err)
	}
	for end := p.Arrived + limit; p.err == nil && p.Arrived < end; {
		_, _ = p.Read(p.buffer()) // It stores the error.
	}
	if errors.Is(p.err, io.EOF) {
		return nil
	}
	return p.err
}

func (p *Progress) buffer() []byte {
	if p.buf == nil {
		p.buf = make([]byte, chunkSize)
	}
	return p.buf
}

// count stores the result of a read, and returns it.
func (p *Progress) count(n int, err error) (int, error) {
	p.Arrived += int64(n)
	p.err = err
	return n, err
}

// Missing returns how many bytes of the first part may still come.
func (p *Progress) Missing() int64 {
	switch {
	case errors.Is(p.err, io.EOF):
		return 0
	case p.Length == NoLength:
		return max(FirstPart-p.Arrived, 0)
	}
	return max(min(p.Length, FirstPart)-p.Arrived, 0)
}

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
}

// Read implements io.Reader.
func (p *Progress) Read(b []byte) (n int, err error) {
	if p.err == nil {
		n, p.err = p.Reader.Read(b)
		p.Arrived += int64(n)
	}
	return n, p.err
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

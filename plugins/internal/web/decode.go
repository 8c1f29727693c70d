package web

import (
	"bufio"
	"bytes"
	"compress/flate"
	"compress/gzip"
	"compress/zlib"
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"

	"github.com/andybalholm/brotli"
	"github.com/klauspost/compress/zstd"
)

// Limits for compressed pages. The caller limits how much is read from them.
const (
	maxCodings = 3       // one inside the other
	maxWindow  = 8 << 20 // bytes; what RFC 9659 wants of a browser

	decoderTables = 128 << 10 // bytes that a decoder needs, roughly, besides a large window
)

// Page returns the decompressed body of a response.
func Page(ctx context.Context, resp *http.Response) (io.Reader, error) {
	return Unpacked(ctx, resp.Body, codingsOf(resp))
}

func codingsOf(resp *http.Response) []string {
	codings := listed(resp.Header, "Content-Encoding")
	for _, c := range listed(resp.Header, "Transfer-Encoding") {
		if c != "chunked" {
			codings = append(codings, c)
		}
	}
	return codings
}

// Unpacked returns the decompressed page. A page that isn't compressed, although its header says so, stays as it is.
func Unpacked(ctx context.Context, body io.Reader, codings []string) (io.Reader, error) {
	return unpack(ctx, body, codings, func(int) {})
}

// unpack is Unpacked. It tells reserve how many bytes each decoder will hold.
func unpack(ctx context.Context, body io.Reader, codings []string, reserve func(size int)) (io.Reader, error) {
	if len(codings) > maxCodings {
		return nil, fmt.Errorf("compressed %d times", len(codings))
	}
	for _, coding := range slices.Backward(codings) {
		r := bufio.NewReader(body)
		first, err := r.Peek(4)
		if err != nil && len(first) == 0 {
			return r, nil // the next read returns the error
		}
		body = r
		reserve(decoderTables + windowOf(coding, r))
		switch {
		case (coding == "gzip" || coding == "x-gzip") && bytes.HasPrefix(first, []byte{0x1f, 0x8b}):
			body, err = gzip.NewReader(r)
		case coding == "deflate" && len(first) > 1 && first[0]&15 == 8 && (int(first[0])<<8|int(first[1]))%31 == 0:
			body, err = zlib.NewReader(r)
		case coding == "deflate": // some servers leave out what RFC 9110 wants around it
			body, err = flate.NewReader(r), nil
		case coding == "br":
			body, err = brotli.NewReader(r), nil
		case coding == "zstd" && bytes.HasPrefix(first, []byte{0x28, 0xb5, 0x2f, 0xfd}):
			body, err = zstd.NewReader(r, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true), zstd.WithDecoderMaxWindow(maxWindow))
		default:
			err = nil
		}
		if err != nil {
			return nil, fmt.Errorf("invalid %s data: %w", coding, err)
		}
	}
	return untilDone{ctx, body}, nil
}

// windowOf returns the size of the window that compressed data announces, if that is large. The reader has buffered at least one byte.
func windowOf(coding string, r *bufio.Reader) int {
	start, _ := r.Peek(r.Buffered()) // That much is there.
	switch {
	case coding == "br" && start[0]&1 == 1: // RFC 7932, section 9.1
		return 1 << (17 + start[0]>>1&7)
	case coding == "zstd":
		var h zstd.Header
		if h.Decode(start) != nil {
			return maxWindow
		}
		return int(min(max(h.WindowSize, h.FrameContentSize), maxWindow))
	}
	return 0
}

// untilDone stops reading when the context ends. The deadline of the connection doesn't stop the decompression of data that has
// already arrived.
type untilDone struct {
	ctx context.Context
	io.Reader
}

// Read implements io.Reader.
func (u untilDone) Read(p []byte) (int, error) {
	if err := u.ctx.Err(); err != nil {
		return 0, err
	}
	return u.Reader.Read(p)
}

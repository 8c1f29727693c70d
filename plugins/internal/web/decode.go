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
)

// Page returns the decompressed body of a response.
func Page(ctx context.Context, resp *http.Response) (io.Reader, error) {
	codings := listed(resp.Header, "Content-Encoding")
	for _, c := range listed(resp.Header, "Transfer-Encoding") {
		if c != "chunked" {
			codings = append(codings, c)
		}
	}
	return Unpacked(ctx, resp.Body, codings)
}

// Unpacked returns the decompressed page. A page that isn't compressed, although its header says so, stays as it is.
func Unpacked(ctx context.Context, body io.Reader, codings []string) (io.Reader, error) {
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

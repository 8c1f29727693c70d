package web

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/plugins/internal/printable"
)

// Bodiless reports whether a response has no body, whatever its headers announce.
func Bodiless(method string, code int) bool {
	return method == http.MethodHead || code == http.StatusNoContent || code == http.StatusNotModified || code/100 == 1
}

// BodyOf returns the body of a response, and its length or NoLength. Like browsers it ignores invalid lengths; then the body ends with
// the connection.
func BodyOf(r *bufio.Reader, resp *http.Response, method string) (body io.Reader, length int64) {
	if Bodiless(method, resp.StatusCode) {
		return http.NoBody, 0
	}
	codings := listed(resp.Header, "Transfer-Encoding")
	if resp.ProtoMinor > 0 && slices.Contains(codings, "chunked") {
		return &chunks{r: r}, NoLength
	}
	n, exact := contentLength(resp.Header["Content-Length"])
	switch {
	case n < 0:
		return r, NoLength
	case !exact:
		return io.LimitReader(r, n), NoLength
	}
	return &exactly{r: r, left: n}, n
}

// listed returns the words of a header that is a list, in small letters.
func listed(h http.Header, name string) (words []string) {
	for word := range strings.SplitSeq(strings.ToLower(strings.Join(h[name], ",")), ",") {
		if word = strings.TrimSpace(word); word != "" {
			words = append(words, word)
		}
	}
	return words
}

// contentLength returns the length of the body, or -1 if no value is valid. If the values differ it returns the largest one, and
// exact is false: fewer bytes are no error then.
func contentLength(values []string) (n int64, exact bool) {
	n, exact = -1, true
	for value := range strings.SplitSeq(strings.Join(values, ","), ",") {
		one, err := strconv.ParseUint(strings.TrimSpace(value), 10, 63)
		if err != nil {
			continue
		}
		exact = exact && (n < 0 || n == int64(one))
		n = max(n, int64(one))
	}
	return n, exact
}

// exactly reads a fixed number of bytes. It returns io.ErrUnexpectedEOF if there are fewer.
type exactly struct {
	r    io.Reader
	left int64
}

// Read implements io.Reader.
func (e *exactly) Read(p []byte) (int, error) {
	if e.left <= 0 {
		return 0, io.EOF
	}
	n, err := e.r.Read(p[:min(int64(len(p)), e.left)])
	e.left -= int64(n)
	if errors.Is(err, io.EOF) && e.left > 0 {
		err = io.ErrUnexpectedEOF
	}
	return n, err
}

// chunks reads a body in chunked encoding (RFC 9112, section 7.1). Lines may end without \r.
type chunks struct {
	r     *bufio.Reader
	left  int64
	begun bool
	err   error
}

// Read implements io.Reader.
func (c *chunks) Read(p []byte) (int, error) {
	if c.left == 0 && c.err == nil {
		c.err = c.next()
	}
	if c.err != nil {
		return 0, c.err
	}
	n, err := c.r.Read(p[:min(int64(len(p)), c.left)])
	c.left -= int64(n)
	if errors.Is(err, io.EOF) {
		err = io.ErrUnexpectedEOF
	}
	c.err = err
	return n, err
}

// next reads the length of the next chunk. It returns io.EOF after the last one.
func (c *chunks) next() error {
	line, err := c.line()
	if err == nil && c.begun && line == "" { // the end of the previous chunk
		line, err = c.line()
	}
	c.begun = true
	if err != nil {
		return err
	}
	digits := 0
	for digits < len(line) && strings.IndexByte("0123456789abcdefABCDEF", line[digits]) >= 0 {
		digits++
	}
	n, err := strconv.ParseUint(line[:digits], 16, 63)
	switch {
	case err != nil:
		return fmt.Errorf("invalid chunk length %s", printable.Quote(line))
	case n == 0: // only trailers follow
		return io.EOF
	}
	c.left = int64(n)
	return nil
}

func (c *chunks) line() (string, error) {
	line, err := c.r.ReadSlice('\n')
	if errors.Is(err, io.EOF) {
		err = io.ErrUnexpectedEOF
	}
	return strings.TrimRight(string(line), "\r\n"), err
}

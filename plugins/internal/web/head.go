package web

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/textproto"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/plugins/internal/printable"
)

// MaxHeader is how many bytes of headers a response can have. Browsers take as many.
const MaxHeader = 256 << 10

// maxSlop limits the empty lines and spaces before a status line. Browsers accept as many.
const maxSlop = 4

var errLongHeader = errors.New("more than 256 KiB of headers") // MaxHeader

// ErrCutHead comes with a response that may lack headers.
var ErrCutHead = errors.New("the connection ended among the headers")

// ReadHead reads a status line and headers as tolerantly as browsers do. net/http refuses lines without a colon, a second status
// line, names with spaces or special characters and invalid lengths; browsers ignore them. ReadHead returns an error where
// browsers do: without a version or a status code, or with a zero byte. It skips informational responses (1xx). If the connection
// ends among the headers, it returns ErrCutHead and the response as far as it came; curl accepts that.
func ReadHead(r *bufio.Reader) (*http.Response, error) {
	lines := &headLines{r: r, left: MaxHeader}
	for {
		line, err := lines.next()
		for slop := 0; err == nil && line == "" && slop < maxSlop; slop++ {
			line, err = lines.next()
		}
		if err != nil {
			return nil, err
		}
		resp, err := statusLine(line)
		if err != nil {
			return nil, err
		}
		resp.Header, err = lines.headers()
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return resp, ErrCutHead
		}
		if err != nil {
			return nil, err
		}
		if resp.StatusCode/100 != 1 || resp.StatusCode == http.StatusSwitchingProtocols {
			return resp, nil
		}
	}
}

// headLines reads lines up to a limit.
type headLines struct {
	r    *bufio.Reader
	left int // bytes
}

// next returns a line without its end.
func (l *headLines) next() (string, error) {
	var line []byte
	for {
		part, err := l.r.ReadSlice('\n')
		l.left -= len(part)
		line = append(line, part...)
		switch {
		case l.left < 0:
			return "", errLongHeader
		case errors.Is(err, bufio.ErrBufferFull):
			continue
		case errors.Is(err, io.EOF) && len(line) > 0:
			return "", fmt.Errorf("%w after %s", io.ErrUnexpectedEOF, printable.Quote(string(line)))
		case err != nil:
			return "", err
		}
		text := strings.TrimSuffix(strings.TrimSuffix(string(line), "\n"), "\r")
		if strings.Contains(text, "\x00") {
			return "", errors.New("malformed HTTP response: a zero byte in " + printable.Quote(text))
		}
		return text, nil
	}
}

// statusLine parses "HTTP/1.1 200 OK", and "ICY 200 OK" as radio streams send it.
func statusLine(line string) (*http.Response, error) {
	malformed := fmt.Errorf("malformed HTTP response %s", printable.Quote(line))
	start := strings.TrimLeft(line[:min(len(line), maxSlop)], " \t") + line[min(len(line), maxSlop):]
	version, rest, _ := strings.Cut(start, " ")
	resp := &http.Response{Proto: version, ProtoMajor: 1, ProtoMinor: 1}
	number, isHTTP := cutPrefixFold(version, "HTTP/")
	switch {
	case !isHTTP && !strings.EqualFold(version, "ICY"):
		return nil, malformed
	case number == "1.0" || !isHTTP:
		resp.ProtoMinor = 0
	}
	rest = strings.TrimLeft(rest, " ")
	digits := 0
	for digits < len(rest) && rest[digits] >= '0' && rest[digits] <= '9' {
		digits++
	}
	code, err := strconv.Atoi(rest[:digits])
	if err != nil || digits != 3 || code < 100 {
		return nil, malformed
	}
	resp.StatusCode = code
	resp.Status = strings.TrimSpace(rest[:digits] + " " + strings.TrimSpace(rest[digits:]))
	return resp, nil
}

func cutPrefixFold(s, prefix string) (string, bool) {
	if len(s) < len(prefix) || !strings.EqualFold(s[:len(prefix)], prefix) {
		return s, false
	}
	return s[len(prefix):], true
}

// headers reads up to the empty line.
func (l *headLines) headers() (http.Header, error) {
	h := http.Header{}
	last := "" // the header that a folded line continues
	for {
		line, err := l.next()
		if err != nil || line == "" {
			return h, err
		}
		if line[0] == ' ' || line[0] == '\t' {
			if values := h[last]; len(values) > 0 {
				values[len(values)-1] += " " + strings.TrimSpace(line)
			}
			continue
		}
		name, value, ok := strings.Cut(line, ":")
		if name = strings.TrimSpace(name); !ok || name == "" {
			last = ""
			continue
		}
		last = textproto.CanonicalMIMEHeaderKey(name)
		h[last] = append(h[last], strings.TrimSpace(value))
	}
}

package plugins

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
)

// Limits of one reply. INFO, the longest one requested, has about 6 KiB.
const (
	maxRedisLine = 4 << 10
	maxRedisBulk = 256 << 10
)

var errNotRedis = errors.New("not Redis")

// redisError is an error from the server. Its first word is the kind of error.
type redisError string

// Error implements error.
func (e redisError) Error() string { return sentence(string(e)) }

// is reports whether the error is of one of these kinds.
func (e redisError) is(words ...string) bool {
	first, _, _ := strings.Cut(string(e), " ")
	return slices.Contains(words, first)
}

// lacksCommand reports whether the error says that the server doesn't have a command. A proxy without a backend sends ERR, too.
func (e redisError) lacksCommand() bool {
	return e.is("ERR", "unsupported") && mentions(string(e), "command", "unknown", "support", "syntax", "argument", "not allowed", "disabled")
}

// aboutLogin reports whether a reply to AUTH refuses the login. A server that is full sends ERR, too.
func (e redisError) aboutLogin() bool {
	return e.lacksCommand() || e.is("ERR") && mentions(string(e), "auth", "password", "user", "credential", "token")
}

// redisTalk is a connection to a Redis server. It parses the few necessary kinds of replies itself, because the existing
// clients allocate whatever length a server announces.
type redisTalk struct {
	w io.Writer
	r *bufio.Reader
}

func newRedisTalk(rw io.ReadWriter) *redisTalk {
	return &redisTalk{w: rw, r: bufio.NewReaderSize(rw, maxRedisLine)}
}

// do sends one command and returns its reply, which is always a string.
func (t *redisTalk) do(words ...string) (string, error) {
	var b strings.Builder
	fmt.Fprintf(&b, "*%d\r\n", len(words))
	for _, w := range words {
		fmt.Fprintf(&b, "$%d\r\n%s\r\n", len(w), w)
	}
	if _, err := io.WriteString(t.w, b.String()); err != nil {
		return "", t.finalError(err)
	}
	return t.reply()
}

// finalError returns the error that the server sent before it closed the connection, if it did: a server that is full, or
// protected, doesn't wait for a command.
func (t *redisTalk) finalError(err error) error {
	_, last := t.reply()
	if reply, ok := errors.AsType[redisError](last); ok {
		return reply
	}
	return err
}

// reply reads a simple string, an error, an integer or a bulk string.
func (t *redisTalk) reply() (string, error) {
	line, err := t.r.ReadSlice('\n')
	switch {
	case errors.Is(err, bufio.ErrBufferFull):
		return "", errNotRedis
	case err != nil:
		return "", err
	}
	text, ok := strings.CutSuffix(string(line[1:]), "\r\n")
	if !ok {
		return "", errNotRedis
	}
	switch line[0] {
	case '+', ':':
		return text, nil
	case '-':
		return "", redisError(text)
	case '$':
		return t.bulk(text)
	}
	return "", errNotRedis
}

func (t *redisTalk) bulk(length string) (string, error) {
	n, err := strconv.ParseUint(length, 10, 31)
	if err != nil || n > maxRedisBulk {
		return "", errNotRedis
	}
	data := make([]byte, n+2)
	if _, err := io.ReadFull(t.r, data); err != nil {
		return "", err
	}
	text, ok := strings.CutSuffix(string(data), "\r\n")
	if !ok {
		return "", errNotRedis
	}
	return text, nil
}

// redisInfo parses the reply to INFO: lines of name:value.
func redisInfo(text string) map[string]string {
	info := map[string]string{}
	for line := range strings.Lines(text) {
		if name, value, ok := strings.Cut(strings.TrimRight(line, "\r\n"), ":"); ok {
			info[name] = value
		}
	}
	return info
}

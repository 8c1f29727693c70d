package plugins

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/plugins/internal/web"
)

// http2Settings is how every HTTP/2 server begins: a length that is small, and the type of a SETTINGS frame. Any byte fits a "?".
const http2Settings = "\x00??\x04"

func mayBeHTTP2(first []byte) bool {
	for i, b := range first[:min(len(first), len(http2Settings))] {
		if want := http2Settings[i]; want != '?' && want != b {
			return false
		}
	}
	return true
}

// grpcPrefix is the length of what precedes a message: whether it is compressed, and its length.
const grpcPrefix = 5

// healthRequest returns a HealthCheckRequest with its prefix. Its only field, number 1, is the name.
func healthRequest(service string) []byte {
	var message []byte
	if service != "" {
		message = append(binary.AppendUvarint([]byte{1<<3 | 2}, uint64(len(service))), service...)
	}
	return append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(message))), message...)
}

// readHealth returns the name of the status in the body of a reply. A compression that the plugin lacks is this node's own error.
func readHealth(ctx context.Context, body []byte, encoding string) (string, error) {
	if len(body) < grpcPrefix || body[0] > 1 || int64(binary.BigEndian.Uint32(body[1:])) != int64(len(body)-grpcPrefix) {
		return "", fmt.Errorf("its answer is not one message: %s", quote(string(body)))
	}
	message := body[grpcPrefix:]
	if body[0] == 1 {
		if encoding != "gzip" && encoding != "deflate" {
			return "", own("it can't unpack the answer, which is compressed with %s", quote(encoding))
		}
		r, err := web.Unpacked(ctx, bytes.NewReader(message), []string{encoding})
		if err == nil {
			message, err = io.ReadAll(io.LimitReader(r, maxHealthReply))
		}
		if err != nil {
			return "", fmt.Errorf("its answer can't be unpacked: %w", err)
		}
	}
	status, err := firstField(message)
	if err != nil {
		return "", fmt.Errorf("%w: %s", err, quote(string(message)))
	}
	return nameOf(status, "UNKNOWN SERVING NOT_SERVING SERVICE_UNKNOWN", "in state "), nil
}

var errNotProtobuf = errors.New("its answer is no protocol buffer")

// firstField returns the number in field 1 of a protocol buffer; 0 if it is absent. It skips fields that a later version may add.
func firstField(m []byte) (uint64, error) {
	var found uint64
	for len(m) > 0 {
		key, n := binary.Uvarint(m)
		if n <= 0 || key>>3 == 0 {
			return 0, errNotProtobuf
		}
		m = m[n:]
		value, n := binary.Uvarint(m)
		switch kind := key & 7; {
		case kind == 1: // 64 bits
			n = 8
		case kind == 5: // 32 bits
			n = 4
		case kind == 2 && n > 0 && value <= maxHealthReply: // a length, and so many bytes
			n += int(value)
		case kind != 0:
			return 0, errNotProtobuf
		}
		if n <= 0 || n > len(m) {
			return 0, errNotProtobuf
		}
		m = m[n:]
		if key == 1<<3 {
			found = value
		}
	}
	return found, nil
}

// grpcCode returns the name of the number in grpc-status.
func grpcCode(text string) string {
	n, err := strconv.ParseUint(text, 10, 32)
	if err != nil {
		return "status " + quote(text)
	}
	return nameOf(n, "OK CANCELLED UNKNOWN INVALID_ARGUMENT DEADLINE_EXCEEDED NOT_FOUND ALREADY_EXISTS PERMISSION_DENIED RESOURCE_EXHAUSTED "+
		"FAILED_PRECONDITION ABORTED OUT_OF_RANGE UNIMPLEMENTED INTERNAL UNAVAILABLE DATA_LOSS UNAUTHENTICATED", "status ")
}

// nameOf returns the word with this index, or else the number after a prefix.
func nameOf(n uint64, words, prefix string) string {
	if names := strings.Fields(words); n < uint64(len(names)) {
		return names[n]
	}
	return prefix + strconv.FormatUint(n, 10)
}

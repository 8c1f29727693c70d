package plugins

import (
	"bufio"
	"crypto/rand"
	"crypto/sha1"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
)

// The kinds of frames (RFC 6455, section 5.2).
const (
	opMore   = 0
	opText   = 1
	opBinary = 2
	opClose  = 8
	opPing   = 9
	opPong   = 10
)

// The bits in the first two bytes of a frame, and the longest length that the second one can have itself.
const (
	bitFinal    = 0x80
	bitsForeign = 0x70 // for extensions, of which we ask for none
	bitMasked   = 0x80
	shortFrame  = 125
)

var errBadFrame = errors.New("it sent an invalid frame")

// acceptOf returns the header with which a server proves that it has read the request.
func acceptOf(key string) string {
	sum := sha1.Sum([]byte(key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"))
	return base64.StdEncoding.EncodeToString(sum[:])
}

// socketClosedError is a server's frame that ends the WebSocket.
type socketClosedError struct {
	code   uint16 // 0: none
	reason string
}

// Error implements error.
func (e socketClosedError) Error() string {
	switch {
	case e.code == 0:
		return "no reason"
	case e.reason == "":
		return fmt.Sprintf("code %d", e.code)
	}
	return fmt.Sprintf("code %d %s", e.code, sentence(e.reason))
}

// aboutClient reports whether the server refuses this client: by its policy, or as unauthorised, forbidden or too frequent, in the
// registered codes or in the usual private ones.
func (e socketClosedError) aboutClient() bool {
	return slices.Contains([]uint16{1008, 3000, 3003, 4401, 4403, 4429}, e.code)
}

// aboutServer reports whether the server says that it is broken, restarts, is overloaded, or has no backend. The usual private codes
// for that are 4000 plus the HTTP status.
func (e socketClosedError) aboutServer() bool {
	return slices.Contains([]uint16{1011, 1012, 1013, 1014, 4500, 4502, 4503, 4504}, e.code)
}

// normal reports whether the frame names no error. Some libraries send 1005, which stands for "no code".
func (e socketClosedError) normal() bool {
	return slices.Contains([]uint16{0, 1000, 1001, 1005}, e.code)
}

// socketTalk is an open WebSocket. As an io.Reader it has one message at a time, however many frames that takes.
type socketTalk struct {
	w io.Writer
	r *bufio.Reader

	frame  part // the rest of the current frame
	begun  bool // the current message has had a frame
	final  bool // the current frame is its last
	closed bool // the server has sent its closing frame

	ponged  bool // a pong has come
	leaving bool // we have sent our closing frame
}

// nextMessage makes Read go on to the next message. The current one must have been read to its end.
func (s *socketTalk) nextMessage() { s.begun, s.final = false, false }

// Read implements io.Reader. It answers pings on the way.
func (s *socketTalk) Read(p []byte) (int, error) {
	for s.frame.n == 0 {
		if s.final {
			return 0, io.EOF
		}
		if err := s.nextFrame(); err != nil {
			return 0, noEOF(err)
		}
	}
	return s.frame.Read(p)
}

// nextFrame reads the header of a frame with data, or a whole control frame.
func (s *socketTalk) nextFrame() error {
	var head [2]byte
	if _, err := io.ReadFull(s.r, head[:]); err != nil {
		return err
	}
	op, final, short := head[0]&0x0f, head[0]&bitFinal != 0, head[1]&^bitMasked
	switch {
	case head[0]&bitsForeign != 0, head[1]&bitMasked != 0:
		return errBadFrame
	case op >= opClose && op <= opPong && final && short <= shortFrame:
		return s.control(op, short)
	case op > opBinary, s.begun != (op == opMore):
		return errBadFrame
	}
	length := [8]byte{7: short}
	if short > shortFrame {
		rest := length[6:] // 126: two bytes follow
		if short > shortFrame+1 {
			rest = length[:]
		}
		if _, err := io.ReadFull(s.r, rest); err != nil {
			return err
		}
	}
	n := binary.BigEndian.Uint64(length[:])
	if n > math.MaxInt64 {
		return errBadFrame
	}
	s.frame, s.begun, s.final = part{r: s.r, n: int64(n)}, true, final
	return nil
}

func (s *socketTalk) control(op, length byte) error {
	data := make([]byte, length)
	if _, err := io.ReadFull(s.r, data); err != nil {
		return err
	}
	switch {
	case op == opPing:
		_ = s.write(opPong, data) // If the connection is broken, reading says so, after what has already arrived.
	case op == opPong:
		s.ponged = true
	case op == opClose && length >= 2:
		s.closed = true
		return socketClosedError{code: binary.BigEndian.Uint16(data), reason: string(data[2:])}
	case op == opClose:
		s.closed = true
		return socketClosedError{}
	}
	return nil
}

// write sends a message in one frame.
func (s *socketTalk) write(op byte, data []byte) error {
	frame := []byte{bitFinal | op}
	switch n := len(data); {
	case n <= shortFrame:
		frame = append(frame, bitMasked|byte(n))
	case n <= math.MaxUint16:
		frame = binary.BigEndian.AppendUint16(append(frame, bitMasked|(shortFrame+1)), uint16(n))
	default:
		frame = binary.BigEndian.AppendUint64(append(frame, bitMasked|(shortFrame+2)), uint64(n))
	}
	var mask [4]byte
	_, _ = rand.Read(mask[:]) // never fails
	frame = append(frame, mask[:]...)
	for i, b := range data {
		frame = append(frame, b^mask[i%len(mask)])
	}
	_, err := s.w.Write(frame)
	return err
}

// sayGoodbye sends the closing frame with code 1000, once.
func (s *socketTalk) sayGoodbye() {
	if !s.leaving {
		s.leaving = true
		_ = s.write(opClose, binary.BigEndian.AppendUint16(nil, 1000)) // If the server has hung up, its last frame says why.
	}
}

// close says goodbye, and reads until the server agrees or the connection's time is up. It returns the server's
// closing frame, if one came meanwhile.
func (s *socketTalk) close() socketClosedError {
	s.sayGoodbye()
	var err error
	for ; err == nil && !s.closed; s.nextMessage() {
		_, err = io.Copy(io.Discard, s)
	}
	end, _ := errors.AsType[socketClosedError](err)
	return end
}

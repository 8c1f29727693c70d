// Package frames is the language between a prober and a worker: a resident process of dmonitor-plugins that runs many checks.
// It is used on two pipes. Requests go to the worker's standard input, and replies come from its standard output.
//
// A frame is its length, the number of the check run, a kind, and a body:
//
//	4 bytes  length of what follows, big endian, as all numbers
//	4 bytes  number of the check run
//	1 byte   kind
//	         body
//
// Both ends can be of different versions, since a package may be upgraded while the prober runs. So a worker begins with its
// Version, and a prober that doesn't know it runs the plugins as programs.
//
// The prober and the process that runs plugins as another user (services/prober/runner) also send such frames, of other kinds.
package frames

import (
	"encoding/binary"
	"errors"
	"strings"
	"time"
)

const (
	// Program is the name by which dmonitor's programs are called to be a worker.
	Program = "check_worker"
	// Trace is the name of the tracer, which the prober runs as it runs an included plugin. The dot is not allowed in a plugin's name, so no
	// check and no job can name it.
	Trace = "dmonitor.trace"
	// Version is the body of the first frame, which a worker sends when it is ready.
	Version = "dmonitor worker 1"

	// MaxRequest is the longest request. The kernel writes so much to a pipe as a whole or not at all (PIPE_BUF of Linux).
	MaxRequest = 4096
	// MaxFrame is the longest frame that is accepted. The longest valid one has a plugin's 64 arguments of 4 KiB.
	MaxFrame = 512 << 10

	head = 4 + 4 + 1
)

// Kinds of frames.
const (
	Run    = 'r' // to the worker: run a plugin; its body is a Call
	Cancel = 'c' // to the worker: nobody waits for this run any more
	Ping   = 'p' // to the worker, which repeats it at once

	Hello   = 'h' // from the worker: it is ready
	Result  = 'e' // the plugin has ended; the body is a Reply
	Overdue = 'o' // the plugin hasn't ended at its timeout; the body is a Reply
	Refused = 'x' // the worker can't run this: run the program instead
	Stale   = 's' // the same for all runs from now on: start another worker
)

// ErrBroken is returned for data that is no frame, or no valid body.
var ErrBroken = errors.New("invalid frame")

// Frame is one message.
type Frame struct {
	Run  uint32
	Kind byte
	Body []byte // a part of what Next was given
}

// Next returns the first frame of the data and what follows it. Complete is false if more has to arrive first.
func Next(data []byte) (f Frame, rest []byte, complete bool, err error) {
	if len(data) < 4 {
		return Frame{}, data, false, nil
	}
	n := int(binary.BigEndian.Uint32(data))
	switch {
	case n < head-4 || n > MaxFrame:
		return Frame{}, data, false, ErrBroken
	case len(data) < 4+n:
		return Frame{}, data, false, nil
	}
	return Frame{Run: binary.BigEndian.Uint32(data[4:]), Kind: data[8], Body: data[head : 4+n]}, data[4+n:], true, nil
}

// Begin appends the start of a frame. The caller appends the body, and then calls End with the frame alone.
func Begin(buf []byte, run uint32, kind byte) []byte {
	buf = append(buf, 0, 0, 0, 0)
	return append(binary.BigEndian.AppendUint32(buf, run), kind)
}

// End enters the frame's length, and returns the frame.
func End(frame []byte) []byte {
	binary.BigEndian.PutUint32(frame, uint32(len(frame)-4))
	return frame
}

// Call is what execve(2) gets, and the time that the plugin may take.
type Call struct {
	Timeout time.Duration
	Argv    []string // the first is the plugin's file
	Env     []string
}

// ErrUnfit is returned for a call that can't be sent.
var ErrUnfit = errors.New("the arguments are too long, or contain a zero byte")

// AppendCall appends a frame of kind Run.
func AppendCall(buf []byte, run uint32, c Call) ([]byte, error) {
	start := len(buf)
	buf = Begin(buf, run, Run)
	buf = binary.BigEndian.AppendUint64(buf, uint64(c.Timeout))
	buf = binary.BigEndian.AppendUint16(buf, uint16(min(len(c.Argv), MaxRequest)))
	for _, list := range [...][]string{c.Argv, c.Env} {
		for _, s := range list {
			if len(buf)-start+len(s) >= MaxRequest || strings.IndexByte(s, 0) >= 0 {
				return buf[:start], ErrUnfit
			}
			buf = append(append(buf, s...), 0)
		}
	}
	End(buf[start:])
	return buf, nil
}

// ReadCall reads the body of a frame of kind Run. The result shares no memory with it.
func ReadCall(body []byte) (Call, error) {
	const fixed = 8 + 2
	if len(body) < fixed {
		return Call{}, ErrBroken
	}
	timeout, argc := binary.BigEndian.Uint64(body), int(binary.BigEndian.Uint16(body[8:]))
	text := string(body[fixed:])
	n := strings.Count(text, "\x00")
	if argc == 0 || argc > n || timeout == 0 || timeout > 1<<62 || text[len(text)-1] != 0 {
		return Call{}, ErrBroken
	}
	all := make([]string, n)
	for i := range all {
		all[i], text, _ = strings.Cut(text, "\x00")
	}
	return Call{Timeout: time.Duration(timeout), Argv: all[:argc:argc], Env: all[argc:]}, nil
}

// Reply is how a run ended.
type Reply struct {
	Exit int
	// Pause is the longest time during the run in which the worker didn't run at all: it was frozen, or got no processor.
	Pause  time.Duration
	Output []byte
}

// ReplyHead is the length of a Reply without its output.
const ReplyHead = 1 + 8

// PutReply enters a reply's exit code and pause into the first ReplyHead bytes of a body.
func PutReply(body []byte, exit int, pause time.Duration) {
	body[0] = byte(exit)
	binary.BigEndian.PutUint64(body[1:], uint64(pause))
}

// ReadReply reads the body of a frame of kind Result or Overdue. Its output is a part of the body.
func ReadReply(body []byte) (Reply, error) {
	if len(body) < ReplyHead || body[1] >= 0x80 {
		return Reply{}, ErrBroken
	}
	return Reply{Exit: int(body[0]), Pause: time.Duration(binary.BigEndian.Uint64(body[1:])), Output: body[ReplyHead:]}, nil
}

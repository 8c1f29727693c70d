package plugins

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"time"
)

// Limits of a conversation.
const (
	maxTalk   = 64 << 10 // bytes of a server's part in it; more than any of them has to say
	maxTape   = 512      // bytes stored of an invalid reply
	maxReason = 160      // bytes of a refusal that the output has: the reason comes late in it
	leaveWait = time.Second
)

// aGreeting is the first stage of every conversation: these servers speak first.
const aGreeting = "a greeting"

// dialogue is a conversation with a server that sends a greeting and then answers commands, line by line. The existing
// clients for these protocols do much more (they log in, send and fetch). And they lose the words of a server that speaks
// another protocol, or that stopped half-way, which people need to know. net/textproto treats the text before a lost
// connection as a complete line, "250 o" as well as "+OK", so this file splits the lines itself.
//
// Its errors are ready for people: they say where, what was expected, and what came instead.
type dialogue struct {
	ctx   context.Context // that of the one run of the plugin
	call  *call
	again func() (net.Conn, error) // another connection, up to where TLS begins; may be nil
	proto string                   // what it should speak: "SMTP"
	limit int                      // bytes of the server's part
	enc   *tlsOptions

	conn         *recorder
	lines        *bufio.Reader
	eol          string        // how lines to the server end
	stage        string        // what is being waited for, in words
	hint         string        // what silence may mean
	lost         bool          // there is nobody, or nobody of that protocol, to say more to
	greetingText string        // the greeting
	shown        *findings     // about the server's certificate, if TLS is spoken
	left         time.Duration // until it ends
	notes        []string      // what else was found
	warn         []string      // what works, but not as it should
}

// recorder is a connection that stores the start of what has arrived since the latest command, and reads no more than its
// limit.
type recorder struct {
	net.Conn
	left     int
	received []byte
}

// Read implements io.Reader. Its error is errTooMuch when the limit is reached.
func (t *recorder) Read(p []byte) (int, error) {
	if t.left <= 0 {
		return 0, errTooMuch
	}
	n, err := t.Conn.Read(p[:min(len(p), t.left)])
	t.left -= n
	t.received = append(t.received, p[:min(n, maxTape-len(t.received))]...)
	return n, err
}

// on continues the conversation on another connection: the first one, and later TLS in it.
func (d *dialogue) on(conn net.Conn) {
	d.conn = &recorder{Conn: conn, left: d.limit}
	d.lines = bufio.NewReader(d.conn)
}

// wait names what the next reads are for.
func (d *dialogue) wait(stage string) {
	d.stage, d.conn.received = stage, nil
}

// line reads one line, without its end.
func (d *dialogue) line() (string, error) {
	line, err := d.lines.ReadString('\n') // at most d.limit bytes
	if err != nil {
		return "", d.broke(err)
	}
	return strings.TrimRight(line, "\r\n"), nil
}

// say sends a command, and then expects an answer to it.
func (d *dialogue) sendCommand(command string) error {
	d.wait("an answer to " + command)
	if _, err := io.WriteString(d.conn, command+d.eol); err != nil {
		return d.broke(err)
	}
	return nil
}

// leave says goodbye and waits until the server closes the connection, so that the server logs no error. The result is known
// by now, so errors don't matter.
func (d *dialogue) leave(ctx context.Context, command string) {
	_ = d.conn.SetDeadline(sooner(ctx, leaveWait))
	if command != "" && !d.lost && d.sendCommand(command) == nil {
		_, _ = io.Copy(io.Discard, d.lines)
	}
	_ = d.conn.Close()
}

// broke explains why there is no further line.
func (d *dialogue) broke(err error) error {
	d.lost = true
	at, text, after := portOf(d.conn), string(d.conn.received), ""
	if text != "" {
		after = ", after " + quote(text)
	}
	other := speaks(text)
	foreign := d.stage == aGreeting && other != "" && other != d.proto
	if !foreign {
		d.call.course.note(err)
	}
	switch {
	case isOwn(err):
		return own("%s: no sign of %s: %s", at, d.stage, reason(err))
	case foreign:
		return d.foreign(text)
	case timedOut(err) && text == "":
		return fmt.Errorf("%s: connected, but no sign of %s within %s%s", at, d.stage, fineSpan(d.call.budget), d.hint)
	case timedOut(err):
		return fmt.Errorf("%s: connected, but no end of %s within %s%s", at, d.stage, fineSpan(d.call.budget), after)
	case errors.Is(err, errTooMuch):
		return fmt.Errorf("%s: no end of %s within %d KiB%s", at, d.stage, d.limit>>10, after)
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return fmt.Errorf("%s closed the connection instead of %s%s", at, d.stage, after)
	}
	return fmt.Errorf("%s: no sign of %s: %s%s", at, d.stage, reason(err), after)
}

// foreign returns the error for a server whose words are not in the protocol.
func (d *dialogue) foreign(reply string) error {
	d.lost = true
	if other := speaks(reply); other != "" && other != d.proto {
		return fmt.Errorf("%s is not %s but %s: it said %s", portOf(d.conn), d.proto, other, quote(reply))
	}
	if d.stage == aGreeting {
		return fmt.Errorf("%s is not %s: it said %s", portOf(d.conn), d.proto, quote(reply))
	}
	return fmt.Errorf("%s: instead of %s it said %s", portOf(d.conn), d.stage, quote(reply))
}

// refused returns the error for a server that understood the command but refused it. See blame for whose fault that is.
func (d *dialogue) refused(reply string) error { return d.blame(d.refusal(reply), reply) }

// refusal describes a refusal as the host's fault, and stores the reply's code as evidence, if the protocol has codes.
func (d *dialogue) refusal(reply string) error {
	if other := speaks(reply); d.stage == aGreeting && other != "" && other != d.proto {
		return d.foreign(reply)
	}
	if code, _, _, ok := replyLine(reply); ok {
		d.call.course.noteStatus(code)
	}
	if d.stage == aGreeting {
		return fmt.Errorf("%s refuses service: it said %s", portOf(d.conn), inFull(reply))
	}
	return fmt.Errorf("%s answered %s with %s", portOf(d.conn), strings.TrimPrefix(d.stage, "an answer to "), inFull(reply))
}

// inFull quotes a refusal.
func inFull(reply string) string {
	return `"` + clean(strings.Join(strings.Fields(reply), " "), maxReason) + `"`
}

package plugins

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"time"
)

// maxExpect bounds what check_tcp reads while it waits for --expect.
const maxExpect = 64 << 10

var errTooMuch = errors.New("too much else came")

// tcp implements check_tcp: it opens a connection, sends the text of --send, and waits for the text of --expect.
func tcp(c *call) func(context.Context) outcome {
	port := c.flags.Uint16P("port", "p", 0, "TCP port (needed)")
	send := c.flags.StringP("send", "s", "", `send this after connecting; \r \n \t \\ are escapes`)
	expect := c.flags.StringP("expect", "e", "", "fail unless the answer contains this")
	c.flags.BoolP("escape", "E", false, "no effect: accepted because Nagios' check_tcp has it")
	closed := c.flags.Bool("closed", false, "the port must be closed: fail if any address accepts the connection")
	slow := slowness(c)
	c.require(func() error {
		if *port == 0 {
			return errors.New("the port is missing")
		}
		if *closed {
			return c.closedRule()
		}
		return nil
	})
	return func(ctx context.Context) outcome {
		if *closed {
			return c.closed(ctx, *port)
		}
		conn, err := c.dial(ctx, c.host, *port)
		if err != nil {
			return broken(err)
		}
		defer bound(ctx, conn)()
		connected := c.responseTime()
		if *send != "" {
			if _, err := io.WriteString(conn, unescape(*send)); err != nil {
				return c.broke(ctx, conn, connected, "while it was spoken to", "", err)
			}
		}
		answered := ""
		if *expect != "" {
			got, err := readUntil(conn, []byte(unescape(*expect)), maxExpect)
			if err != nil {
				o := c.broke(ctx, conn, connected, "before it said "+quote(*expect), string(got), err)
				if len(got) > 0 { // It did answer.
					c.course.note(errStrange)
				}
				return o
			}
			answered = " and said " + quote(*expect)
		}
		elapsed, perf := c.elapsed()
		return slow.judge(elapsed, outcome{text: "port " + portOf(conn) + " answered in " + fineSpan(connected) + answered, perf: []string{perf}})
	}
}

// readUntil reads until want has arrived, and returns the beginning of what was read. If want doesn't arrive, it also returns an error, which
// is errTooMuch after limit bytes. It stores only what it still needs, because thousands of runs may wait here.
func readUntil(r io.Reader, want []byte, limit int) (first []byte, err error) {
	buf := make([]byte, len(want)+4096)
	kept := 0 // want may have begun in what came before
	for read := 0; read < limit; {
		n, err := r.Read(buf[kept:])
		read += n
		first = append(first, buf[kept:kept+min(n, maxFirst-len(first))]...)
		got := buf[:kept+n]
		if bytes.Contains(got, want) {
			return first, nil
		}
		if err != nil {
			return first, err
		}
		kept = copy(buf, got[max(0, len(got)-len(want)):])
	}
	return first, errTooMuch
}

// broke returns the outcome of a connection that ended, or fell silent, too early. When says what had not happened yet, and
// received is the data that had arrived.
func (c *call) broke(ctx context.Context, conn net.Conn, connected time.Duration, when, received string, err error) outcome {
	if received != "" {
		received = ", after " + quote(received)
	}
	c.course.note(err)
	where := "connected to " + portOf(conn) + " in " + fineSpan(connected)
	switch {
	case errors.Is(ctx.Err(), context.Canceled):
		return unknown("interrupted %s", when)
	case timedOut(err):
		return fail("%s, but %s: no data for %s%s", where, when, fineSpan(c.budget-connected-c.resolverWait()), received)
	case errors.Is(err, io.EOF):
		return fail("%s, but %s: it closed the connection%s", where, when, received)
	default:
		return fail("%s, but %s: %s%s", where, when, reason(err), received)
	}
}

// portOf returns the other end of a connection, for messages.
func portOf(conn net.Conn) string {
	a, ok := conn.RemoteAddr().(*net.TCPAddr)
	if !ok {
		return conn.RemoteAddr().String()
	}
	return a.AddrPort().String()
}

func unescape(s string) string {
	return strings.NewReplacer(`\\`, `\`, `\r`, "\r", `\n`, "\n", `\t`, "\t").Replace(s)
}

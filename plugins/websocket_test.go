package plugins

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"
)

// socketServer opens a WebSocket, with more headers, and hands the connection on.
func socketServer(headers string, then func(net.Conn)) func(net.Conn) {
	return func(c net.Conn) {
		req, err := http.ReadRequest(bufio.NewReader(c))
		if err != nil {
			return
		}
		_, _ = io.WriteString(c, "HTTP/1.1 101 Switching Protocols\r\nUpgrade: WebSocket\r\nConnection: Upgrade\r\n"+headers+
			"Sec-WebSocket-Accept: "+acceptOf(req.Header.Get("Sec-WebSocket-Key"))+"\r\n\r\n")
		then(c)
	}
}

func socketSays(frames ...string) func(net.Conn) {
	return socketServer("", says(strings.Join(frames, "")))
}

// clientFrame reads a frame of up to 125 bytes, and returns its first byte and its data.
func clientFrame(r io.Reader) string {
	var head [6]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return ""
	}
	data := make([]byte, head[1]^bitMasked)
	_, _ = io.ReadFull(r, data)
	for i := range data {
		data[i] ^= head[2+i%4]
	}
	return string(head[:1]) + string(data)
}

// socketAnswers answers each ping and the closing frame with these bytes.
func socketAnswers(ping, closing string) func(net.Conn) {
	return func(c net.Conn) {
		for frame := clientFrame(c); frame != ""; frame = clientFrame(c) {
			_, _ = io.WriteString(c, map[byte]string{0x89: ping, 0x88: closing}[frame[0]])
		}
	}
}

const pong, goodbye = "\x8a\x00", "\x88\x02\x03\xe8"

func healthySocket(c net.Conn) { socketAnswers(pong, goodbye)(c) }

// A WebSocket is OK only after a pong, a message, or a normal answer to our closing frame.
func TestWebSocketNeedsASignOfLife(t *testing.T) {
	t.Parallel()
	answers := func(ping, closing string) func(net.Conn) { return socketServer("", socketAnswers(ping, closing)) }
	const hi, dropped = "\x81\x02hi", "after a message, without a pong or a closing frame"
	greets := func(then func(net.Conn)) func(net.Conn) {
		return socketServer("", func(c net.Conn) {
			_, _ = io.WriteString(c, hi)
			then(c)
		})
	}
	// After a message, the plugin waits for bad news only as long as the upgrade took, and 250 ms. A busy machine needs longer.
	greetsLate := func(then func(net.Conn)) func(net.Conn) {
		return func(c net.Conn) {
			<-time.After(time.Second)
			greets(then)(c)
		}
	}
	const lifeless, ended = "before a pong or a message came", "ended it at once"
	// The long timeout shows a run that waits for it.
	send, brief, long := []string{"-s", "hello"}, []string{"-t", "0.3"}, []string{"-t", "10m"}
	runVerdictCases(t, "check_websocket", []verdictCase{
		{"only a pong", answers(pong, ""), long, exitOK, "is open"},
		{"only a message", socketSays(hi), long, exitOK, "is open"},
		{"a message, and the end of TCP for a goodbye", greets(func(c net.Conn) { clientFrame(c); clientFrame(c) }), long, exitOK, "is open"},
		{"a message, and half of the next", socketSays(hi, "\x81\x09hi"), long, exitOK, "is open"},
		{"a message, a pong, and a drop", greets(func(c net.Conn) { clientFrame(c); quits(pong)(c) }), nil, exitOK, "is open"},
		{"a message, its goodbye, and a drop", greets(quits(goodbye)), nil, exitOK, "is open"},
		{"a feed that never reads", greets(endless("\x81\x7d" + strings.Repeat("x", 125))), long, exitOK, "is open"},
		{"a message, and a drop", greetsLate(closing), nil, exitFail, dropped},
		{"two messages, and a drop", greetsLate(quits(hi)), nil, exitFail, dropped},
		{"a message, and a reset", greetsLate(readReset), nil, exitFail, dropped},
		{"a message, and an error for an answer", greetsLate(socketAnswers("", "\x88\x02\x03\xf3")), nil, exitFail, ended + ": code 1011"},
		{"a message without an end", socketServer("", func(c net.Conn) {
			quits("\x81\x7f\x00\x00\x01\x00\x00\x00\x00\x00")(c)
			endless(strings.Repeat("x", 4096))(c)
		}), long, exitOK, "is open"},
		{"only an answer to our goodbye", answers("", goodbye), long, exitOK, "is open"},
		{"one without a code", answers("", "\x88\x00"), send, exitOK, "is open"},
		{"a pong that takes longer than the pause", answers("", pong), long, exitOK, "is open"},
		{"a pong, and an odd goodbye", answers(pong, "\x88\x02\x03\xea"), nil, exitOK, "is open"},
		{"it drops the client", socketServer("", closing), nil, exitFail, lifeless},
		{"with a reset", socketServer("", readReset), nil, exitFail, lifeless},
		{"after our message", socketServer("", readOnce), send, exitFail, lifeless},
		{"within its message", socketServer("", quits("\x81\x09hi")), nil, exitFail, lifeless},
		{"at our goodbye", socketServer("", func(c net.Conn) { clientFrame(c); clientFrame(c) }), nil, exitFail, lifeless},
		{"silence", socketSays(), brief, exitFail, lifeless + ": no data for"},
		{"a proxy's pings", socketSays("\x89\x00"), brief, exitFail, lifeless},
		{"a proxy's error page", socketSays("HTTP/1.1 502 Bad Gateway\r\n\r\n"), nil, exitFail, "broke the rules"},
		{"its goodbye before ours", socketSays(goodbye), nil, exitFail, ended + ": code 1000"},
		{"an error for an answer", answers("", "\x88\x02\x0f\xa0"), nil, exitFail, ended + ": code 4000"},
		{"a pong, and then an error", answers(pong+"\x88\x02\x11\x94", ""), nil, exitFail, ended + ": code 4500"},
		{"it refuses this node", socketSays("\x88\x02\x03\xf0"), nil, exitUnknown, "refuses this node: code 1008"},
		{"and says why", socketSays("\x81\x02no\x88\x02\x11\x31"), nil, exitUnknown, "refuses this node: code 4401"},
	})
}

func TestWebSocket(t *testing.T) {
	t.Parallel()
	strangers(t, "check_websocket", "WebSocket", false)
	const switched = "HTTP/1.1 101 Switching Protocols\r\n"
	ready, soon := []string{"-e", "ready"}, []string{"-e", "ready", "-t", "0.3"}
	login, stomp := []string{"--login-file", loginFile(t, "ann:secret", 0o600)}, []string{"--subprotocol", "v12.stomp"}
	runVerdictCases(t, "check_websocket", []verdictCase{
		{"it opens", socketServer("", healthySocket), nil, exitOK, "websocket is open, in "},
		{"a page", readSays("HTTP/1.1 200 OK\r\n\r\n"), nil, exitFail, `answered "200 OK" instead of a WebSocket`},
		{"a redirect", readSays("HTTP/1.1 301 Moved\r\nLocation: https://a.example/\r\n\r\n"), nil, exitFail, `a redirect to "https://a.example/"`},
		{"a refused origin", readSays("HTTP/1.1 403 Forbidden\r\n\r\n"), nil, exitUnknown, "or a header with -k"},
		{"a refused login", readSays("HTTP/1.1 401 No\r\n\r\n"), login, exitUnknown, "refuses the login of this node"},
		{"a rate limit", readSays("HTTP/1.1 429 Later\r\n\r\n"), nil, exitUnknown, "limits the requests"},
		{"another upgrade", readSays(switched + "Upgrade: h2c\r\n\r\n"), nil, exitFail, `switched to "h2c"`},
		{"a stored answer", readSays(switched + "Upgrade: websocket\r\nConnection: keep-alive, Upgrade\r\nSec-WebSocket-Accept: x\r\n\r\n"), nil, exitFail, "doesn't fit"},
		{"a proxy that drops a header", readSays(switched + "Upgrade: websocket\r\n\r\n"), nil, exitFail, `lacks "Connection: Upgrade"`},
		{"an extension is our limit", socketServer("Sec-WebSocket-Extensions: permessage-deflate\r\n", silent), nil, exitUnknown, "permessage-deflate"},
		{"a subprotocol that nobody asked for", socketServer("Sec-WebSocket-Protocol: mqtt\r\n", silent), nil, exitUnknown, "add --subprotocol"},
		{"a long wait has pings", socketServer("", func(c net.Conn) {
			if clientFrame(c) == "\x89" {
				says("\x8a\x00\x81\x05ready")(c)
			}
		}), soon, exitOK, `said "ready"`},
		{"a subprotocol", socketServer("Sec-WebSocket-Protocol: v12.stomp\r\n", healthySocket), stomp, exitOK, "is open"},
		{"without it", socketSays(), stomp, exitFail, "without the subprotocol"},
		{"the text after others", socketSays("\x81\x02hi", "\x81\x00", "\x82\x08is ready"), ready, exitOK, `and said "ready"`},
		{"in fragments", socketSays("\x01\x03rea", "\x8a\x00", "\x00\x00", "\x80\x02dy"), ready, exitOK, `said "ready"`},
		{"in a long message", socketSays("\x81\x7e\x10\x05", strings.Repeat("x", 4096), "ready"), ready, exitOK, `said "ready"`},
		{"early in an endless one", socketSays("\x81\x7f\x00\x00\x01\x00\x00\x00\x00\x00ready"), ready, exitOK, `said "ready"`},
		{"not across messages", socketSays("\x81\x03rea", "\x81\x02dy"), soon, exitFail, `; the last of 2 was "dy"`},
		{"nor in a ping", socketSays("\x89\x05ready"), soon, exitFail, `is open, but no message with "ready" came within`},
		{"a busy feed is our limit", socketServer("", endless("\x81\x7d"+strings.Repeat("x", 125))), ready, exitUnknown, "its first 1024 KiB have no message"},
		{"it hangs up", socketServer("", quits("\x81\x02hi")), ready, exitFail, `it closed the connection; the only one was "hi"`},
		{"within a message", socketServer("", quits("\x81\x09hi")), ready, exitFail, "it closed the connection"},
		{"it ends the socket", socketSays("\x88\x06\x03\xf3oops"), ready, exitFail, `code 1011 "oops"`},
		{"at once, with an error", socketSays("\x81\x02hi\x88\x06\x03\xf3oops"), nil, exitFail, `ended it at once: code 1011 "oops"`},
		{"in order, after a message", socketSays("\x81\x02hi\x88\x02\x03\xe8"), nil, exitOK, "is open"},
		{"after the expected text", socketSays("\x81\x05ready\x88\x02\x03\xf3"), ready, exitOK, "is open"},
		{"because of this client", socketSays("\x88\x02\x03\xf0"), ready, exitUnknown, "refuses this node: code 1008"},
		{"a masked frame", socketSays("\x81\x85\x00\x00\x00\x00ready"), ready, exitFail, "broke the rules of WebSocket"},
		{"a compressed frame", socketSays("\xc1\x05ready"), ready, exitFail, "broke the rules of WebSocket"},
		{"a fragment of nothing", socketSays("\x80\x05ready"), ready, exitFail, "broke the rules of WebSocket"},
	})
}

// The client sends its text as it is, answers a ping, and says goodbye.
func TestWhatAWebSocketSends(t *testing.T) {
	t.Parallel()
	if got := acceptOf("dGhlIHNhbXBsZSBub25jZQ=="); got != "s3pPLMBiTxaQ9kYGzzhZRbK+xOo=" { // RFC 6455, section 1.3
		t.Errorf("accept is %s", got)
	}
	sent := make(chan string, 1)
	port := serve(t, socketServer("", func(c net.Conn) {
		got := clientFrame(c)
		_, _ = io.WriteString(c, "\x89\x01?")
		got += clientFrame(c)
		_, _ = io.WriteString(c, "\x81\x02ok")
		sent <- got + clientFrame(c)
	}))
	expectRun(t, nil, "check_websocket", []string{"127.0.0.1:" + port, "-s", `"a\n"`, "-e", "ok"}, exitOK, "said")
	if got, want := receive(t, sent), "\x81"+`"a\n"`+"\x8a?\x88\x03\xe8"; got != want {
		t.Errorf("the client sent %q, want %q", got, want)
	}
	for n, head := range map[int]string{125: "\x81\xfd", 126: "\x81\xfe\x00\x7e", 1 << 16: "\x81\xff\x00\x00\x00\x00\x00\x01\x00\x00"} {
		var b bytes.Buffer
		if _ = (&socketTalk{w: &b}).write(opText, make([]byte, n)); !strings.HasPrefix(b.String(), head) || b.Len() != len(head)+4+n {
			t.Errorf("a message of %d bytes has %d, and begins with %q", n, b.Len(), b.Bytes()[:len(head)])
		}
	}
}

// Messages have no more data than the frames, reading ends, and the end of the connection never looks like that of a message.
func FuzzWebSocketFrames(f *testing.F) {
	for _, s := range []string{"\x81\x02hi", "\x01\x01a\x89\x00\x80\x01b", "\x88\x02\x03\xe8", "\x81\x7f\xff\xff\xff\xff\xff\xff\xff\xff", "\x81\x7e\x00"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, frames string) {
		s := &socketTalk{w: io.Discard, r: bufio.NewReader(strings.NewReader(frames))}
		for used := 0; ; s.nextMessage() {
			message, err := io.ReadAll(s)
			if err != nil {
				if !errors.Is(err, io.ErrUnexpectedEOF) && !errors.Is(err, errBadFrame) && !is[socketClosedError](err) {
					t.Errorf("%q: %v", frames, err)
				}
				return
			}
			if used += 2 + len(message); used > len(frames) {
				t.Fatalf("%q: messages of %d bytes", frames, used)
			}
		}
	})
}

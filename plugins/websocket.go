package plugins

import (
	"bufio"
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/dmonitor/dmonitor/plugins/internal/web"
)

const socketOpen = "websocket is open"

// webSocket has the options of check_websocket.
type webSocket struct {
	*httpEndpoint
	path, subprotocol string
	send              string
	expect            awaited

	target *url.URL
}

func openWebSocket(c *call) func(context.Context) outcome {
	w := &webSocket{httpEndpoint: newHTTPEndpoint(c, 80)}
	c.flags.StringVarP(&w.path, "url", "u", "/", "path to request")
	c.flags.StringVarP(&w.send, "send", "s", "", "send this text as a message")
	c.flags.StringVarP(&w.expect.text, "expect", "e", "", "fail unless a message contains this before the timeout")
	c.flags.StringVar(&w.subprotocol, "subprotocol", "", "ask for this subprotocol, and fail unless the server agrees")
	c.require(w.checkOptions)
	return w.run
}

func (w *webSocket) checkOptions() (err error) {
	switch w.target, err = url.ParseRequestURI(w.path); {
	case err != nil || !strings.HasPrefix(w.path, "/") || strings.ContainsAny(w.path, " #"):
		return fmt.Errorf("path %s: want one that starts with /, and has no space or #", quote(withoutLogin(w.path)))
	case w.subprotocol != "" && !isToken(w.subprotocol):
		return fmt.Errorf("--subprotocol %s: want one name", quote(w.subprotocol))
	case !utf8.ValidString(w.send):
		return errors.New("--send: want UTF-8")
	}
	return nil
}

func (w *webSocket) run(ctx context.Context) outcome {
	var nonce [16]byte
	_, _ = rand.Read(nonce[:]) // never fails
	key := base64.StdEncoding.EncodeToString(nonce[:])
	// Some servers know these names only in the standard's spelling.
	header := http.Header{"Upgrade": {"websocket"}, "Connection": {"Upgrade"}, "Sec-WebSocket-Key": {key}, "Sec-WebSocket-Version": {"13"}}
	if w.subprotocol != "" {
		header["Sec-WebSocket-Protocol"] = []string{w.subprotocol}
	}
	req, err := w.request(ctx, http.MethodGet, *w.target, header)
	if err != nil {
		return broken(err)
	}
	return w.converse(ctx, &w.login, func(conn *talk) outcome {
		s := &socketTalk{w: conn, r: bufio.NewReader(conn)}
		began := time.Now()
		if o := w.upgrade(ctx, conn, s.r, req, key); o.exit != exitOK {
			return o
		}
		w.tls.client.ruleOut() // The server has let this node in.
		if w.send != "" {
			_ = s.write(opText, []byte(w.send)) // If the server has hung up, its last frame says why.
		}
		if w.expect.text == "" {
			return w.awaitLife(ctx, conn, s, time.Since(began))
		}
		o := w.awaitMessage(ctx, conn, s)
		w.call.beginGoodbye(ctx, conn)
		_ = s.close() // The message has decided.
		return o
	})
}

// upgrade opens the WebSocket, and checks the answer as browsers do (RFC 6455, section 4.1).
func (w *webSocket) upgrade(ctx context.Context, conn *talk, r *bufio.Reader, req *http.Request, key string) outcome {
	if err := req.Write(heardOut{conn}); err != nil {
		return broken(own("write the request: %w", err))
	}
	resp, err := web.ReadHead(r) //nolint:bodyclose // It has no body.
	if err != nil {
		return w.call.lost(ctx, conn, "WebSocket", "before it answered", err)
	}
	conn.understand()
	switch h := resp.Header; {
	case resp.StatusCode != http.StatusSwitchingProtocols:
		return w.refusal(conn, "a WebSocket", http.StatusSwitchingProtocols, resp)
	case !strings.EqualFold(h.Get("Upgrade"), "websocket"):
		return fail("%s switched to %s instead of a WebSocket", portOf(conn), quote(h.Get("Upgrade")))
	case !strings.Contains(strings.ToLower(strings.Join(h.Values("Connection"), ",")), "upgrade"):
		return fail(`%s broke the rules of WebSocket: its answer lacks "Connection: Upgrade"`, portOf(conn))
	case h.Get("Sec-Websocket-Extensions") != "": // Browsers ask for compression, so the server may work for them.
		return unknown("websocket is open, but uses an extension that this plugin lacks: %s", quote(h.Get("Sec-Websocket-Extensions")))
	case h.Get("Sec-Websocket-Protocol") != "" && w.subprotocol == "" && req.Header.Get("Sec-Websocket-Protocol") == "":
		// Browsers refuse it, but the server's own clients ask for it.
		return unknown("websocket is open, but wants a subprotocol; add --subprotocol %s", quote(h.Get("Sec-Websocket-Protocol")))
	case h.Get("Sec-Websocket-Accept") != acceptOf(key):
		return fail("%s broke the rules of WebSocket: Sec-WebSocket-Accept doesn't fit the request", portOf(conn))
	case w.subprotocol != "" && h.Get("Sec-Websocket-Protocol") != w.subprotocol:
		return fail("websocket is open, but without the subprotocol %s", quote(w.subprotocol))
	}
	return outcome{}
}

// awaitMessage waits for the message of --expect.
func (w *webSocket) awaitMessage(ctx context.Context, conn *talk, s *socketTalk) outcome {
	pings := keepOpen(ctx, conn, maxPingPause, func() { _ = s.write(opPing, nil) }) // If the connection is broken, reading says so.
	defer pings.stop()
	for {
		s.nextMessage()
		found, err := w.expect.isIn(s)
		if closed, ok := errors.AsType[socketClosedError](err); ok {
			if closed.aboutClient() {
				return w.turnedAway("websocket", closed.Error())
			}
			w.call.course.note(io.EOF)
			return fail("websocket was open, but the server ended it before a %s came: %v%s", w.expect.what(), closed, w.expect.seen())
		}
		switch {
		case found:
			return good("%s and said %s", socketOpen, quote(w.expect.text))
		case err != nil:
			return w.expect.missed(ctx, w.call, conn, pings, "WebSocket", socketOpen, err)
		}
	}
}

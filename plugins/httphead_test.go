package plugins

import (
	"bytes"
	"io"
	"net"
	"testing"
)

// readSays reads the request, answers and closes the connection.
func readSays(s string) func(net.Conn) {
	return func(c net.Conn) {
		readOnce(c)
		_, _ = io.WriteString(c, s)
	}
}

// Responses that browsers accept are accepted. Responses that they refuse are a fail.
func TestSloppyAnswers(t *testing.T) {
	t.Parallel()
	const ok = "HTTP/1.1 200 OK\r\n"
	cases := []struct {
		rule, answer string
		exit         int
		want         string
	}{
		{"a line without a colon", ok + "hello\r\nContent-Length: 2\r\n\r\nok", exitOK, `"200 OK" with "ok"`},
		{"a second status line", ok + ok + "\r\nok", exitOK, `with "ok"`},
		{"a name with a space", ok + "Content Length: 2\r\n\r\nok", exitOK, `with "ok"`},
		{"a space before the colon", ok + "Content-Length : 2\r\n\r\nokno", exitOK, `with "ok"`},
		{"a name with signs", ok + "X(y)@: 2\r\n\r\nok", exitOK, `with "ok"`},
		{"no name", ok + ": 2\r\n\r\nok", exitOK, `with "ok"`},
		{"bytes of another character set", ok + "X-Ort: K\xf6ln\r\n\r\nok", exitOK, `with "ok"`},
		{"a control character", ok + "X: a\x01b\r\n\r\nok", exitOK, `with "ok"`},
		{"a folded line", ok + "X: a\r\n b\r\n\r\nok", exitOK, `with "ok"`},
		{"a folded line first", ok + " b\r\n\r\nok", exitOK, `with "ok"`},
		{"ends of lines without CR", "HTTP/1.1 200 OK\nContent-Length: 2\n\nok", exitOK, `with "ok"`},
		{"Transfer-Encoding: identity", ok + "Transfer-Encoding: identity\r\n\r\nok", exitOK, `with "ok"`},
		{"an unknown Transfer-Encoding", ok + "Transfer-Encoding: none\r\n\r\nok", exitOK, `with "ok"`},
		{"an empty length", ok + "Content-Length: \r\n\r\nok", exitOK, `with "ok"`},
		{"a length that is none", ok + "Content-Length: two\r\n\r\nok", exitOK, `with "ok"`},
		{"a length below nothing", ok + "Content-Length: -1\r\n\r\nok", exitOK, `with "ok"`},
		{"two lengths", ok + "Content-Length: 1\r\nContent-Length: 3\r\n\r\nok", exitOK, `with "ok"`},
		{"a length and pieces", ok + "Content-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n1\r\no\r\n1\r\nk\r\n0\r\n\r\n", exitOK, `with "ok"`},
		{"pieces with sloppy lengths", ok + "Transfer-Encoding: chunked\r\n\r\n1  \no\n01;x=y\nk\n0\n\n", exitOK, `with "ok"`},
		{"no reason", "HTTP/1.1 200\r\n\r\nok", exitOK, `"200" with "ok"`},
		{"spaces in the status line", "HTTP/1.1   200   OK  \r\n\r\nok", exitOK, `"200 OK" with "ok"`},
		{"small letters", "http/1.1 200 ok\r\n\r\nok", exitOK, `with "ok"`},
		{"another version", "HTTP/1.9 200 OK\r\n\r\nok", exitOK, `with "ok"`},
		{"empty lines first", "\r\n\r\n" + ok + "\r\nok", exitOK, `with "ok"`},
		{"a radio stream", "ICY 200 OK\r\nicy-name: x\r\n\r\nok", exitOK, `with "ok"`},
		{"hints first", "HTTP/1.1 103 Early Hints\r\nLink: x\r\n\r\nHTTP/1.1 100 Continue\r\n\r\n" + ok + "\r\nok", exitOK, `with "ok"`},
		{"sloppy and broken", "HTTP/1.1 503 No\r\nhello\r\n\r\nok", exitFail, `"503 No" with "ok"`},
		{"sloppy and not there", "HTTP/1.1 404 No\r\nhello\r\n\r\nok", exitFail, `"404 No" with "ok"`},

		{"no status", "HTTP/1.1 Internal Server Error\r\n\r\nok", exitFail, "malformed HTTP response"},
		{"half a status", "HTTP/1.1 20\r\n\r\nok", exitFail, "malformed HTTP response"},
		{"no version", "200 OK\r\n\r\nok", exitFail, "malformed HTTP response"},
		{"the page alone", "<html>ok", exitFail, "closed the connection instead of an answer"},
		{"an end within the status line", "HTTP/1.1 200 OK", exitFail, "closed the connection instead of an answer"},
		{"an end among the headers", ok + "Content-Le", exitFail, `"ok" is not in the page`},
		{"a zero byte", ok + "X: a\x00b\r\n\r\nok", exitFail, "a zero byte"},
		{"pieces that are none", ok + "Transfer-Encoding: chunked\r\n\r\nok\n", exitFail, `invalid chunk length "ok"`},
		{"a page cut short", ok + "Content-Length: 9\r\n\r\no", exitFail, `the page broke off before "ok"`},
		{"a piece cut short", ok + "Transfer-Encoding: chunked\r\n\r\n9\r\no", exitFail, `the page broke off before "ok"`},
	}
	for _, c := range cases {
		t.Run(c.rule, func(t *testing.T) {
			t.Parallel()
			exit, out := try(t, nil, "check_http", "127.0.0.1", "-p", serve(t, readSays(c.answer)), "-s", "ok")
			expect(t, exit, out, c.exit, c.want)
		})
	}
}

// Like curl, check_http is content with a status if the connection ends among the headers.
func TestHeadersWithoutEnd(t *testing.T) {
	t.Parallel()
	for answer, want := range map[string]int{
		"HTTP/1.1 200 OK\r\n": exitWarning, "HTTP/1.1 200 OK\r\nServer: x\r\n": exitWarning, "HTTP/1.1 500 No\r\nSer": exitFail,
	} {
		exit, out := try(t, nil, "check_http", "127.0.0.1", "-p", serve(t, readSays(answer)))
		expect(t, exit, out, want, "the connection ended among the headers")
	}
}

// The target of a redirect that isn't followed doesn't matter.
func TestRedirectNotFollowed(t *testing.T) {
	t.Parallel()
	for _, to := range []string{"http://[bad", "http://h:x/", "%zz", "", "http://nowhere.invalid/", "javascript:alert(1)"} {
		port := serve(t, readSays("HTTP/1.1 302 Found\r\nLocation: "+to+"\r\n\r\n"))
		exit, out := try(t, nil, "check_http", "127.0.0.1", "-p", port, "-f", "ok")
		expect(t, exit, out, exitOK, `"302 Found"`)
	}
	port := serve(t, func(c net.Conn) {
		b := make([]byte, 4096)
		n, _ := c.Read(b)
		if bytes.HasPrefix(b[:n], []byte("GET /100%25?q=a%7F ")) {
			_, _ = io.WriteString(c, "HTTP/1.1 200 OK\r\n\r\nhere")
			return
		}
		_, _ = io.WriteString(c, "HTTP/1.1 302 Found\r\nLocation: /100%?q=a\x7f\r\n\r\n")
	})
	exit, out := try(t, nil, "check_http", "127.0.0.1", "-p", port, "-f", "-s", "here")
	expect(t, exit, out, exitOK, `with "here"`)
}

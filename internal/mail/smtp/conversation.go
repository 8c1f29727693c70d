package smtp

import (
	"bufio"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"net/textproto"
	"strings"
	"time"

	gosmtp "github.com/wneessen/go-mail/smtp"
)

// conversation is the exchange of commands and replies with a mail server. Errors are of type *textproto.Error if the server
// replied.
type conversation struct {
	conn    net.Conn
	in      *bufio.Reader
	ext     map[string]string // extensions and their parameters, by name in capitals
	onReply func()            // nil, or called for each good reply
}

func newConversation(conn net.Conn) *conversation {
	return &conversation{conn: conn, in: bufio.NewReader(conn)}
}

// reply reads a reply. One of another class than wanted (2 for 2xx) is an error. The text may be missing, and with it the space
// after the code (RFC 5321, section 4.2).
func (c *conversation) reply(class int) (code int, text string, err error) {
	var lines []string
	for more := true; more; {
		line, err := c.in.ReadString('\n')
		if err != nil {
			return 0, "", err
		}
		line = strings.TrimRight(line, "\r\n")
		if code, more, err = parseReply(line); err != nil {
			return 0, "", err
		}
		lines = append(lines, line[min(4, len(line)):])
	}
	text = strings.Join(lines, "\n")
	if code/100 != class {
		return code, text, &textproto.Error{Code: code, Msg: text}
	}
	if c.onReply != nil {
		c.onReply()
	}
	return code, text, nil
}

// parseReply reads the code at the beginning of a line, and whether more lines follow.
func parseReply(line string) (code int, more bool, err error) {
	for i := range 3 {
		if i >= len(line) || line[i] < '0' || line[i] > '9' {
			return 0, false, fmt.Errorf("the mail server said %q, which is not an SMTP reply", line[:min(len(line), 100)])
		}
		code = 10*code + int(line[i]-'0')
	}
	return code, len(line) > 3 && line[3] == '-', nil
}

// command sends a command and reads the reply to it.
func (c *conversation) command(class int, line string) (code int, text string, err error) {
	if err := c.send(line); err != nil {
		return 0, "", err
	}
	return c.reply(class)
}

// send sends commands. To send more than one at once, the server must have PIPELINING.
func (c *conversation) send(lines ...string) error {
	var out []byte
	for _, line := range lines {
		if strings.ContainsAny(line, "\r\n") {
			return errors.New("a command has more than one line")
		}
		out = append(out, line+"\r\n"...)
	}
	return c.write(out)
}

// closeTimeout is how long to wait for a reply after the server has closed its side.
const closeTimeout = 2 * time.Second

// write sends data. A server that closes the connection may have said why before.
func (c *conversation) write(data []byte) error {
	_, err := c.conn.Write(data)
	if err == nil {
		return nil
	}
	_ = c.conn.SetReadDeadline(time.Now().Add(closeTimeout))
	if _, _, said := c.reply(0); isReply(said) {
		return said
	}
	return err
}

func isReply(err error) bool {
	_, ok := errors.AsType[*textproto.Error](err)
	return ok
}

// hello sends EHLO, or HELO if the server doesn't know EHLO, and stores the server's extensions.
func (c *conversation) hello(name string) error {
	c.ext = map[string]string{}
	_, text, err := c.command(2, "EHLO "+name)
	if refused, ok := errors.AsType[*textproto.Error](err); ok && refused.Code >= 500 {
		_, _, err = c.command(2, "HELO "+name)
		return err
	}
	for _, line := range strings.Split(text, "\n")[1:] {
		name, params, _ := strings.Cut(strings.TrimSpace(line), " ")
		if mechanism, ok := strings.CutPrefix(strings.ToUpper(name), "AUTH="); ok { // the form before the standard
			name, params = "AUTH", mechanism+" "+params
		}
		name = strings.ToUpper(name)
		c.ext[name] = strings.TrimSpace(c.ext[name] + " " + strings.ToUpper(params))
	}
	return err
}

func (c *conversation) has(extension string) bool {
	_, ok := c.ext[extension]
	return ok
}

// encrypt does the TLS handshake. Whatever the server sent before it is discarded.
func (c *conversation) encrypt(config *tls.Config) error {
	conn := tls.Client(c.conn, config)
	if err := conn.Handshake(); err != nil {
		return err
	}
	c.conn, c.in = conn, bufio.NewReader(conn)
	return nil
}

// auth logs in by one mechanism. After an error that isn't one of the network another one may be tried.
func (c *conversation) auth(a gosmtp.Auth, host string) error {
	_, encrypted := c.conn.(*tls.Conn)
	name, answer, err := a.Start(&gosmtp.ServerInfo{Name: host, TLS: encrypted})
	if err != nil {
		return err
	}
	line := "AUTH " + name
	if answer != nil {
		line += " " + b64(string(answer))
	}
	for {
		code, text, err := c.command(3, line)
		if code/100 == 2 {
			return nil
		}
		if err != nil {
			return err
		}
		challenge, err := base64.StdEncoding.DecodeString(strings.TrimSpace(text))
		if err != nil {
			challenge = []byte(text) // LOGIN works with any prompt.
		}
		if answer, err = a.Next(challenge, true); err != nil {
			if _, _, left := c.command(5, "*"); left != nil && !isReply(left) {
				return left
			}
			return err
		}
		line = b64(string(answer))
	}
}

// content sends a mail's content without its end.
func (c *conversation) content(data []byte) (end func() (code int, text string, err error), err error) {
	out := bufio.NewWriter(writer(c.write))
	dots := textproto.NewWriter(out).DotWriter()
	if _, err := dots.Write(data); err != nil {
		return nil, err
	}
	return func() (int, string, error) {
		if err := dots.Close(); err != nil {
			return 0, "", err
		}
		return c.reply(2)
	}, nil
}

// writer makes an io.Writer of a function.
type writer func([]byte) error

func (w writer) Write(p []byte) (int, error) {
	if err := w(p); err != nil {
		return 0, err
	}
	return len(p), nil
}

func b64(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) }

package replica

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/nats-io/nats.go"
)

const replyWait = 10 * time.Second

// Reply publishes the answers to a direct read as a copy would: with the status in the first line of the headers, where NATS clients
// look for it. The Go client can only write it as an ordinary header. So Reply speaks the protocol itself, through a pipe of its own.
func Reply(server nats.InProcessConnProvider, subject string, answers []*nats.Msg) error {
	conn, err := server.InProcessConn()
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(replyWait)); err != nil {
		return err
	}
	in := bufio.NewScanner(conn)
	in.Scan() // The server reads nothing until its greeting is taken.
	out := bufio.NewWriter(conn)
	fmt.Fprint(out, `CONNECT {"verbose":false,"headers":true}`+"\r\n")
	for _, msg := range answers {
		head := encodeHeader(msg.Header)
		fmt.Fprintf(out, "HPUB %s %d %d\r\n%s%s\r\n", subject, len(head), len(head)+len(msg.Data), head, msg.Data)
	}
	fmt.Fprint(out, "PING\r\n")
	if err := out.Flush(); err != nil {
		return err
	}
	for in.Scan() {
		if in.Text() == "PONG" {
			return nil
		}
	}
	return errors.Join(io.ErrUnexpectedEOF, in.Err())
}

// encodeHeader is the reverse of nats.DecodeHeadersMsg.
func encodeHeader(h nats.Header) []byte {
	if len(h) == 0 {
		return nil
	}
	head := []byte("NATS/1.0")
	if status := h.Get("Status"); status != "" {
		head = fmt.Appendf(head, " %s %s", status, h.Get("Description"))
	}
	for name, values := range h {
		if name == "Status" || name == "Description" {
			continue
		}
		for _, value := range values {
			head = fmt.Appendf(head, "\r\n%s: %s", name, value)
		}
	}
	return append(head, "\r\n\r\n"...)
}

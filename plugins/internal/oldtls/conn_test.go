package oldtls

import (
	"bytes"
	"errors"
	"io"
	"net"
	"slices"
	"testing"
	"testing/iotest"
)

// script is a server that says a fixed text, whatever it hears.
type script struct {
	net.Conn
	r io.Reader
}

func (s script) Read(p []byte) (int, error)  { return s.r.Read(p) }
func (s script) Write(p []byte) (int, error) { return len(p), nil }

// A plugin that waits for a message interrupts its read to send a ping. That may happen after any byte of a record.
func TestAReadGoesOnAfterATimeout(t *testing.T) {
	record := withLength([]byte{recordData, 3, 3}, 2, []byte("news"))
	for cut := 1; cut < len(record); cut++ {
		o := New(script{r: iotest.TimeoutReader(io.MultiReader(bytes.NewReader(record[:cut]), bytes.NewReader(record[cut:])))})
		if _, err := o.Read(make([]byte, 9)); !errors.Is(err, iotest.ErrTimeout) {
			t.Errorf("after %d bytes: %v, want the timeout", cut, err)
		}
		if got, err := io.ReadAll(o); string(got) != "news" || err != nil {
			t.Errorf("with a timeout after %d bytes: %q, %v", cut, got, err)
		}
		if _, err := io.ReadAll(New(script{r: bytes.NewReader(record[:cut])})); !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Errorf("with an end after %d bytes: %v", cut, err)
		}
	}
}

// No message of a server can cause a panic.
func FuzzLenientTLS(f *testing.F) {
	hello := slices.Concat([]byte{3, 3}, make([]byte, 32), []byte{0, 0, 0x9e, 0})
	group := slices.Concat(withLength(nil, 2, bytes.Repeat([]byte{0xff}, 32)), withLength(nil, 2, []byte{2}), withLength(nil, 2, []byte{5}), []byte{4, 1, 0, 1, 0})
	say := func(parts ...[]byte) []byte {
		return withLength([]byte{recordHandshake, 3, 3}, 2, slices.Concat(parts...))
	}
	message := func(kind byte, body []byte) []byte { return withLength([]byte{kind}, 3, body) }
	f.Add(say(message(tlsServerHello, hello), message(tlsCertificate, withLength(nil, 3, withLength(nil, 3, []byte{0x30, 0}))), message(tlsServerKey, group), message(tlsHelloDone, nil)))
	hello[35], hello[36] = 0, 0xa6 // without a certificate
	f.Add(say(message(tlsServerHello, hello), message(tlsServerKey, group), message(tlsHelloDone, nil)))
	f.Add([]byte{recordAlert, 3, 1, 0, 2, 2, 40})
	f.Fuzz(func(t *testing.T, said []byte) {
		if err := New(script{r: bytes.NewReader(said)}).Handshake13("x.test"); err == nil {
			t.Errorf("%x is a whole handshake", said)
		}
		o := New(script{r: bytes.NewReader(said)})
		if err := o.Handshake("x.test"); err == nil {
			t.Errorf("%x is a whole handshake", said)
		} else if errors.Is(err, ErrNotSpoken) && o.version == 0 {
			t.Errorf("%x: no server hello, and %v", said, err)
		}
	})
}

package oldtls

import (
	"bytes"
	"errors"
	"io"
	"net"
	"slices"
	"testing"
)

// script is a server that says a fixed text, whatever it hears.
type script struct {
	net.Conn
	r io.Reader
}

func (s script) Read(p []byte) (int, error)  { return s.r.Read(p) }
func (s script) Write(p []byte) (int, error) { return len(p), nil }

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

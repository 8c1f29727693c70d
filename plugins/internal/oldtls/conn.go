package oldtls

import (
	"bufio"
	"bytes"
	"crypto/rand"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
)

// Limits for the messages of a server.
const (
	maxHandshake = 128 << 10 // bytes of one message, and of all
	maxRecord    = 16384 + 2048
	minHello     = 512 // some old load balancers hang if the message has 256 to 511 bytes (RFC 7685)
)

// Types of records and of handshake messages (RFC 5246, sections 6.2.1 and 7.4).
const (
	recordChange, recordAlert, recordHandshake, recordData = 20, 21, 22, 23

	tlsHelloRequest, tlsClientHello, tlsServerHello, tlsCertificate, tlsServerKey = 0, 1, 2, 11, 12
	tlsCertificateRequest, tlsHelloDone, tlsClientKey, tlsFinished                = 13, 14, 16, 20
)

// Conn is a connection to a server. It is ready for data after a handshake.
type Conn struct {
	net.Conn
	r *bufio.Reader

	version          uint16 // 0: no server hello came
	suite            oldSuite
	certs            [][]byte // the server's own first
	asked            bool     // the server wants a certificate of ours
	client, server   []byte   // their random numbers
	transcript       []byte
	pending          []byte // of handshake messages
	plain            []byte // data that came and wasn't read yet
	sending, hearing *oldCipher
}

// ErrNotSpoken is returned if the server accepts a cipher suite that Conn doesn't implement.
var ErrNotSpoken = errors.New("cipher suite not implemented")

// New returns a client for a connection on which TLS can start.
func New(conn net.Conn) *Conn {
	return &Conn{Conn: conn, r: bufio.NewReaderSize(conn, maxRecord+5)}
}

// Version returns the version of TLS that the server chose; 0 if no server hello came.
func (o *Conn) Version() uint16 { return o.version }

// Suite returns the number of the cipher suite that the server chose, and its name in OpenSSL.
func (o *Conn) Suite() (id uint16, name string) { return o.suite.id, o.suite.name }

// Certificates returns those that the server sent, its own first.
func (o *Conn) Certificates() [][]byte { return o.certs }

// Handshake starts TLS 1.0 to 1.2. It offers all cipher suites that OpenSSL knows. It returns ErrNotSpoken if the server accepts one that Conn doesn't
// implement, and a tls.AlertError if the server refuses all of them.
func (o *Conn) Handshake(name string) error {
	o.client = make([]byte, 32)
	_, _ = rand.Read(o.client) // never fails: see crypto/rand
	if err := o.write(recordHandshake, o.message(tlsClientHello, o.hello(name))); err != nil {
		return err
	}
	key, err := o.readServer()
	if err != nil {
		return err
	}
	secret, ours, err := o.exchange(key)
	if err != nil {
		return err
	}
	master := o.prf(secret, "master secret", append(slices.Clone(o.client), o.server...), 48)
	sending, hearing, err := o.ciphers(master)
	if err != nil {
		return err
	}
	if o.asked { // there is none
		if err := o.write(recordHandshake, o.message(tlsCertificate, []byte{0, 0, 0})); err != nil {
			return err
		}
	}
	if err := o.write(recordHandshake, o.message(tlsClientKey, ours)); err != nil {
		return err
	}
	if err := o.write(recordChange, []byte{1}); err != nil {
		return err
	}
	o.sending = sending
	if err := o.write(recordHandshake, o.message(tlsFinished, o.prf(master, "client finished", o.digest(), 12))); err != nil {
		return err
	}
	return o.finish(master, hearing)
}

// finish reads the server's last message, which proves that nobody changed the handshake.
func (o *Conn) finish(master []byte, hearing *oldCipher) error {
	typ, data, err := o.record()
	if err == nil && (typ != recordChange || len(data) != 1 || len(o.pending) > 0) {
		err = fmt.Errorf("record %d instead of the end of the handshake", typ)
	}
	if err != nil {
		return err
	}
	o.hearing = hearing
	want := o.prf(master, "server finished", o.digest(), 12)
	kind, got, err := o.next()
	if err == nil && (kind != tlsFinished || !bytes.Equal(got, want)) {
		err = errors.New("the handshake was changed on its way")
	}
	return err
}

// hello returns the body of a client hello.
func (o *Conn) hello(name string) []byte {
	b := binary.BigEndian.AppendUint16(nil, tls.VersionTLS12)
	b = append(append(b, o.client...), 0) // no session
	var suites []byte
	for _, s := range oldSuites() {
		suites = binary.BigEndian.AppendUint16(suites, s.id)
	}
	suites = append(suites, 0x00, 0xff) // secure renegotiation: RFC 5746, section 3.3
	b = append(withLength(b, 2, suites), 1, 0)
	ext := serverName(nil, name)
	// X25519 and the NIST curves. Conn doesn't implement the others (X448, Brainpool, secp256k1), but OpenSSL does.
	ext = extension(ext, 10, withLength(nil, 2, []byte{0, 29, 0, 23, 0, 24, 0, 25, 0, 30, 0, 26, 0, 27, 0, 28, 0, 22}))
	ext = extension(ext, 11, []byte{1, 0})
	ext = extension(ext, 13, withLength(nil, 2, []byte{ // RSA and ECDSA with all SHA, RSA-PSS, Ed25519, DSA
		4, 1, 5, 1, 6, 1, 4, 3, 5, 3, 6, 3, 8, 4, 8, 5, 8, 6, 8, 7, 3, 1, 3, 3, 2, 1, 2, 3, 4, 2, 2, 2,
	}))
	if n := minHello - len(b) - 2 - len(ext) - 4; n >= 0 {
		ext = extension(ext, 21, make([]byte, n))
	}
	return withLength(b, 2, ext)
}

// serverName appends the extension with the name of the server. Addresses are not sent (RFC 6066, section 3).
func serverName(ext []byte, name string) []byte {
	if _, err := netip.ParseAddr(name); err == nil || name == "" {
		return ext
	}
	return extension(ext, 0, withLength(nil, 2, withLength([]byte{0}, 2, []byte(strings.TrimSuffix(name, ".")))))
}

// withLength appends the length of data in n bytes, and then data.
func withLength(b []byte, n int, data []byte) []byte {
	for n--; n >= 0; n-- {
		b = append(b, byte(len(data)>>(8*n)))
	}
	return append(b, data...)
}

func extension(b []byte, id uint16, data []byte) []byte {
	return withLength(binary.BigEndian.AppendUint16(b, id), 2, data)
}

// message returns a handshake message and adds it to the transcript.
func (o *Conn) message(kind byte, body []byte) []byte {
	m := withLength([]byte{kind}, 3, body)
	o.transcript = append(o.transcript, m...)
	return m
}

// readServer reads the server's messages up to its "hello done". It returns the key exchange message, or nil without one.
func (o *Conn) readServer() (key []byte, err error) {
	for {
		kind, body, err := o.next()
		if err != nil {
			return nil, err
		}
		switch {
		case kind == tlsServerHello && o.version == 0:
			err = o.serverHello(body)
		case o.version == 0:
			err = fmt.Errorf("message %d before the server's hello", kind)
		case kind == tlsCertificate:
			o.certs, err = certificateList(body)
		case kind == tlsServerKey:
			key = body
		case kind == tlsCertificateRequest:
			o.asked = true
		case kind == tlsHelloDone:
			return key, nil
		}
		if err != nil {
			return nil, err
		}
	}
}

func (o *Conn) serverHello(b []byte) error {
	if len(b) < 35 || len(b) < 35+int(b[34])+3 {
		return errors.New("a server hello cut short")
	}
	version := binary.BigEndian.Uint16(b)
	rest := b[35+int(b[34]):]
	id := binary.BigEndian.Uint16(rest)
	known := oldSuites()
	i := slices.IndexFunc(known, func(s oldSuite) bool { return s.id == id })
	if version < tls.VersionTLS10 || version > tls.VersionTLS12 || i < 0 || rest[2] != 0 {
		return fmt.Errorf("a server hello with what wasn't offered: version %#04x, suite %#04x", version, id)
	}
	o.version, o.suite, o.server = version, known[i], b[2:34]
	return nil
}

// certificateList splits a certificate message (RFC 5246, section 7.4.2).
func certificateList(b []byte) (certs [][]byte, err error) {
	all, rest, ok := cutLength(b, 3)
	if !ok || len(rest) > 0 {
		return nil, errors.New("a list of certificates cut short")
	}
	for len(all) > 0 {
		var one []byte
		if one, all, ok = cutLength(all, 3); !ok {
			return nil, errors.New("a certificate cut short")
		}
		certs = append(certs, one)
	}
	return certs, nil
}

// cutLength splits b after data that starts with its own length in n bytes.
func cutLength(b []byte, n int) (data, rest []byte, ok bool) {
	if len(b) < n {
		return nil, nil, false
	}
	size := 0
	for _, c := range b[:n] {
		size = size<<8 | int(c)
	}
	if len(b) < n+size {
		return nil, nil, false
	}
	return b[n : n+size], b[n+size:], true
}

// next returns the next handshake message.
func (o *Conn) next() (kind byte, body []byte, err error) {
	for {
		if body, rest, ok := cutLength(o.pending[min(1, len(o.pending)):], 3); ok {
			kind := o.pending[0]
			if kind == tlsHelloRequest {
				o.pending = rest
				continue
			}
			o.transcript = append(o.transcript, o.pending[:4+len(body)]...)
			o.pending = rest
			return kind, body, nil
		}
		typ, data, err := o.record()
		switch {
		case err != nil:
			return 0, nil, err
		case typ != recordHandshake:
			return 0, nil, fmt.Errorf("record %d within the handshake", typ)
		case len(o.pending)+len(data) > maxHandshake, len(o.transcript) > maxHandshake:
			return 0, nil, errors.New("too much else came")
		}
		o.pending = append(o.pending, data...)
	}
}

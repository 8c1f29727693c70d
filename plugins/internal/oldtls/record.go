package oldtls

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/des"
	"crypto/hmac"
	"crypto/md5"
	"crypto/rand"
	"crypto/rc4"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"io"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/plugins/internal/printable"
)

var errRecord = errors.New("can't decrypt a record")

// oldCipher encrypts or decrypts the records of one direction (RFC 5246, section 6.2.3; RFC 5288 for GCM).
type oldCipher struct {
	version uint16
	seq     uint64
	mac     hash.Hash // nil with GCM
	stream  cipher.Stream
	block   cipher.Block
	iv      []byte // the last block of the record before, for TLS 1.0; with GCM the fixed part of the nonce
	aead    cipher.AEAD
}

// header returns the additional data that a record's checksum covers.
func (c *oldCipher) header(typ byte, n int) []byte {
	b := binary.BigEndian.AppendUint64(nil, c.seq)
	c.seq++
	b = binary.BigEndian.AppendUint16(append(b, typ), c.version)
	return binary.BigEndian.AppendUint16(b, uint16(n))
}

func (c *oldCipher) sum(typ byte, data []byte) []byte {
	c.mac.Reset()
	c.mac.Write(c.header(typ, len(data)))
	c.mac.Write(data)
	return c.mac.Sum(nil)
}

func (c *oldCipher) seal(typ byte, data []byte) []byte {
	if c.aead != nil {
		nonce := binary.BigEndian.AppendUint64(nil, c.seq)
		return c.aead.Seal(nonce, append(bytes.Clone(c.iv), nonce...), data, c.header(typ, len(data)))
	}
	data = append(bytes.Clone(data), c.sum(typ, data)...)
	if c.stream != nil {
		c.stream.XORKeyStream(data, data)
		return data
	}
	size := c.block.BlockSize()
	pad := size - len(data)%size
	data = append(data, bytes.Repeat([]byte{byte(pad - 1)}, pad)...)
	var explicit []byte
	if c.version > tls.VersionTLS10 {
		explicit = make([]byte, size)
		_, _ = rand.Read(explicit) // never fails: see crypto/rand
		c.iv = explicit
	}
	cipher.NewCBCEncrypter(c.block, c.iv).CryptBlocks(data, data)
	c.iv = bytes.Clone(data[len(data)-size:])
	return slices.Concat(explicit, data)
}

func (c *oldCipher) open(typ byte, data []byte) ([]byte, error) {
	switch {
	case c.aead != nil:
		if len(data) < 8+c.aead.Overhead() {
			return nil, errRecord
		}
		return c.aead.Open(nil, append(bytes.Clone(c.iv), data[:8]...), data[8:], c.header(typ, len(data)-8-c.aead.Overhead()))
	case c.stream != nil:
		c.stream.XORKeyStream(data, data)
	default:
		size := c.block.BlockSize()
		if c.version > tls.VersionTLS10 && len(data) >= size {
			c.iv, data = data[:size], data[size:]
		}
		if len(data) == 0 || len(data)%size != 0 {
			return nil, errRecord
		}
		last := bytes.Clone(data[len(data)-size:])
		cipher.NewCBCDecrypter(c.block, c.iv).CryptBlocks(data, data)
		c.iv = last
		pad := int(data[len(data)-1]) + 1
		if pad > len(data) {
			return nil, errRecord
		}
		data = data[:len(data)-pad]
	}
	n := len(data) - c.mac.Size()
	if n < 0 || !hmac.Equal(c.sum(typ, data[:n]), data[n:]) {
		return nil, errRecord
	}
	return data[:n], nil
}

// ciphers derives the keys of both directions from the master secret. It returns ErrNotSpoken for unknown ciphers.
func (o *Conn) ciphers(master []byte) (sending, hearing *oldCipher, err error) {
	name := o.suite.name
	key, iv, mac := 16, 16, sha1.New
	switch {
	case strings.Contains(name, "AES256"):
		key = 32
	case strings.Contains(name, "CBC3"):
		key, iv = 24, 8
	case strings.Contains(name, "RC4"):
		iv = 0
	case !strings.Contains(name, "AES128"):
		return nil, nil, ErrNotSpoken
	}
	macSize := 20
	switch {
	case strings.Contains(name, "GCM"):
		iv, macSize = 4, 0
	case strings.HasSuffix(name, "SHA256"):
		mac, macSize = sha256.New, 32
	case strings.HasSuffix(name, "SHA384"):
		mac, macSize = sha512.New384, 48
	case strings.HasSuffix(name, "MD5"):
		mac, macSize = md5.New, 16
	}
	keys := o.prf(master, "key expansion", append(bytes.Clone(o.server), o.client...), 2*(macSize+key+iv))
	take := func(n int) []byte {
		part := keys[:n]
		keys = keys[n:]
		return part
	}
	macs, secrets := [2][]byte{take(macSize), take(macSize)}, [2][]byte{take(key), take(key)}
	var both [2]*oldCipher
	for i := range both {
		c := &oldCipher{version: o.version, iv: take(iv)}
		if macSize > 0 {
			c.mac = hmac.New(mac, macs[i])
		}
		switch {
		case iv == 0:
			c.stream, err = rc4.NewCipher(secrets[i])
		case key == 24:
			c.block, err = des.NewTripleDESCipher(secrets[i])
		default:
			c.block, err = aes.NewCipher(secrets[i])
		}
		if err == nil && macSize == 0 {
			c.aead, err = cipher.NewGCM(c.block)
		}
		if err != nil {
			return nil, nil, err
		}
		both[i] = c
	}
	return both[0], both[1], nil
}

// prf is the pseudorandom function: RFC 5246, section 5, and for older versions RFC 2246, section 5.
func (o *Conn) prf(secret []byte, label string, seed []byte, n int) []byte {
	seed = append([]byte(label), seed...)
	if o.version == tls.VersionTLS12 {
		return expand(o.hash(), secret, seed, n)
	}
	half := (len(secret) + 1) / 2
	out := expand(md5.New, secret[:half], seed, n)
	for i, b := range expand(sha1.New, secret[len(secret)-half:], seed, n) {
		out[i] ^= b
	}
	return out
}

func expand(h func() hash.Hash, secret, seed []byte, n int) (out []byte) {
	mac := hmac.New(h, secret)
	sum := func(parts ...[]byte) []byte {
		mac.Reset()
		for _, p := range parts {
			mac.Write(p)
		}
		return mac.Sum(nil)
	}
	for a := sum(seed); len(out) < n; a = sum(a) {
		out = append(out, sum(a, seed)...)
	}
	return out[:n]
}

// hash returns the hash function that TLS 1.2 and 1.3 use with this suite.
func (o *Conn) hash() func() hash.Hash {
	if strings.HasSuffix(o.suite.name, "SHA384") {
		return sha512.New384
	}
	return sha256.New
}

// digest returns the hash of all handshake messages so far.
func (o *Conn) digest() []byte {
	if o.version >= tls.VersionTLS12 {
		h := o.hash()()
		h.Write(o.transcript)
		return h.Sum(nil)
	}
	old, sum := md5.Sum(o.transcript), sha1.Sum(o.transcript)
	return append(old[:], sum[:]...)
}

// sealed reads the next record as it was sent. It takes only a whole record out of the buffer, so a read can go on after a timeout.
func (o *Conn) sealed() (typ byte, data []byte, err error) {
	const head = 5
	b, err := o.r.Peek(head)
	if err == nil {
		n := int(binary.BigEndian.Uint16(b[3:]))
		if b[0] < recordChange || b[0] > recordData || b[1] != 3 || n > maxRecord {
			return 0, nil, fmt.Errorf("not a TLS record: %s", printable.Quote(string(b)))
		}
		b, err = o.r.Peek(head + n)
	}
	if errors.Is(err, io.EOF) && len(b) > 0 {
		err = io.ErrUnexpectedEOF
	}
	if err != nil {
		return 0, nil, err
	}
	typ, data = b[0], bytes.Clone(b[head:])
	_, err = o.r.Discard(len(b))
	return typ, data, err
}

// record reads the next record. It skips warnings, and returns a fatal alert as a tls.AlertError.
func (o *Conn) record() (typ byte, data []byte, err error) {
	for {
		typ, data, err := o.sealed()
		if err != nil {
			return 0, nil, err
		}
		switch {
		case o.hearing == nil:
		case o.hearing.version < tls.VersionTLS13:
			data, err = o.hearing.open(typ, data)
		case typ == recordChange: // for middleboxes (RFC 8446, appendix D.4)
			continue
		default:
			typ, data, err = o.hearing.open13(data)
		}
		if err != nil {
			return 0, nil, err
		}
		const warning, closeNotify = 1, 0
		switch {
		case typ != recordAlert:
			return typ, data, nil
		case len(data) != 2:
			return 0, nil, errors.New("a broken alert")
		case data[1] == closeNotify:
			return 0, nil, io.EOF
		case data[0] != warning:
			return 0, nil, tls.AlertError(data[1])
		}
	}
}

func (o *Conn) write(typ byte, data []byte) error {
	version := min(max(o.version, tls.VersionTLS10), tls.VersionTLS12)
	switch {
	case o.sending == nil:
	case o.sending.version < tls.VersionTLS13:
		data = o.sending.seal(typ, data)
	default:
		typ, data = recordData, o.sending.seal13(typ, data)
	}
	_, err := o.Conn.Write(withLength(binary.BigEndian.AppendUint16([]byte{typ}, version), 2, data))
	return err
}

// Read implements io.Reader.
func (o *Conn) Read(p []byte) (int, error) {
	for len(o.plain) == 0 {
		typ, data, err := o.record()
		if err != nil {
			return 0, err
		}
		if typ == recordData { // requests for another handshake are ignored
			o.plain = data
		}
	}
	n := copy(p, o.plain)
	o.plain = o.plain[n:]
	return n, nil
}

// Write implements io.Writer.
func (o *Conn) Write(p []byte) (n int, err error) {
	const most = 16384
	for len(p) > 0 && err == nil {
		part := p[:min(len(p), most)]
		if err = o.write(recordData, part); err == nil {
			n += len(part)
		}
		p = p[len(part):]
	}
	return n, err
}

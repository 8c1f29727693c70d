package oldtls

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/ecdh"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/rand"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"hash"
	"slices"
)

// tlsEncryptedExtensions and tlsCertificateVerify are messages of TLS 1.3 only (RFC 8446, section 4).
const tlsEncryptedExtensions, tlsCertificateVerify = 8, 15

// Handshake13 starts TLS 1.3 (RFC 8446). It is for servers that speak nothing older and whose certificate crypto/x509 can't parse.
// It returns ErrNotSpoken if the server wants anything but X25519 and AES.
func (o *Conn) Handshake13(name string) error {
	o.client = make([]byte, 32)
	_, _ = rand.Read(o.client) // never fails: see crypto/rand
	key, err := ecdh.X25519().GenerateKey(rand.Reader)
	if err != nil {
		return err
	}
	if err := o.write(recordHandshake, o.message(tlsClientHello, o.hello13(name, key))); err != nil {
		return err
	}
	kind, body, err := o.next()
	if err == nil && kind != tlsServerHello {
		err = errKey
	}
	if err != nil {
		return err
	}
	share, err := o.serverHello13(body)
	if err != nil {
		return err
	}
	far, err := ecdh.X25519().NewPublicKey(share)
	if err != nil {
		return err
	}
	shared, err := key.ECDH(far)
	if err != nil {
		return err
	}
	return o.finish13(o.extract(o.derive(o.extract(nil, nil), "derived", nil), shared))
}

// finish13 reads the encrypted part of the server's messages and answers it. secret is the handshake secret.
func (o *Conn) finish13(secret []byte) error {
	seen := o.digest()
	ours, theirs := o.derive(secret, "c hs traffic", seen), o.derive(secret, "s hs traffic", seen)
	var err error
	if o.hearing, err = o.cipher13(theirs); err != nil {
		return err
	}
	for done := false; !done; {
		seen = o.digest()
		kind, body, err := o.next()
		if err != nil {
			return err
		}
		switch kind {
		case tlsEncryptedExtensions:
		case tlsCertificateRequest:
			o.asked = true
		case tlsCertificate:
			err = o.certificates13(body)
		case tlsCertificateVerify:
			err = o.verify13(body, seen)
		case tlsFinished:
			if done = hmac.Equal(body, o.finished13(theirs, seen)); !done {
				err = errKey
			}
		default:
			err = errKey
		}
		if err != nil {
			return err
		}
	}
	master, seen := o.extract(o.derive(secret, "derived", nil), nil), o.digest()
	if o.sending, err = o.cipher13(ours); err != nil {
		return err
	}
	if o.asked { // there is none
		if err := o.write(recordHandshake, o.message(tlsCertificate, []byte{0, 0, 0, 0})); err != nil {
			return err
		}
	}
	if err := o.write(recordHandshake, o.message(tlsFinished, o.finished13(ours, o.digest()))); err != nil {
		return err
	}
	if o.sending, err = o.cipher13(o.derive(master, "c ap traffic", seen)); err == nil {
		o.hearing, err = o.cipher13(o.derive(master, "s ap traffic", seen))
	}
	return err
}

// hello13 returns the body of a client hello.
func (o *Conn) hello13(name string, key *ecdh.PrivateKey) []byte {
	b := binary.BigEndian.AppendUint16(nil, tls.VersionTLS12)
	b = withLength(append(b, o.client...), 1, o.client) // middleboxes expect a session
	b = append(b, 0, 4, 0x13, 0x02, 0x13, 0x01, 1, 0)   // AES-256-GCM and AES-128-GCM, no compression
	ext := serverName(nil, name)
	ext = extension(ext, 10, withLength(nil, 2, []byte{0, 29}))
	ext = extension(ext, 13, withLength(nil, 2, []byte{4, 3, 5, 3, 6, 3, 8, 4, 8, 5, 8, 6, 8, 7, 4, 1, 5, 1, 6, 1}))
	ext = extension(ext, 43, []byte{2, 3, 4})
	ext = extension(ext, 51, withLength(nil, 2, withLength([]byte{0, 29}, 2, key.PublicKey().Bytes())))
	return withLength(b, 2, ext)
}

// serverHello13 returns the server's public key.
func (o *Conn) serverHello13(b []byte) (share []byte, err error) {
	if len(b) < 35 || len(b) < 35+int(b[34])+3 {
		return nil, errKey
	}
	rest := b[35+int(b[34]):]
	switch binary.BigEndian.Uint16(rest) {
	case tls.TLS_AES_128_GCM_SHA256:
		o.suite = oldSuite{tls.TLS_AES_128_GCM_SHA256, "AES128-GCM-SHA256"}
	case tls.TLS_AES_256_GCM_SHA384:
		o.suite = oldSuite{tls.TLS_AES_256_GCM_SHA384, "AES256-GCM-SHA384"}
	default:
		return nil, ErrNotSpoken
	}
	extensions, _, _ := cutLength(rest[3:], 2)
	for len(extensions) >= 4 {
		id := binary.BigEndian.Uint16(extensions)
		data, more, ok := cutLength(extensions[2:], 2)
		if !ok {
			return nil, errKey
		}
		extensions = more
		switch {
		case id == 43 && slices.Equal(data, []byte{3, 4}):
			o.version = tls.VersionTLS13
		case id == 51 && len(data) > 4:
			share = data[4:]
		}
	}
	if o.version != tls.VersionTLS13 || share == nil {
		return nil, ErrNotSpoken // another group, for one
	}
	return share, nil
}

// certificates13 splits a certificate message. Each certificate has extensions after it.
func (o *Conn) certificates13(b []byte) error {
	_, b, ok := cutLength(b, 1)
	all, _, ok2 := cutLength(b, 3)
	for ok = ok && ok2; ok && len(all) > 0; {
		var one []byte
		if one, all, ok = cutLength(all, 3); ok {
			o.certs = append(o.certs, one)
			_, all, ok = cutLength(all, 2)
		}
	}
	if !ok {
		return errors.New("a list of certificates cut short")
	}
	return nil
}

// verify13 verifies the signature of the handshake so far with the key of the certificate (RFC 8446, section 4.4.3).
func (o *Conn) verify13(b, seen []byte) error {
	if len(b) < 2 {
		return errKey
	}
	signature, _, ok := cutLength(b[2:], 2)
	if !ok {
		return errKey
	}
	text := slices.Repeat([]byte{' '}, 64)
	text = append(append(text, "TLS 1.3, server CertificateVerify\x00"...), seen...)
	return o.verifySignature(tls.SignatureScheme(binary.BigEndian.Uint16(b)), text, signature)
}

func (o *Conn) extract(salt, secret []byte) []byte {
	if secret == nil {
		secret = make([]byte, o.hash()().Size())
	}
	key, _ := hkdf.Extract(o.hash(), secret, salt) // fails only in FIPS mode, for short keys
	return key
}

// derive is "Derive-Secret" with the digest of the messages; nil stands for no messages (RFC 8446, section 7.1).
func (o *Conn) derive(secret []byte, label string, seen []byte) []byte {
	if seen == nil {
		seen = o.hash()().Sum(nil)
	}
	return expandLabel(o.hash(), secret, label, seen, len(seen))
}

func expandLabel(h func() hash.Hash, secret []byte, label string, context []byte, n int) []byte {
	info := withLength(binary.BigEndian.AppendUint16(nil, uint16(n)), 1, []byte("tls13 "+label))
	key, _ := hkdf.Expand(h, secret, string(withLength(info, 1, context)), n) // fails only in FIPS mode, for short keys
	return key
}

func (o *Conn) finished13(secret, seen []byte) []byte {
	mac := hmac.New(o.hash(), expandLabel(o.hash(), secret, "finished", nil, len(seen)))
	mac.Write(seen)
	return mac.Sum(nil)
}

func (o *Conn) cipher13(secret []byte) (*oldCipher, error) {
	size := 16
	if o.suite.id == tls.TLS_AES_256_GCM_SHA384 {
		size = 32
	}
	block, err := aes.NewCipher(expandLabel(o.hash(), secret, "key", nil, size))
	if err != nil {
		return nil, err
	}
	aead, err := cipher.NewGCM(block)
	return &oldCipher{version: tls.VersionTLS13, aead: aead, iv: expandLabel(o.hash(), secret, "iv", nil, 12)}, err
}

// nonce13 returns the nonce of the next record, and the data that its checksum covers.
func (c *oldCipher) nonce13(n int) (nonce, header []byte) {
	nonce = slices.Clone(c.iv)
	for i, b := range binary.BigEndian.AppendUint64(nil, c.seq) {
		nonce[4+i] ^= b
	}
	c.seq++
	return nonce, binary.BigEndian.AppendUint16([]byte{recordData, 3, 3}, uint16(n))
}

func (c *oldCipher) seal13(typ byte, data []byte) []byte {
	nonce, header := c.nonce13(len(data) + 1 + c.aead.Overhead())
	return c.aead.Seal(nil, nonce, append(slices.Clone(data), typ), header)
}

// open13 also returns the type of the record. It is encrypted, at the end, and zeros may follow it.
func (c *oldCipher) open13(data []byte) (typ byte, plain []byte, err error) {
	nonce, header := c.nonce13(len(data))
	plain, err = c.aead.Open(nil, nonce, data, header)
	for len(plain) > 0 && plain[len(plain)-1] == 0 {
		plain = plain[:len(plain)-1]
	}
	if err != nil || len(plain) == 0 {
		return 0, nil, errRecord
	}
	return plain[len(plain)-1], plain[:len(plain)-1], nil
}

package oldtls

import (
	"crypto"
	"crypto/ecdh"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha1"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"math/big"
	"slices"
	"strings"
)

// Sizes of Diffie-Hellman groups, in bits. Larger ones would take too much processor time.
const (
	minGroup = 256
	maxGroup = 16384
)

var errKey = errors.New("invalid key exchange")

// exchange computes the shared secret from the server's key exchange message, and returns it with our own message. It returns
// ErrNotSpoken for key exchanges that Conn doesn't implement.
func (o *Conn) exchange(theirs []byte) (secret, ours []byte, err error) {
	name := o.suite.name
	anonymous := strings.HasPrefix(name, "ADH-") || strings.HasPrefix(name, "AECDH-")
	unknown := func(s string) bool { return strings.Contains(name, s) }
	switch {
	case slices.ContainsFunc([]string{"PSK", "SRP", "DSS", "NULL", "CCM", "ARIA", "CAMELLIA", "CHACHA", "IDEA", "SEED", "DES-CBC-"}, unknown):
		return nil, nil, ErrNotSpoken
	case strings.HasPrefix(name, "DHE-"), strings.HasPrefix(name, "ADH-"):
		secret, ours, theirs, err = exchangeDH(theirs)
	case strings.HasPrefix(name, "ECDHE-"), strings.HasPrefix(name, "AECDH-"):
		secret, ours, theirs, err = exchangeECDH(theirs)
	default:
		return o.encryptSecret()
	}
	if err == nil && !anonymous {
		err = o.signed(theirs)
	}
	return secret, ours, err
}

// exchangeDH implements Diffie-Hellman in a group that the server chooses. signed is the result of signedPart.
func exchangeDH(b []byte) (secret, ours []byte, signed []byte, err error) {
	var n [3]*big.Int // the prime, the generator, the server's half
	rest := b
	for i := range n {
		part, more, ok := cutLength(rest, 2)
		if !ok {
			return nil, nil, nil, errKey
		}
		n[i], rest = new(big.Int).SetBytes(part), more
	}
	if n[0].BitLen() < minGroup || n[0].BitLen() > maxGroup || n[0].Bit(0) == 0 || n[2].BitLen() < 2 || n[2].Cmp(n[0]) >= 0 {
		return nil, nil, nil, errKey
	}
	random := make([]byte, 64)
	_, _ = rand.Read(random) // never fails: see crypto/rand
	x := new(big.Int).SetBytes(random)
	ours = withLength(nil, 2, new(big.Int).Exp(n[1], x, n[0]).Bytes())
	return new(big.Int).Exp(n[2], x, n[0]).Bytes(), ours, signedPart(b, rest), nil
}

// signedPart returns the length of the signed data, the data, and its signature.
func signedPart(all, signature []byte) []byte {
	return append(withLength(nil, 3, all[:len(all)-len(signature)]), signature...)
}

func exchangeECDH(b []byte) (secret, ours []byte, signed []byte, err error) {
	const named = 3
	if len(b) < 4 || b[0] != named {
		return nil, nil, nil, errKey
	}
	var curve ecdh.Curve
	switch tls.CurveID(binary.BigEndian.Uint16(b[1:])) {
	case tls.X25519:
		curve = ecdh.X25519()
	case tls.CurveP256:
		curve = ecdh.P256()
	case tls.CurveP384:
		curve = ecdh.P384()
	case tls.CurveP521:
		curve = ecdh.P521()
	default:
		return nil, nil, nil, ErrNotSpoken
	}
	point, rest, ok := cutLength(b[3:], 1)
	if !ok {
		return nil, nil, nil, errKey
	}
	far, err := curve.NewPublicKey(point)
	if err != nil {
		return nil, nil, nil, err
	}
	key, err := curve.GenerateKey(rand.Reader)
	if err != nil {
		return nil, nil, nil, err
	}
	secret, err = key.ECDH(far)
	return secret, withLength(nil, 1, key.PublicKey().Bytes()), signedPart(b, rest), err
}

// leafKey returns the public key of the server's certificate.
func (o *Conn) leafKey() (crypto.PublicKey, error) {
	if len(o.certs) == 0 {
		return nil, errors.New("no certificate came")
	}
	cert, _, err := ReadCertificate(o.certs[0])
	if err != nil || cert.PublicKey == nil {
		return nil, ErrNotSpoken
	}
	return cert.PublicKey, nil
}

// encryptSecret implements the RSA key exchange: it encrypts a random secret with the server's key (RFC 5246, section 7.4.7.1;
// RFC 8017, section 7.2.1). crypto/rsa refuses the short keys of some devices.
func (o *Conn) encryptSecret() (secret, ours []byte, err error) {
	public, err := o.leafKey()
	if err != nil {
		return nil, nil, err
	}
	key, ok := public.(*rsa.PublicKey)
	if !ok || key.Size() < 48+11 || key.N.BitLen() > maxGroup {
		return nil, nil, errKey
	}
	secret = binary.BigEndian.AppendUint16(nil, tls.VersionTLS12) // the version in our hello
	secret = append(secret, make([]byte, 46)...)
	_, _ = rand.Read(secret[2:]) // never fails: see crypto/rand
	block := make([]byte, key.Size()-len(secret))
	_, _ = rand.Read(block)
	for i := range block {
		block[i] |= 1 // the padding must not contain 0
	}
	block[0], block[1], block[len(block)-1] = 0, 2, 0
	m := new(big.Int).SetBytes(slices.Concat(block, secret))
	m.Exp(m, big.NewInt(int64(key.E)), key.N)
	return secret, withLength(nil, 2, m.FillBytes(make([]byte, key.Size()))), nil
}

// signed verifies the signature of the key exchange with the key of the certificate (RFC 5246, section 7.4.3).
func (o *Conn) signed(b []byte) error {
	params, rest, _ := cutLength(b, 3)
	scheme := tls.SignatureScheme(0)
	if o.version == tls.VersionTLS12 {
		if len(rest) < 2 {
			return errKey
		}
		scheme, rest = tls.SignatureScheme(binary.BigEndian.Uint16(rest)), rest[2:]
	}
	signature, _, ok := cutLength(rest, 2)
	if !ok {
		return errKey
	}
	return o.verifySignature(scheme, slices.Concat(o.client, o.server, params), signature)
}

// verifySignature verifies a signature with the key of the certificate. The scheme is 0 before TLS 1.2.
func (o *Conn) verifySignature(scheme tls.SignatureScheme, all, signature []byte) error {
	public, err := o.leafKey()
	if err != nil {
		return err
	}
	hash := map[byte]crypto.Hash{2: crypto.SHA1, 3: crypto.SHA224, 4: crypto.SHA256, 5: crypto.SHA384, 6: crypto.SHA512}[byte(scheme>>8)]
	if scheme>>8 == 8 { // RSA-PSS; Ed25519 has none
		hash = map[tls.SignatureScheme]crypto.Hash{tls.PSSWithSHA256: crypto.SHA256, tls.PSSWithSHA384: crypto.SHA384, tls.PSSWithSHA512: crypto.SHA512}[scheme]
	}
	var good bool
	switch key := public.(type) {
	case *rsa.PublicKey:
		good = signedRSA(key, scheme, hash, all, signature)
	case *ecdsa.PublicKey:
		if scheme == 0 {
			hash = crypto.SHA1
		}
		good = hash != 0 && ecdsa.VerifyASN1(key, digestOf(hash, all), signature)
	case ed25519.PublicKey:
		good = ed25519.Verify(key, all, signature)
	default:
		return ErrNotSpoken
	}
	if !good {
		return errors.New("the signature of the key exchange is wrong")
	}
	return nil
}

func signedRSA(key *rsa.PublicKey, scheme tls.SignatureScheme, hash crypto.Hash, all, signature []byte) bool {
	switch {
	case scheme == 0: // TLS 1.1 and older: MD5 and SHA-1 together
		old, sum := digestOf(crypto.MD5, all), sha1.Sum(all)
		return rsa.VerifyPKCS1v15(key, crypto.MD5SHA1, append(old, sum[:]...), signature) == nil
	case hash == 0:
		return false
	case scheme>>8 == 8:
		return rsa.VerifyPSS(key, hash, digestOf(hash, all), signature, nil) == nil
	}
	return rsa.VerifyPKCS1v15(key, hash, digestOf(hash, all), signature) == nil
}

func digestOf(hash crypto.Hash, data []byte) []byte {
	h := hash.New()
	h.Write(data)
	return h.Sum(nil)
}

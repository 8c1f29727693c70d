package oldtls

import (
	"bytes"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"errors"
	"slices"
	"strings"
	"time"
)

// maxExtensions limits the extensions that are read from one certificate.
const maxExtensions = 50

var errNoCertificate = errors.New("not a certificate")

// ReadCertificate parses a certificate as tolerantly as OpenSSL does. crypto/x509 refuses a whole certificate because of one
// invalid name in it. ReadCertificate leaves out the parts that crypto/x509 refuses, and returns the reason as odd. Dates,
// names and the signature are checked as for any other certificate; the signature covers the original bytes.
func ReadCertificate(der []byte) (cert *x509.Certificate, odd, err error) {
	cert, odd = x509.ParseCertificate(der)
	if odd == nil {
		return cert, nil, nil
	}
	parts, ok := cutCertificate(der)
	if !ok {
		return nil, nil, errNoCertificate
	}
	if cert = parts.read(); cert == nil {
		return nil, nil, odd
	}
	return cert, odd, nil
}

// certificateParts are the fields of a certificate (RFC 5280, section 4.1), each with its tag and length.
type certificateParts struct {
	whole, tbs, algorithm, signature []byte
	issuer, validity, subject, key   []byte
	extensions                       [][]byte
}

// Tags of ASN.1 (X.690, section 8).
const (
	derBool, derInteger, derOctets, derOID = 0x01, 0x02, 0x04, 0x06
	derUTCTime, derTime, derSequence       = 0x17, 0x18, 0x30
	derVersion, derExtensions              = 0xa0, 0xa3
	derDNSName, derIPAddress               = 0x82, 0x87
)

// cutDER splits the first element off b. It accepts lengths that are encoded in more bytes than necessary.
func cutDER(b []byte) (tag byte, inside, whole, rest []byte, ok bool) {
	if len(b) < 2 || b[0]&0x1f == 0x1f {
		return 0, nil, nil, nil, false
	}
	size := 0
	if b[1] > 0x80 {
		size = int(b[1] & 0x7f)
	}
	if b[1] == 0x80 || size > 3 || len(b) < 2+size {
		return 0, nil, nil, nil, false
	}
	n := int(b[1])
	if size > 0 {
		n = 0
		for _, c := range b[2 : 2+size] {
			n = n<<8 | int(c)
		}
	}
	if end := 2 + size + n; end <= len(b) {
		return b[0], b[2+size : end], b[:end], b[end:], true
	}
	return 0, nil, nil, nil, false
}

// putDER returns an element that contains the parts.
func putDER(tag byte, parts ...[]byte) []byte {
	inside := slices.Concat(parts...)
	switch n := len(inside); {
	case n < 0x80:
		return append([]byte{tag, byte(n)}, inside...)
	case n < 0x100:
		return append([]byte{tag, 0x81, byte(n)}, inside...)
	case n < 0x10000:
		return withLength([]byte{tag, 0x82}, 2, inside)
	}
	return withLength([]byte{tag, 0x83}, 3, inside)
}

// elements splits the content of an element.
func elements(inside []byte) (all [][]byte) {
	for len(inside) > 0 {
		_, _, whole, rest, ok := cutDER(inside)
		if !ok {
			return all
		}
		all, inside = append(all, whole), rest
	}
	return all
}

func cutCertificate(der []byte) (p certificateParts, ok bool) {
	_, inside, whole, _, ok := cutDER(der)
	top := elements(inside)
	if !ok || len(top) < 3 || top[0][0] != derSequence {
		return p, false
	}
	p.whole, p.tbs, p.algorithm, p.signature = whole, top[0], top[1], top[2]
	_, inside, _, _, _ = cutDER(p.tbs) // it was cut before
	parts := elements(inside)
	if len(parts) > 0 && parts[0][0] == derVersion {
		parts = parts[1:]
	}
	if len(parts) < 6 { // number, algorithm, issuer, validity, subject, key
		return p, false
	}
	p.issuer, p.validity, p.subject, p.key = parts[2], parts[3], parts[4], parts[5]
	for _, more := range parts[6:] {
		if more[0] == derExtensions {
			_, inside, _, _, _ = cutDER(more)
			_, inside, _, _, _ = cutDER(inside)
			p.extensions = elements(inside)
		}
	}
	p.extensions = p.extensions[:min(len(p.extensions), maxExtensions)]
	return p, true
}

// parse builds a certificate from these fields and parses it. It returns nil if crypto/x509 refuses it.
func (p certificateParts) parse(issuer, validity, subject, key []byte, extensions [][]byte) *x509.Certificate {
	tbs := [][]byte{putDER(derVersion, []byte{derInteger, 1, 2}), {derInteger, 1, 1}, p.algorithm, issuer, validity, subject, key}
	if len(extensions) > 0 {
		tbs = append(tbs, putDER(derExtensions, putDER(derSequence, extensions...)))
	}
	cert, err := x509.ParseCertificate(putDER(derSequence, putDER(derSequence, tbs...), p.algorithm, p.signature))
	if err != nil {
		return nil
	}
	return cert
}

// read returns a certificate with all parts that crypto/x509 accepts. It returns nil if the dates are unreadable.
func (p certificateParts) read() *x509.Certificate {
	nobody := []byte{derSequence, 0}
	issuer, validity, subject, key := nobody, validityOf(p.validity), nobody, p.key
	cert := p.parse(issuer, validity, subject, key, nil)
	unreadable := cert == nil
	if unreadable { // a placeholder, so that the rest can be parsed: every 32 bytes are an Ed25519 key
		key = putDER(derSequence, putDER(derSequence, []byte{derOID, 3, 0x2b, 0x65, 0x70}), append([]byte{0x03, 33, 0}, make([]byte, 32)...))
		cert = p.parse(issuer, validity, subject, key, nil)
	}
	if cert == nil {
		return nil
	}
	try := func(issuer, subject []byte, extensions [][]byte) bool {
		better := p.parse(issuer, validity, subject, key, extensions)
		if better != nil {
			cert = better
		}
		return better != nil
	}
	if try(p.issuer, subject, nil) {
		issuer = p.issuer
	}
	if try(issuer, p.subject, nil) {
		subject = p.subject
	}
	var good [][]byte
	var unhandled []asn1.ObjectIdentifier
	for _, e := range p.extensions {
		if try(issuer, subject, append(slices.Clip(good), e)) {
			good = append(good, e)
			continue
		}
		id, names, critical := readExtension(e)
		if names != nil && try(issuer, subject, append(slices.Clip(good), names)) {
			good = append(good, names)
		} else if critical { // a client that can't read it must refuse the certificate
			unhandled = append(unhandled, id)
		}
	}
	cert.Raw, cert.RawTBSCertificate, cert.RawIssuer, cert.RawSubject = p.whole, p.tbs, p.issuer, p.subject
	cert.UnhandledCriticalExtensions = append(cert.UnhandledCriticalExtensions, unhandled...)
	if bytes.Equal(issuer, nobody) {
		cert.Issuer = looseName(p.issuer)
	}
	if bytes.Equal(subject, nobody) {
		cert.Subject = looseName(p.subject)
	}
	if unreadable {
		cert.PublicKey, cert.PublicKeyAlgorithm = nil, x509.UnknownPublicKeyAlgorithm
	}
	return cert
}

// readExtension returns the id of an extension and whether it is critical. For subject alternative names it also returns a
// copy of the extension that contains only the valid DNS names and IP addresses.
func readExtension(e []byte) (id asn1.ObjectIdentifier, names []byte, critical bool) {
	_, inside, _, _, _ := cutDER(e)
	parts := elements(inside)
	if len(parts) < 2 {
		return nil, nil, false
	}
	if _, err := asn1.Unmarshal(parts[0], &id); err != nil {
		id = nil
	}
	critical = len(parts) > 2 && parts[1][0] == derBool && parts[1][len(parts[1])-1] != 0
	if !id.Equal(asn1.ObjectIdentifier{2, 5, 29, 17}) {
		return id, nil, critical
	}
	_, value, _, _, _ := cutDER(parts[len(parts)-1])
	_, value, _, _, _ = cutDER(value)
	var good [][]byte
	for _, name := range elements(value) {
		_, text, _, _, _ := cutDER(name)
		ascii := !slices.ContainsFunc(text, func(c byte) bool { return c <= ' ' || c > '~' })
		if name[0] == derDNSName && ascii || name[0] == derIPAddress && (len(text) == 4 || len(text) == 16) {
			good = append(good, name)
		}
	}
	return id, putDER(derSequence, parts[0], putDER(derOctets, putDER(derSequence, good...))), critical
}

// validityOf rewrites the two dates in the form that crypto/x509 accepts. Some devices omit the seconds or add a time zone.
func validityOf(validity []byte) []byte {
	_, inside, _, _, _ := cutDER(validity)
	times := elements(inside)
	if len(times) != 2 {
		return validity
	}
	var anew [2][]byte
	for i, t := range times {
		at, ok := looseTime(t)
		if !ok {
			return validity
		}
		anew[i] = putDER(derTime, []byte(at.UTC().Format("20060102150405Z")))
	}
	return putDER(derSequence, anew[0], anew[1])
}

func looseTime(t []byte) (time.Time, bool) {
	_, text, _, _, _ := cutDER(t)
	s := strings.TrimSpace(string(text))
	if t[0] == derUTCTime && len(s) > 1 { // two digits of the year: RFC 5280, section 4.1.2.5.1
		if s[0] >= '5' {
			s = "19" + s
		} else {
			s = "20" + s
		}
	}
	for _, layout := range []string{"20060102150405Z0700", "200601021504Z0700", "20060102150405", "20060102150405.999Z0700"} {
		if at, err := time.Parse(layout, s); err == nil {
			return at, true
		}
	}
	return time.Time{}, false
}

// looseName returns the common name and the organisation of an invalid name, for messages.
func looseName(name []byte) (n pkix.Name) {
	_, inside, _, _, _ := cutDER(name)
	for _, set := range elements(inside) {
		_, inside, _, _, _ := cutDER(set)
		for _, attribute := range elements(inside) {
			_, inside, _, _, _ := cutDER(attribute)
			parts := elements(inside)
			if len(parts) != 2 {
				continue
			}
			_, value, _, _, _ := cutDER(parts[1])
			switch {
			case bytes.Equal(parts[0], []byte{derOID, 3, 0x55, 4, 3}):
				n.CommonName = string(value)
			case bytes.Equal(parts[0], []byte{derOID, 3, 0x55, 4, 10}):
				n.Organization = append(n.Organization, string(value))
			}
		}
	}
	return n
}

package key

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/nats-io/jwt/v2"
	"github.com/nats-io/nkeys"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Credential identifies a client: a credentials file proves it to a member.
type Credential struct {
	Kind    events.CredentialKind
	Name    string    // valid by events.ValidateNode
	User    string    // the public key that it was made for; no two are the same
	Issued  time.Time // whole seconds
	Expires time.Time // zero: never
	KeyID   string    // fingerprint of the cluster key it was made with

	Site      string // the site of a remote prober; empty: it is not bound to one
	SiteProof string // see SiteProof

	Basis Basis // counts only for an operator
}

// Limits of what an unknown client may send, in bytes. Our credentials have some 600; the server reads lines of 4 KiB.
const (
	maxToken     = 4 << 10
	maxSignature = 256
	maxCreds     = 64 << 10
)

// Mint makes a credential with the key in use. It returns the text of a file that any NATS client accepts as its
// credentials. The file ends with the certificate of the clients' authority, so clients can use it for that, too. A zero
// expires means never. The credential is issued at now.
func (r *Ring) Mint(kind events.CredentialKind, name string, now, expires time.Time) (file []byte, c Credential, err error) {
	file, c, err = r.mint(kind, name, "", now, expires)
	if err != nil {
		return nil, Credential{}, fmt.Errorf("make a credential: %w", err)
	}
	return file, c, nil
}

// MintAt makes a credential for a remote prober that is bound to a site.
func (r *Ring) MintAt(name, site string, now, expires time.Time) (file []byte, c Credential, err error) {
	if err := events.ValidateSite(site); err != nil {
		return nil, Credential{}, fmt.Errorf("make a credential: %w", err)
	}
	file, c, err = r.mint(events.CredentialProber, name, site, now, expires)
	if err != nil {
		return nil, Credential{}, fmt.Errorf("make a credential: %w", err)
	}
	return file, c, nil
}

func (r *Ring) mint(kind events.CredentialKind, name, site string, now, expires time.Time, tags ...string) ([]byte, Credential, error) {
	none := Credential{}
	k, err := r.inUse()
	if err != nil {
		return nil, none, err
	}
	if err := events.ValidateCredential(kind, name); err != nil {
		return nil, none, err
	}
	if !expires.IsZero() && !expires.After(now) {
		return nil, none, fmt.Errorf("it would expire at %s, which is past", expires.UTC().Format(time.RFC3339))
	}
	user, err := nkeys.CreateUser()
	if err != nil {
		return nil, none, err
	}
	defer user.Wipe()
	public, err := user.PublicKey()
	if err != nil {
		return nil, none, err
	}
	seed, err := user.Seed()
	if err != nil {
		return nil, none, err
	}
	claims := jwt.NewUserClaims(public)
	claims.Name = string(kind) + "." + name
	claims.Tags.Add(tags...)
	if site != "" {
		claims.Tags.Add(k.siteTags(name, site)...)
	}
	if !expires.IsZero() {
		claims.Expires = expires.Unix()
	}
	token, err := encodeAt(claims, k.account, now)
	if err != nil {
		return nil, none, err
	}
	c := credential(claims)
	return encodeCreds(c, token, seed, k.clients.cert), c, nil
}

// encodeAt returns claims as a token that was issued at a time. The library always takes the machine's clock, so the token is signed again.
func encodeAt(claims *jwt.UserClaims, issuer nkeys.KeyPair, issued time.Time) (string, error) {
	token, err := claims.Encode(issuer)
	if err != nil || claims.IssuedAt == issued.Unix() {
		return token, err
	}
	claims.IssuedAt = issued.Unix()
	payload, err := json.Marshal(claims)
	if err != nil {
		return "", err
	}
	header, _, _ := strings.Cut(token, ".")
	signed := header + "." + base64.RawURLEncoding.EncodeToString(payload)
	signature, err := issuer.Sign([]byte(signed))
	if err != nil {
		return "", err
	}
	return signed + "." + base64.RawURLEncoding.EncodeToString(signature), nil
}

// credential returns the content of claims.
func credential(claims *jwt.UserClaims) Credential {
	kind, name, _ := strings.Cut(claims.Name, ".")
	c := Credential{
		Kind: events.CredentialKind(kind), Name: name, User: claims.Subject,
		Issued: time.Unix(claims.IssuedAt, 0).UTC(), KeyID: fingerprint(claims.Issuer),
	}
	if claims.Expires != 0 {
		c.Expires = time.Unix(claims.Expires, 0).UTC()
	}
	c.readSite(claims.Tags)
	c.Basis = basisIn(claims.Tags)
	return c
}

// Why a credential is refused. These errors are for the log: the client only learns that it was refused.
var (
	ErrExpired = errors.New("the credential has expired")
	ErrIssuer  = errors.New("the credential was made with a cluster key that is not accepted here")
)

// Verify checks what a client presented when it connected: a token, and the signature of the client's nonce, made with the
// key that the token was made for. It refuses tokens of other keys, expired ones, and those that need no signature. It
// doesn't know who was revoked. With ErrExpired it also returns the credential, because that is proved; with any other error
// it returns none.
func (r *Ring) Verify(token, signature string, nonce []byte, now time.Time) (Credential, error) {
	c, err := r.verify(token, signature, nonce, now)
	if err != nil {
		return c, fmt.Errorf("verify a credential: %w", err)
	}
	return c, nil
}

func (r *Ring) verify(token, signature string, nonce []byte, now time.Time) (Credential, error) {
	none := Credential{}
	switch {
	case token == "" || signature == "":
		return none, errors.New("none was presented")
	case len(token) > maxToken || len(signature) > maxSignature:
		return none, errors.New("it is too long")
	case len(nonce) == 0:
		return none, errors.New("there was no nonce to sign")
	}
	claims, err := jwt.DecodeUserClaims(token) // checks the signature of the issuer that it names
	if err != nil {
		return none, errors.New("it can't be read, or was tampered with")
	}
	if !r.issued(claims.Issuer) {
		return none, ErrIssuer
	}
	if claims.BearerToken || claims.IssuerAccount != "" {
		return none, errors.New("it is not of the form that dmonitor makes")
	}
	c := credential(claims)
	if err := events.ValidateCredential(c.Kind, c.Name); err != nil {
		return none, err
	}
	sig, err := base64.RawURLEncoding.DecodeString(signature)
	if err != nil {
		if sig, err = base64.StdEncoding.DecodeString(signature); err != nil { // as some clients send it
			return none, errors.New("the signature is not base64")
		}
	}
	user, err := nkeys.FromPublicKey(c.User)
	if err != nil {
		return none, errors.New("it was made for something that is no user's key")
	}
	if err := user.Verify(nonce, sig); err != nil {
		return none, errors.New("the nonce was not signed by the key that it was made for")
	}
	if !c.Expires.IsZero() && !now.Before(c.Expires) {
		return c, ErrExpired
	}
	return c, nil
}

func (r *Ring) issued(issuer string) bool {
	if r != nil {
		for _, k := range r.keys {
			if k.issuer == issuer {
				return true
			}
		}
	}
	return false
}

// Creds is the content of a credentials file.
type Creds struct {
	Credential        // as in the file; only a member can verify it
	token      string // as presented
	seed       []byte
	roots      []*x509.Certificate
}

// OpenCreds reads a credentials file. The error wraps fs.ErrNotExist or fs.ErrPermission if it is one of those.
func OpenCreds(path string) (*Creds, error) {
	data, err := read(path, maxCreds, func(os.FileInfo) error { return nil })
	if err != nil {
		return nil, fmt.Errorf("read the credentials: %w", err)
	}
	return ParseCreds(path, data)
}

// ParseCreds parses the text of a credentials file, as Mint returns it. Errors never quote the content.
func ParseCreds(name string, data []byte) (*Creds, error) {
	c, err := parseCreds(data)
	if err != nil {
		return nil, fmt.Errorf("credentials %s: %w", name, err)
	}
	return c, nil
}

func parseCreds(data []byte) (*Creds, error) {
	if len(data) > maxCreds {
		return nil, fmt.Errorf("more than %d bytes", maxCreds)
	}
	token, err := jwt.ParseDecoratedJWT(data) // takes the whole text for the token if there are no blocks in it
	if err != nil || !bytes.Contains(data, []byte("NATS USER JWT")) {
		return nil, errors.New("there is no NATS user JWT in it")
	}
	claims, err := jwt.DecodeUserClaims(token)
	if err != nil {
		return nil, errors.New("its JWT can't be read, or was tampered with")
	}
	user, err := jwt.ParseDecoratedUserNKey(data)
	if err != nil {
		return nil, errors.New("there is no seed of a user in it")
	}
	if public, err := user.PublicKey(); err != nil || public != claims.Subject {
		return nil, errors.New("its seed is not the one that its JWT was made for")
	}
	c := &Creds{Credential: credential(claims), token: token}
	if c.seed, err = user.Seed(); err != nil {
		return nil, errors.New("there is no seed of a user in it")
	}
	if c.roots, err = parseRoots(data); err != nil {
		return nil, err
	}
	return c, nil
}

// parseRoots parses the certificates; there may be none.
func parseRoots(data []byte) (out []*x509.Certificate, err error) {
	for block, rest := pem.Decode(data); block != nil; block, rest = pem.Decode(rest) {
		if block.Type != "CERTIFICATE" {
			continue
		}
		cert, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, errors.New("its certificate can't be read")
		}
		out = append(out, cert)
	}
	return out, nil
}

// JWT returns the token, for nats.UserJWT.
func (c *Creds) JWT() (string, error) { return c.token, nil }

// Sign signs a nonce, for nats.UserJWT.
func (c *Creds) Sign(nonce []byte) ([]byte, error) {
	user, err := nkeys.FromSeed(c.seed)
	if err != nil {
		return nil, errors.New("sign with the credentials: the seed can't be read")
	}
	defer user.Wipe()
	return user.Sign(nonce)
}

// TLS returns a configuration that trusts a member, whatever its name, if its certificate is signed by the authority in the
// credentials file. It is nil if the file has no authority: then a client can't verify a member.
func (c *Creds) TLS() *tls.Config {
	if len(c.roots) == 0 {
		return nil
	}
	roots := x509.NewCertPool()
	for _, cert := range c.roots {
		roots.AddCert(cert)
	}
	return &tls.Config{
		MinVersion: tls.VersionTLS13,
		VerifyConnection: func(cs tls.ConnectionState) error {
			o := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool()}
			for _, cert := range cs.PeerCertificates[1:] {
				o.Intermediates.AddCert(cert)
			}
			_, err := cs.PeerCertificates[0].Verify(o)
			if unknown := (x509.UnknownAuthorityError{}); errors.As(err, &unknown) {
				return ErrOtherKey
			}
			return err
		},
		InsecureSkipVerify: true, //nolint:gosec // VerifyConnection verifies the chain; names prove nothing here
	}
}

// String returns kind and name, so that no secret is ever printed.
func (c Creds) String() string { return string(c.Kind) + "." + c.Name }

// GoString does the same for "%#v", which would print the seed.
func (c Creds) GoString() string { return "key.Creds(" + c.String() + ")" }

// encodeCreds returns the text of the file. A space stands before the start of each block for NATS. Readers of such files
// ignore it, while readers of certificates recognise a block only at the start of a line. Without the space OpenSSL would
// stop at the first block that it doesn't know. So the same file works for both.
func encodeCreds(c Credential, token string, seed []byte, ca *x509.Certificate) []byte {
	var b bytes.Buffer
	until := "does not expire"
	if !c.Expires.IsZero() {
		until = "expires " + c.Expires.Format(time.RFC3339)
	}
	fmt.Fprintf(&b, "dmonitor credentials: %s %s, %s\nAnyone who has this file can connect under this name. Keep it secret.\n\n", c.Kind, c.Name, until)
	fmt.Fprintf(&b, " -----BEGIN NATS USER JWT-----\n%s\n------END NATS USER JWT------\n\n", token)
	fmt.Fprintf(&b, " -----BEGIN USER NKEY SEED-----\n%s\n------END USER NKEY SEED------\n\n", seed)
	_ = pem.Encode(&b, &pem.Block{Type: "CERTIFICATE", Bytes: ca.Raw}) // writing to a buffer never fails
	return b.Bytes()
}

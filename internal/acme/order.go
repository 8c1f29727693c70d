package acme

import (
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"golang.org/x/crypto/acme"

	"github.com/dmonitor/dmonitor/internal/base/moment"
)

const (
	byHTTP = "http-01"
	byTLS  = "tls-alpn-01"
)

// order is one attempt to get a certificate.
type order struct {
	name    string
	set     *settings
	record  *shared
	account *shared
	client  *acme.Client
}

// run returns the record with the new certificate.
func (o *order) run(ctx context.Context) (record, error) {
	transport := &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: trusting(o.set.Root)}
	defer transport.CloseIdleConnections()
	o.client = &acme.Client{DirectoryURL: o.set.Authority, UserAgent: "dmonitor", HTTPClient: &http.Client{Transport: transport}, RetryBackoff: again}
	if err := o.register(ctx); err != nil {
		return record{}, err
	}
	placed, err := o.client.AuthorizeOrder(ctx, acme.DomainIDs(o.name))
	if err != nil {
		return record{}, err
	}
	for _, address := range placed.AuthzURLs {
		if err := o.prove(ctx, address); err != nil {
			return record{}, err
		}
	}
	if _, err := o.client.WaitOrder(ctx, placed.URI); err != nil {
		return record{}, err
	}
	return o.finish(ctx, placed)
}

// trusting returns the settings that trust the machine's authorities and some more.
func trusting(roots string) *tls.Config {
	pool, err := x509.SystemCertPool()
	if err != nil {
		pool = x509.NewCertPool()
	}
	pool.AppendCertsFromPEM([]byte(roots))
	return &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: pool}
}

// again returns when to repeat a request; 0 is never. An authority that asks for a pause gets it from the record, so all nodes keep it.
func again(n int, _ *http.Request, res *http.Response) time.Duration {
	switch {
	case n > 5 || res.StatusCode == http.StatusTooManyRequests:
		return 0
	case res.StatusCode == http.StatusBadRequest: // The library repeats only a request whose nonce was refused.
		return time.Millisecond
	case res.Header.Get("Retry-After") != "":
		return 0
	default:
		return time.Duration(n) * time.Second
	}
}

// register gives the client the cluster's account. The key is stored first, so all nodes register the same one.
func (o *order) register(ctx context.Context) error {
	_, text, err := newKey()
	if err != nil {
		return err
	}
	err = o.account.update(ctx, func(r *record) {
		if r.PEM == "" {
			r.PEM, r.Got = text, time.Now()
		}
	})
	if err != nil {
		return err
	}
	if o.client.Key, err = parseKey(o.account.now.Load().PEM); err != nil {
		return err
	}
	var wanted acme.Account
	if o.set.Contact != "" {
		wanted.Contact = []string{"mailto:" + o.set.Contact}
	}
	if _, err = o.client.Register(ctx, &wanted, acme.AcceptTOS); !errors.Is(err, acme.ErrAccountAlreadyExists) {
		return err
	}
	if wanted.Contact != nil {
		_, _ = o.client.UpdateReg(ctx, &wanted) // The certificate matters more than a new contact.
	}
	return nil
}

// prove answers one challenge, unless the authority remembers an earlier answer.
func (o *order) prove(ctx context.Context, address string) error {
	asked, err := o.client.GetAuthorization(ctx, address)
	if err != nil || asked.Status == acme.StatusValid {
		return err
	}
	kinds := []string{byHTTP, byTLS}
	if o.record.now.Load().ALPN {
		slices.Reverse(kinds)
	}
	for _, kind := range kinds {
		at := slices.IndexFunc(asked.Challenges, func(c *acme.Challenge) bool { return c.Type == kind })
		if at < 0 {
			continue
		}
		if err := o.publish(ctx, asked.Challenges[at]); err != nil {
			return err
		}
		if _, err := o.client.Accept(ctx, asked.Challenges[at]); err != nil {
			return err
		}
		_, err := o.client.WaitAuthorization(ctx, address)
		return err
	}
	return errors.New("the authority offers neither " + byHTTP + " nor " + byTLS)
}

// publish stores the answer to a challenge for all nodes.
func (o *order) publish(ctx context.Context, c *acme.Challenge) (err error) {
	var path, answer string
	if c.Type == byHTTP {
		path = o.client.HTTP01ChallengePath(c.Token)
		answer, err = o.client.HTTP01ChallengeResponse(c.Token)
	} else {
		answer, err = o.challengeCert(c.Token)
	}
	if err != nil {
		return err
	}
	return o.record.update(ctx, func(r *record) { r.Path, r.Answer = path, answer })
}

func (o *order) challengeCert(token string) (string, error) {
	key, text, err := newKey()
	if err != nil {
		return "", err
	}
	cert, err := o.client.TLSALPN01ChallengeCert(token, o.name, acme.WithKey(key))
	return text + chainText(cert.Certificate), err
}

// finish asks for the certificate, with a new key.
func (o *order) finish(ctx context.Context, placed *acme.Order) (record, error) {
	key, text, err := newKey()
	if err != nil {
		return record{}, err
	}
	request, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{DNSNames: []string{o.name}}, key)
	if err != nil {
		return record{}, fmt.Errorf("make the request: %w", err)
	}
	chain, _, err := o.client.CreateCertFromOrder(ctx, placed, request, true)
	if err != nil {
		return record{}, err
	}
	text += chainText(chain)
	cert, err := tls.X509KeyPair([]byte(text), []byte(text))
	if err == nil {
		err = cert.Leaf.VerifyHostname(o.name)
	}
	if err != nil {
		return record{}, fmt.Errorf("the authority sent a wrong certificate: %w", err)
	}
	old := o.record.now.Load()
	got := moment.Later(time.Now(), old.Got.Add(time.Second)) // It must count as newer, whatever the clock of the last node said.
	return record{PEM: text, Got: got, Issuer: o.set.Authority, From: cert.Leaf.NotBefore, Until: cert.Leaf.NotAfter, ALPN: old.ALPN}, nil
}

// newKey returns a private key, also in PEM.
func newKey() (crypto.Signer, string, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, "", fmt.Errorf("make a key: %w", err)
	}
	der, err := x509.MarshalECPrivateKey(key)
	return key, string(pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der})), err
}

func parseKey(text string) (crypto.Signer, error) {
	block, _ := pem.Decode([]byte(text))
	if block == nil {
		return nil, errors.New("the account has no key")
	}
	return x509.ParseECPrivateKey(block.Bytes)
}

func chainText(chain [][]byte) string {
	var text []byte
	for _, der := range chain {
		text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})...)
	}
	return string(text)
}

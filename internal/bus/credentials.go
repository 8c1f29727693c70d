package bus

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// authentication returns the options by which this process and a member authenticate to each other, and the kind and name of the
// credential, if there is one. refused is called when a credential is refused.
func (o Options) authentication(refused func(error)) (key.Credential, []nats.Option, error) {
	switch {
	case o.Creds != "":
		c, err := key.OpenCreds(o.Creds)
		if err != nil {
			return key.Credential{}, nil, fmt.Errorf("connect to the bus (DMONITOR_BUS_CREDS): %w", err)
		}
		file := &fileCreds{path: o.Creds, whose: c.Credential, refused: refused}
		out := append(inbox(c.Kind, c.Name), nats.UserJWT(file.token, file.sign))
		if conf := file.tls(c.TLS()); conf != nil {
			out = append(out, nats.Secure(conf))
		}
		return c.Credential, out, nil
	case o.Key != nil:
		own := &ownCreds{kind: cmp.Or(o.Kind, events.CredentialNode), node: o.Node, source: o.Key}
		return key.Credential{Kind: own.kind, Name: own.node}, append(inbox(own.kind, own.node), nats.UserJWT(own.token, own.sign), nats.Secure(dialTLS(o.Key))), nil
	default:
		return key.Credential{}, nil, nil
	}
}

// inbox returns a prefix of its own for the replies to this client. Members, which may do everything, use the usual one.
func inbox(kind events.CredentialKind, name string) []nats.Option {
	if kind == events.CredentialNode || events.ValidateCredential(kind, name) != nil {
		return nil
	}
	return []nats.Option{nats.CustomInboxPrefix(events.InboxPrefix(kind, name))}
}

// ownCreds is the credential of a process that has the cluster key. It is made for each connection, with the key in use at that
// time, and never stored. It doesn't expire, because the process has the key itself.
type ownCreds struct {
	kind   events.CredentialKind
	node   string
	source key.Source
	last   *key.Creds
}

// The client calls token and then sign for each connection that it tries.
func (c *ownCreds) token() (string, error) {
	file, _, err := c.source().MintOn(key.BasisKey, c.kind, c.node, time.Now(), time.Time{})
	if err != nil {
		return "", err
	}
	if c.last, err = key.ParseCreds("made here", file); err != nil {
		return "", err
	}
	return c.last.JWT()
}

func (c *ownCreds) sign(nonce []byte) ([]byte, error) {
	if c.last == nil {
		return nil, errors.New("sign a nonce: no credential was made")
	}
	return c.last.Sign(nonce)
}

// dialTLS returns a configuration that verifies members with the key ring in use at each handshake.
func dialTLS(source key.Source) *tls.Config {
	conf := source().DialTLS()
	conf.VerifyConnection = func(cs tls.ConnectionState) error { return source().DialTLS().VerifyConnection(cs) }
	return conf
}

// KeyChanged must be called when Options.Key returns another key ring. The new ring applies to new connections at once. Existing
// connections that were authenticated by a key that is no longer accepted are closed; clients reconnect if they can.
func (b *Bus) KeyChanged() { b.membership.keyChanged() }

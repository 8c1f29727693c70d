package bus

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/key"
)

const (
	// refusedWait is how long a refused client waits before it tries all members again. A refusal lasts until somebody fixes
	// its cause, and each attempt costs the members a handshake and a line of log.
	refusedWait = 5 * time.Second
	// refusedEvery is how often the client logs that it is refused.
	refusedEvery = time.Minute
)

// fileCreds are the credentials in a file. The file is read again for each connection attempt, because it may have been
// replaced.
type fileCreds struct {
	path    string
	whose   key.Credential // as first read: a process has one name as long as it runs
	refused func(error)
	last    *key.Creds // only the goroutine that connects uses it
}

// The client calls token and sign one after the other, for each connection attempt.
func (f *fileCreds) token() (string, error) {
	c, err := key.OpenCreds(f.path)
	if err == nil && (c.Kind != f.whose.Kind || c.Name != f.whose.Name) {
		err = fmt.Errorf("credentials %s: they were those of %s %s when this process started, and are those of %s %s", f.path, f.whose.Kind, f.whose.Name, c.Kind, c.Name)
	}
	if err != nil {
		f.refused(err)
		return "", err
	}
	f.last = c
	return c.JWT()
}

func (f *fileCreds) sign(nonce []byte) ([]byte, error) {
	if f.last == nil {
		return nil, errors.New("sign a nonce: no credentials were read")
	}
	return f.last.Sign(nonce)
}

// tls returns settings that check members against the authority in the file, which is read at each handshake. first are the
// settings from the file as it is now; nil if it has no authority.
func (f *fileCreds) tls(first *tls.Config) *tls.Config {
	if first == nil {
		return nil
	}
	first.VerifyConnection = func(cs tls.ConnectionState) error {
		c, err := key.OpenCreds(f.path)
		if err == nil {
			now := c.TLS()
			if now == nil {
				err = fmt.Errorf("credentials %s: there is no certificate authority in it any more", f.path)
			} else {
				err = now.VerifyConnection(cs)
			}
		}
		if err != nil {
			f.refused(err)
		}
		return err
	}
	return first
}

// distrust records how this client was refused.
type distrust struct {
	last atomic.Int64 // when it was refused
	said atomic.Int64 // when that was logged
	why  atomic.Pointer[error]

	failed atomic.Bool               // connecting failed before it succeeded for the first time
	conn   atomic.Pointer[nats.Conn] // the connection of this process; nil until it exists
}

// over forgets the refusal, because there is a connection.
func (d *distrust) over() {
	d.why.Store(nil)
	d.last.Store(0)
}

// failedToConnect records why a connection attempt failed; err is nil if the reason is unknown. Before its first connection,
// the client library reports no refusal. It only has a last error, which is read again and again.
func (b *Bus) failedToConnect(err error) {
	if err == nil || b.closing.Err() != nil {
		return
	}
	b.distrust.failed.Store(true)
	if !trustError(err) {
		return
	}
	b.refused(err)
	if nc := b.distrust.conn.Load(); nc != nil && nc.IsConnected() { // it connected after the error was read
		b.distrust.over()
	}
}

// Refused returns the last error by which a member and this process did not trust each other. It returns nil if there was none
// since they were last connected.
func (b *Bus) Refused() error {
	if why := b.distrust.why.Load(); why != nil {
		return *why
	}
	return nil
}

// refused records an error by which member and client don't trust each other. It lasts until somebody fixes the cause. So the
// client tries less often, and logs the reason now and then.
func (b *Bus) refused(err error) {
	var remedy string
	switch {
	case b.o.Creds == "" && b.o.Key == nil:
		remedy = "they have a cluster key, and this process has neither that nor credentials: make some on a node (dmonitor creds), and set DMONITOR_BUS_CREDS to the file"
	case b.o.Creds == "":
		remedy = "the cluster key here isn't one that they accept: copy cluster.key from a node"
	case errors.Is(err, key.ErrOtherKey):
		remedy = "the credentials here are of another cluster, or of a cluster key that was changed"
	case errors.Is(err, nats.ErrAuthExpired):
		remedy = "the credentials have expired"
	case errors.Is(err, nats.ErrAuthorization), errors.Is(err, nats.ErrAuthRevoked):
		remedy = "the credentials are revoked, have expired, or are of a cluster key that isn't accepted any more"
	default:
		remedy = "the credentials here can't be used"
	}
	if b.o.Creds != "" {
		if c, err := key.OpenCreds(b.o.Creds); err == nil && !c.Expires.IsZero() && !time.Now().Before(c.Expires) {
			remedy = "the credentials have expired, on " + c.Expires.UTC().Format(time.RFC3339)
		}
		remedy += fmt.Sprintf("; make others on a node (dmonitor creds) and put them in the place of %s: they are taken without a restart", b.o.Creds)
	}
	now := time.Now().UnixNano()
	b.distrust.last.Store(now)
	b.distrust.why.Store(&err)
	if said := b.distrust.said.Load(); now-said >= int64(refusedEvery) && b.distrust.said.CompareAndSwap(said, now) {
		b.log.Error().Err(err).Msg("the nodes and this process don't trust each other; trying again, slowly: " + remedy)
	}
}

// trustError reports whether an error is about the identity of this process or of the member.
func trustError(err error) bool {
	_, unknown := errors.AsType[x509.UnknownAuthorityError](err)
	return unknown || errors.Is(err, key.ErrOtherKey) ||
		errors.Is(err, nats.ErrAuthorization) || errors.Is(err, nats.ErrAuthExpired) || errors.Is(err, nats.ErrAuthRevoked)
}

// delay returns how long the client waits before it tries all members again.
func (b *Bus) delay(int) time.Duration {
	if nc := b.distrust.conn.Load(); nc != nil {
		b.failedToConnect(nc.LastError())
	}
	wait := reconnectWait
	if time.Since(time.Unix(0, b.distrust.last.Load())) < refusedWait {
		wait = refusedWait
	}
	return wait + rand.N(wait/2) // not all clients at once
}

package embed

import (
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nkeys"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// gate is the only way in for clients, with or without a cluster key. The server asks it at each CONNECT, and about all
// connected clients when its options change.
//
//   - This process's own connections may do everything. They are pipes that nobody else can open.
//   - Without a key, all others may do everything, too: the address keeps strangers out (Options.Insecure).
//   - With a key, all others must present a credential, and may do what events.Rights allows for it.
type gate struct {
	log    zerolog.Logger
	source key.Source // nil: there is no key
	system string     // public key of this process's own user of the system account
	ns     *server.Server
	says   *throttle
	making sync.Mutex // held while an account gets its imports

	mu      sync.Mutex
	in      map[uint64]key.Credential // credentials of the clients that were accepted, by the server's number of the connection
	came    []arrival                 // the latest ones, oldest first
	prune   int                       // the number of entries above which the gate removes those of closed connections
	refuses func(key.Credential) error
}

// pruneFrom is the lowest value of gate.prune.
const pruneFrom = 256

// An arrival is a client that was accepted. It may have gone since.
type arrival struct {
	key.Credential
	at time.Time
}

// mostCame limits gate.came.
const mostCame = 256

func newGate(o Options, system string) *gate {
	g := &gate{
		log: o.Log, source: o.Key, system: system, says: newThrottle(sayAgain),
		in: map[uint64]key.Credential{}, prune: pruneFrom, refuses: o.Refuses,
	}
	if g.refuses == nil {
		g.refuses = func(key.Credential) error { return nil }
	}
	return g
}

// Check implements server.Authentication.
func (g *gate) Check(c server.ClientAuthentication) bool {
	from := c.RemoteAddress()
	if from == nil || c.Kind() != server.CLIENT {
		return false // gone already; other kinds of clients have no port
	}
	if from.Network() == "pipe" {
		return c.GetOpts().Nkey == "" || g.letSystem(c)
	}
	if g.source == nil {
		return true
	}
	cred, err := g.verify(c)
	first := false
	if err == nil {
		first, err = g.enter(c.GetID(), cred)
	}
	if err != nil {
		who := "a client"
		if cred.Name != "" {
			who = fmt.Sprintf("%s %s", cred.Kind, cred.Name)
		}
		if g.says.due(hostOf(from.String())+" "+who, time.Now()) {
			g.log.Warn().Err(err).Msgf("refused %s at %s", who, from)
		}
		return false
	}
	u := &server.User{Username: string(cred.Kind) + "." + cred.Name, Permissions: permissions(events.Rights(cred.Kind, cred.Name))}
	if u.Account, err = g.accountOf(cred); err != nil {
		g.log.Error().Err(err).Msgf("can't make an account for %s %s", cred.Kind, cred.Name)
		return false
	}
	if first { // each deadline starts a timer that nothing stops
		u.ConnectionDeadline = cred.Expires
	}
	c.RegisterUser(u)
	return true
}

// letSystem reports whether a client may use the system account, which may remove members. Only this process may.
func (g *gate) letSystem(c server.ClientAuthentication) bool {
	o := c.GetOpts()
	sig, err := base64.RawURLEncoding.DecodeString(o.Sig)
	user, uerr := nkeys.FromPublicKey(g.system)
	if err != nil || uerr != nil || o.Nkey != g.system || user.Verify(c.GetNonce(), sig) != nil {
		return false
	}
	account, err := g.ns.LookupAccount(server.DEFAULT_SYSTEM_ACCOUNT)
	if err != nil {
		return false
	}
	c.RegisterUser(&server.User{Account: account})
	return true
}

// verify returns the credential that a client presents.
func (g *gate) verify(c server.ClientAuthentication) (key.Credential, error) {
	o := c.GetOpts()
	if o.JWT == "" {
		return key.Credential{}, errors.New("it presents no credential, and this node has a cluster key: " +
			"give it a credentials file (dmonitor creds)")
	}
	return g.source().Verify(o.JWT, o.Sig, c.GetNonce(), time.Now())
}

// enter records the credential of a connection, or returns an error if it is no longer accepted. first reports whether the
// connection presents it for the first time.
func (g *gate) enter(id uint64, c key.Credential) (first bool, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if err := g.whyRejected(c); err != nil {
		return false, err
	}
	before, known := g.in[id]
	g.in[id] = c
	g.came = append(g.came[max(0, len(g.came)-mostCame+1):], arrival{c, time.Now()})
	if len(g.in) > g.prune {
		for id := range g.in {
			if g.ns.GetClient(id) == nil {
				delete(g.in, id)
			}
		}
		g.prune = max(pruneFrom, 2*len(g.in))
	}
	return !known || before != c, nil
}

// Clients returns the credentials of the clients that are connected, or have connected since a time. One may be there twice.
func (s *Server) Clients(since time.Time) (all []key.Credential) {
	g := s.gate
	g.mu.Lock()
	for _, c := range g.came {
		if !c.at.Before(since) {
			all = append(all, c.Credential)
		}
	}
	accepted := maps.Clone(g.in)
	g.mu.Unlock()
	for id, c := range accepted {
		if s.ns.GetClient(id) != nil {
			all = append(all, c)
		}
	}
	return all
}

// whyRejected returns why a credential that was valid when it was made is no longer accepted. The caller holds the lock.
func (g *gate) whyRejected(c key.Credential) error {
	if !g.source().Accepts(c.KeyID) {
		return key.ErrIssuer
	}
	return g.refuses(c)
}

// setRefuses replaces the rule that says which credentials are revoked.
func (g *gate) setRefuses(refuses func(key.Credential) error) {
	g.mu.Lock()
	g.refuses = refuses
	g.mu.Unlock()
	g.sweep()
}

// sweep disconnects clients that would no longer be accepted. Clients that connect meanwhile are checked by the present rules.
func (g *gate) sweep() {
	if g.source == nil {
		return
	}
	out := map[uint64]error{}
	who := map[uint64]key.Credential{}
	g.mu.Lock()
	for id, c := range g.in {
		if err := g.whyRejected(c); err != nil {
			out[id], who[id] = err, c
			delete(g.in, id)
		}
	}
	g.mu.Unlock()
	for id, why := range out {
		if g.ns.DisconnectClientByID(id) == nil { // otherwise it has gone by itself
			g.log.Warn().Err(why).Msgf("disconnected %s %s", who[id].Kind, who[id].Name)
		}
	}
}

// permissions converts rights to the form that the server needs.
func permissions(publish, subscribe []string) *server.Permissions {
	return &server.Permissions{Publish: only(publish), Subscribe: only(subscribe)}
}

// only allows these subjects and no others. To the server, an empty list of allowed subscriptions means all of them, so it
// becomes a denial of everything.
func only(subjects []string) *server.SubjectPermission {
	if len(subjects) == 0 {
		return &server.SubjectPermission{Deny: []string{">"}}
	}
	return &server.SubjectPermission{Allow: subjects}
}

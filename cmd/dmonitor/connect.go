package main

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/single"
	"github.com/dmonitor/dmonitor/internal/base/natstext"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/store/watch"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// errBusGone ends a command with exit code 3.
var errBusGone = errors.New("can't reach the bus")

// connectTimeout is how long a command tries to reach the bus.
const connectTimeout = 3 * time.Second

// connect opens a connection to the bus of this host, or to the one in DMONITOR_BUS_URL. It uses the credentials in DMONITOR_BUS_CREDS, if
// that is set. On a host with the cluster key, it creates an operator's credentials for this connection, in the name of the user who is
// logged in.
func (a *app) connect() (*bus.Bus, proc.Env, error) { return a.connectAs(events.CredentialOperator) }

// connectAs is connect with another kind of credentials than an operator's.
func (a *app) connectAs(kind events.CredentialKind) (*bus.Bus, proc.Env, error) {
	e, err := a.env()
	if err != nil {
		return nil, e, err
	}
	var there atomic.Bool // Until there is a connection, the log of the bus would hide our own message.
	log := e.Logger(a.stderr).Hook(zerolog.HookFunc(func(line *zerolog.Event, _ zerolog.Level, _ string) {
		if !there.Load() {
			line.Discard()
		}
	}))
	o := bus.Options{URL: e.BusURL, Creds: e.BusCreds, Kind: kind, Node: a.person(), Log: log}
	if o.URL == "" {
		o.URL = "nats://" + dialable(e.ClientListen)
	}
	if e.BusCreds != "" {
		err = a.fitToAsk(e.BusCreds, kind, time.Now())
	} else {
		o.Key, err = keySource(&e)
	}
	if err != nil {
		return nil, e, err
	}
	b, err := bus.Open(a.ctx, o)
	if err == nil {
		err = waitConnected(a.ctx, b)
	}
	if err != nil {
		return nil, e, hintError{fmt.Errorf("%w at %s: %w", errBusGone, o.URL, err), whyNot(err, o, e)}
	}
	there.Store(true)
	if kind == events.CredentialReader { // It may not ask for the time.
		return b, e, nil
	}
	warned := a.clockAhead != 0 // Some commands connect twice.
	a.clockAhead = b.ClockAhead(a.ctx)
	if a.clockAhead != 0 && !warned {
		fmt.Fprintln(a.stderr, "warning: "+clockWarning(a.clockAhead))
	}
	return b, e, nil
}

// isReader reports whether DMONITOR_BUS_CREDS names a reader's credentials. If they can't be read, connecting says why.
func (a *app) isReader() bool {
	e, err := a.env()
	if err != nil || e.BusCreds == "" {
		return false
	}
	c, err := key.OpenCreds(e.BusCreds)
	return err == nil && c.Kind == events.CredentialReader
}

// credsCommand returns the command that makes a file for a connection of this kind.
func credsCommand(kind events.CredentialKind) string {
	if kind == events.CredentialReader {
		return "dmonitor creds reader NAME"
	}
	return "dmonitor creds operator NAME"
}

// now returns the cluster's time once the command is connected, and this machine's until then.
func (a *app) now() time.Time { return time.Now().Add(-a.clockAhead) }

// keySource reads the cluster key of this host, if it has one.
func keySource(e *proc.Env) (key.Source, error) {
	ring, err := e.LoadKey()
	switch {
	case errors.Is(err, fs.ErrPermission):
		return nil, hintError{
			fmt.Errorf("%w: %w", errBusGone, err),
			"run the command as root; or set DMONITOR_BUS_CREDS to credentials from somebody who may read the key (dmonitor creds operator NAME)",
		}
	case err != nil:
		return nil, fmt.Errorf("%w: %w", errBusGone, err)
	case ring == nil:
		return nil, nil
	}
	return func() *key.Ring { return ring }, nil
}

// fitToAsk returns the reason why credentials can't work. The bus would refuse them without a reason. It warns if they expire soon.
func (a *app) fitToAsk(file string, kind events.CredentialKind, now time.Time) error {
	c, err := key.OpenCreds(file)
	again := "create new ones on a node: " + credsCommand(kind) + " -o FILE"
	switch {
	case errors.Is(err, fs.ErrPermission):
		return hintError{fmt.Errorf("%w: DMONITOR_BUS_CREDS: %w", errBusGone, err), "run the command as the owner of the file"}
	case err != nil:
		return hintError{fmt.Errorf("%w: DMONITOR_BUS_CREDS: %w", errBusGone, err), again}
	case !c.Expires.IsZero() && !now.Before(c.Expires):
		return hintError{fmt.Errorf("%w: DMONITOR_BUS_CREDS: the credentials %s expired on %s", errBusGone, file, moment(c.Expires)), again}
	case !slices.Contains([]events.CredentialKind{kind, events.CredentialOperator, events.CredentialNode}, c.Kind):
		return hintError{
			fmt.Errorf("%w: DMONITOR_BUS_CREDS: %s has %s credentials; this command needs operator credentials", errBusGone, file, c.Kind), again,
		}
	}
	a.warnOfExpiry(watch.FromFile(c.Credential).Reply(now))
	return nil
}

// warnOfExpiry prints that the command's token or credentials expire soon. An empty warning is left out.
func (a *app) warnOfExpiry(warning string) {
	if warning != "" {
		fmt.Fprintln(a.stderr, "warning: "+events.CleanText(warning, events.MaxReason))
	}
}

// whyNot returns an error for a failed connection, with a hint on what to do.
func whyNot(err error, o bus.Options, e proc.Env) string {
	unknown := x509.UnknownAuthorityError{}
	switch {
	case errors.Is(err, key.ErrOtherKey) && o.Creds != "":
		return "the credentials are of another cluster, or of an old cluster key: create new ones on a node (" + credsCommand(o.Kind) + ")"
	case errors.Is(err, key.ErrOtherKey):
		return "the cluster key here differs from that of the node: copy the same cluster.key to every node"
	case errors.Is(err, nats.ErrSecureConnWanted):
		return "the node has no cluster key, or can't read it: copy the same cluster.key to every node, and chown it to the user that dmonitor " +
			"runs as (or does another service use that address?)"
	case errors.As(err, &unknown):
		path, _ := e.KeyPath()
		return "the node has a key, and you can read none at " + path + " or " + e.OwnKeyPath() + ": run the command as root on the node, " +
			"with the node's DMONITOR_CONFIG and DMONITOR_DATA; or set DMONITOR_BUS_CREDS (dmonitor creds operator NAME; to read only outages: dmonitor creds reader NAME)"
	case errors.Is(err, nats.ErrAuthorization) && o.Creds != "":
		return "the credentials are revoked, or of an old cluster key, or their file in people.d is gone: create new ones on a node (" + credsCommand(o.Kind) + ")"
	case errors.Is(err, nats.ErrAuthorization):
		return "the node refused the connection; its log has the reason"
	case natstext.RoutePort.In(err.Error()), strings.HasSuffix(e.BusURL, ":2929"): // With a key, that port says nothing.
		return "this port is for the other nodes; clients use another one, 4222 by default"
	case e.BusURL == "" && o.Creds == "" && (o.Key == nil || o.Key().IsOwn()) && single.HasOtherNodes(&e):
		path, _ := e.KeyPath()
		return "is dmonitor running here? With nodes on other machines, it starts only with a cluster key: copy cluster.key from another node to " +
			path + "; only if no node has one, make it with dmonitor keygen"
	default:
		return "is dmonitor running here? If it runs elsewhere, set DMONITOR_BUS_URL, such as nats://127.0.0.1:4222"
	}
}

// logGone returns the error for a command that has reached the bus but can't read the log.
func logGone(err error) error {
	if errors.Is(err, context.DeadlineExceeded) {
		return hintError{
			fmt.Errorf("%w: %w", errBusGone, err),
			"the data didn't arrive in time: the network is slow, the node is still catching up, its disk hangs, or too few nodes are up; " +
				"try again, or run the command on another node",
		}
	}
	return hintError{
		fmt.Errorf("%w: %w", errBusGone, err),
		"are more than half of the nodes in nodes.txt up, with the same cluster.key? A first start needs all of them; " +
			"dmonitor's log names the nodes that it waits for, and why",
	}
}

// waitConnected waits for a connection. It gives up when the bus refuses the credentials, and after connectTimeout.
func waitConnected(ctx context.Context, b *bus.Bus) error {
	nc := b.Conn()
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	for !nc.IsConnected() {
		select {
		case <-time.After(20 * time.Millisecond):
			if b.Refused() == nil || len(nc.Servers()) > 1 { // another member may accept the credentials
				continue
			}
		case <-ctx.Done():
		}
		nc.Close()
		if err := cmp.Or(b.Refused(), nc.LastError()); err != nil {
			return err
		}
		return errors.New("no answer")
	}
	return nil
}

// dialable turns an address to listen on into one to connect to.
func dialable(listen string) string {
	host, port, err := net.SplitHostPort(listen)
	if err != nil {
		return listen
	}
	if ip := net.ParseIP(host); host == "" || ip != nil && ip.IsUnspecified() {
		host = "127.0.0.1"
	}
	return net.JoinHostPort(host, port)
}

// runsHere reports whether something listens where clients connect to this host's node.
func runsHere(e *proc.Env) bool {
	conn, err := net.DialTimeout("tcp", dialable(e.ClientListen), time.Second)
	if err != nil {
		return false
	}
	conn.Close()
	return true
}

// isStopped reports whether a command would connect to the node on this machine, and that node doesn't run.
func isStopped(e *proc.Env) bool { return e.BusURL == "" && !runsHere(e) }

// ask puts a question to the bus, for commands that also work without it. It fails at once if dmonitor should run here and doesn't, because a
// connection would be tried for longer.
func (a *app) ask(question func(context.Context, *bus.Bus) error) error {
	return a.askAs(events.CredentialOperator, question)
}

// askAs is ask with another kind of credentials than an operator's.
func (a *app) askAs(kind events.CredentialKind, question func(context.Context, *bus.Bus) error) error {
	if e, err := a.env(); err == nil && isStopped(&e) {
		return errors.New("dmonitor doesn't run here")
	}
	b, _, err := a.connectAs(kind)
	if err != nil {
		return err
	}
	defer closeBus(b)
	ctx, cancel := context.WithTimeout(a.ctx, connectTimeout)
	defer cancel()
	return question(ctx, b)
}

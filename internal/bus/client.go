package bus

import (
	"context"
	"errors"
	"fmt"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// A client is a bus that embeds nothing and only connects to a member. It creates no stream.
type client struct{ *Bus }

func (b *Bus) openClient(context.Context) error {
	who, proof, err := b.o.authentication(b.refused)
	if err != nil {
		return err
	}
	b.kind, b.name, b.membership = who.Kind, who.Name, client{b}
	err = b.connect(append(proof,
		nats.SetCustomDialer(b.o.Dialer),
		nats.ConnectHandler(func(*nats.Conn) { b.connected("connected to the bus", b.distrust.failed.Load()) }),
		nats.ReconnectHandler(func(*nats.Conn) { b.connected("connected to the bus again", true) }),
	)...)
	if err != nil {
		return err
	}
	return b.storeThrough(b.nc)
}

// connected ends a refusal. It logs the connection if trouble was logged before. Members don't call it, because they connect to
// themselves.
func (b *Bus) connected(what string, afterTrouble bool) {
	b.distrust.over()
	if afterTrouble {
		b.log.Info().Msg(what)
	}
	b.reconnected(what)
}

func (client) clientURL() string             { return "" }
func (client) clusterAddr() string           { return "" }
func (client) failed() <-chan error          { return nil }
func (client) keyChanged()                   {}
func (client) complete() bool                { return false }
func (client) here() []string                { return nil }
func (client) alone() bool                   { return false }
func (client) reopened() context.Context     { return context.Background() }
func (client) catchUp(context.Context) error { return nil }
func (client) stop(context.Context) error    { return nil }

func (client) growing() *past { return nil }

func (client) setNodes([]string) error {
	return errors.New("set the members: this process connects to a bus and has no member")
}

func (c client) prepare(ctx context.Context) error {
	for _, want := range streams(1) {
		s, err := c.findStream(ctx, want.Name)
		if err == nil {
			err = checkLeader(want, s.CachedInfo().Cluster)
		}
		if err != nil {
			return err
		}
	}
	c.formed.Store(true)
	for _, want := range consumers() {
		if _, err := c.consumer(ctx, want); err != nil {
			return err
		}
	}
	return nil
}

func (c client) waitsFor(context.Context) string {
	if !c.nc.IsConnected() {
		return "no answer from " + c.o.URL
	}
	return "no node has prepared it yet"
}

func (c client) majority(_ context.Context, answer error) error {
	if answer != nil && !c.nc.IsConnected() {
		return fmt.Errorf("no answer from %s (%w)", c.o.URL, answer)
	}
	return answer
}

func (c client) consumer(ctx context.Context, want durable) (jetstream.Consumer, error) {
	return c.findConsumer(ctx, want.stream, want.Durable)
}

func (c client) write(ctx context.Context, msg *nats.Msg, opts ...jetstream.PublishOpt) (*jetstream.PubAck, error) {
	if err := c.awaitsStreams(ctx); err != nil {
		return nil, err
	}
	return c.js.PublishMsg(ctx, msg, opts...)
}

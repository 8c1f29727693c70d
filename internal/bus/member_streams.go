package bus

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/cenkalti/backoff/v7"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
)

func (m *member) prepare(ctx context.Context) error {
	if !m.alone() && !m.srv.Current() {
		return errors.New("the nodes have not formed a cluster yet")
	}
	if err := m.settle(ctx); err != nil {
		return err
	}
	stale := false
	for _, want := range streams(len(m.srv.Nodes())) {
		s, err := m.stream(ctx, want)
		if err != nil {
			return err
		}
		info := s.CachedInfo()
		if err := checkLeader(want, info.Cluster); err != nil {
			return err
		}
		if !m.alone() {
			want.Replicas = info.Config.Replicas // maintainMembers sets it.
		}
		if _, differs := updated(info.Config, want); differs {
			stale = true
		}
	}
	for _, want := range consumers() {
		if _, err := m.consumer(ctx, want); err != nil {
			return err
		}
	}
	if m.alone() { // In a cluster, scale does that.
		m.tidyConsumers()
	}
	m.srv.Formed()
	m.reportOutside(nil)
	m.maintainingResults.Do(func() { m.background(m.maintainResults) })
	if stale {
		m.background(m.change)
	}
	return nil
}

// stream returns a stream, and creates it if it is missing. Several members may do so at the same time: they ask for the same,
// and the server creates one.
func (m *member) stream(ctx context.Context, want jetstream.StreamConfig) (jetstream.Stream, error) {
	s, err := m.findStream(ctx, want.Name)
	if !errors.Is(err, jetstream.ErrStreamNotFound) {
		return s, err
	}
	ctx, stop := context.WithTimeout(ctx, callWait)
	defer stop()
	if s, err = m.create(ctx, want); err != nil {
		return nil, fmt.Errorf("create stream %s: %w", want.Name, err)
	}
	return s, nil
}

// codeNoPeers is the server's refusal to create a stream with more copies than there are members up.
const codeNoPeers jetstream.ErrorCode = 10005

// create creates a stream. While members are away, a stream that decides nothing gets fewer copies, so that an upgrade doesn't
// wait for them. It gets the missing ones when they are back (see scale).
func (m *member) create(ctx context.Context, want jetstream.StreamConfig) (jetstream.Stream, error) {
	s, err := m.js.CreateStream(ctx, want)
	for isMinor(want) && want.Replicas > 1 {
		if code, _ := serverRefusal(err); code != codeNoPeers {
			break
		}
		want.Replicas--
		s, err = m.js.CreateStream(ctx, want)
	}
	return s, err
}

// consumer returns a durable consumer, and creates it if it is missing. It has as many copies as its stream.
func (m *member) consumer(ctx context.Context, want durable) (jetstream.Consumer, error) {
	if !m.alone() && !m.settled.Load() { // The stream may still be carried over.
		return nil, errors.New("the bus is not ready")
	}
	have, err := m.findConsumer(ctx, want.stream, want.Durable)
	if err == nil && have.CachedInfo().Config.MaxAckPending < want.MaxAckPending {
		m.widen(ctx, want.stream, have.CachedInfo().Config, want.MaxAckPending)
	}
	if !errors.Is(err, jetstream.ErrConsumerNotFound) {
		return have, err
	}
	ctx, stop := context.WithTimeout(ctx, callWait)
	defer stop()
	if have, err = m.js.CreateOrUpdateConsumer(ctx, want.stream, want.ConsumerConfig); err != nil {
		return nil, fmt.Errorf("create consumer %s of stream %s: %w", want.Durable, want.stream, err)
	}
	return have, nil
}

// widen lets a consumer of an older version hand out more messages at the same time. Its other settings stay.
// If this fails, the consumer works as before, and the next call of consumer tries again.
func (m *member) widen(ctx context.Context, stream string, have jetstream.ConsumerConfig, most int) {
	ctx, stop := context.WithTimeout(ctx, callWait)
	defer stop()
	have.MaxAckPending = most
	if _, err := m.js.UpdateConsumer(ctx, stream, have); err != nil && ctx.Err() == nil {
		m.log.Warn().Err(err).
			Msgf("consumer %s of stream %s can't have its new limit yet; it works with the old one", have.Durable, stream)
	}
}

// change gives the streams the settings that they should have. It tries again until the bus is closed.
func (m *member) change() {
	pause := backoff.NewExponentialBackOff()
	pause.InitialInterval, pause.MaxInterval = time.Second, scaleWait
	for {
		if m.changed(nil) {
			return
		}
		if !sleep.For(m.closing, pause.NextBackOff()) {
			return
		}
	}
}

// changed makes one attempt, and reports whether all streams are as they should be. members are the reports of all members,
// which only maintainMembers has. Without them, the number of copies stays.
func (m *member) changed(members []memberReport) bool {
	all := true
	for _, want := range streams(len(members)) {
		ctx, stop := context.WithTimeout(m.closing, callWait)
		copies, err := m.changeStream(ctx, want, members)
		stop()
		switch {
		case err != nil && m.closing.Err() == nil:
			m.log.Warn().Err(err).Int("copies", want.Replicas).
				Msgf("stream %s can't have its new settings yet; it works with the old ones", want.Name)
			all = false
		case copies > 0:
			m.log.Info().Int("copies", copies).Msgf("stream %s has its new settings", want.Name)
		}
	}
	return all
}

// changeStream gives a stream the settings it should have and returns its number of copies, 0 if nothing had to be changed.
func (m *member) changeStream(ctx context.Context, want jetstream.StreamConfig, members []memberReport) (copies int, err error) {
	s, err := m.js.Stream(ctx, want.Name)
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		return 0, nil // Ready and maintainResults create it
	}
	if err != nil {
		return 0, err
	}
	if !m.alone() && len(members) == 0 {
		want.Replicas = s.CachedInfo().Config.Replicas
	}
	next, differs := updated(s.CachedInfo().Config, want)
	if !differs {
		return 0, nil
	}
	_, err = m.js.UpdateStream(ctx, next)
	return next.Replicas, err
}

func (m *member) waitsFor(ctx context.Context) string {
	if fault := m.diskFault(); fault != nil {
		return fault.Error()
	}
	if m.alone() {
		return "it is starting"
	}
	all := len(m.srv.Nodes())
	if away := m.away(ctx); len(away) > 0 {
		return fmt.Sprintf("no answer from %s (a first start needs all %d nodes, later ones more than half)",
			strings.Join(away, ", "), all)
	}
	return fmt.Sprintf("all %d nodes answer; connected to %s; they are electing", all, strings.Join(m.here(), ", "))
}

package bus

import (
	"context"
	"slices"
	"strconv"
	"sync"

	"github.com/nats-io/nats.go"
)

// A server tells all other members of each subscription that begins or ends. That would cost a regular question more packets than the
// question itself, even if this member answers it. So those questions use their subscriptions again.

// mostInboxes is how many inboxes wait for another question.
const mostInboxes = 16

// A replyInbox receives the answers to one question at a time.
type replyInbox struct {
	nc     *nats.Conn
	sub    *nats.Subscription
	prefix string
	asked  uint64 // the number of the present question
}

// inboxes are those that wait for a question. The zero value has none.
type inboxes struct {
	mu   sync.Mutex
	idle []*replyInbox
}

// ask sends a question. The caller releases the inbox.
func (all *inboxes) ask(nc *nats.Conn, question *nats.Msg) (*replyInbox, error) {
	in := all.take(nc)
	if in == nil {
		in = &replyInbox{nc: nc, prefix: nc.NewInbox() + "."}
		var err error
		if in.sub, err = nc.SubscribeSync(in.prefix + "*"); err != nil {
			return nil, err
		}
	}
	in.asked++
	question.Reply = in.subject()
	if err := nc.PublishMsg(question); err != nil {
		all.release(in, false)
		return nil, err
	}
	return in, nil
}

func (all *inboxes) take(nc *nats.Conn) *replyInbox {
	all.mu.Lock()
	defer all.mu.Unlock()
	all.idle = slices.DeleteFunc(all.idle, func(in *replyInbox) bool { return in.nc.IsClosed() })
	i := slices.IndexFunc(all.idle, func(in *replyInbox) bool { return in.nc == nc })
	if i < 0 {
		return nil
	}
	in := all.idle[i]
	all.idle = slices.Delete(all.idle, i, i+1)
	return in
}

// release ends a question. again says that the inbox may be used again: it works, and few answers or none are still to come.
func (all *inboxes) release(in *replyInbox, again bool) {
	all.mu.Lock()
	if again = again && len(all.idle) < mostInboxes; again {
		all.idle = append(all.idle, in)
	}
	all.mu.Unlock()
	if !again {
		_ = in.sub.Unsubscribe() // fails only if the connection is closed
	}
}

func (in *replyInbox) subject() string { return in.prefix + strconv.FormatUint(in.asked, 10) }

// next returns the next answer. It skips late answers to earlier questions.
func (in *replyInbox) next(ctx context.Context) (*nats.Msg, error) {
	for {
		if msg, err := in.sub.NextMsgWithContext(ctx); err != nil || msg.Subject == in.subject() {
			return msg, err
		}
	}
}

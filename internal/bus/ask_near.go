package bus

import (
	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/bus/internal/replica"
)

// All arbiters answer a command's question, and the first answer counts. In a large outage each answer has hundreds of kilobytes, and
// those from far away would only hold up the votes. So a far arbiter merely offers its answer, and is asked again if no near one has any.
const (
	headerAskedAt = "Dmonitor-Asked-At" // in a question: the member that the asker is connected to
	headerOffer   = "Dmonitor-Offer"    // instead of an answer: the member that could give one
	headerOnly    = "Dmonitor-Only"     // in a second question: the member that has offered
)

func (m *member) isFar(other string) bool { return m.srv.RoundTrips()[other] >= replica.LongLine }
func (client) isFar(string) bool          { return false }

// nearQuestion returns a question that only near arbiters answer.
func (b *Bus) nearQuestion(subject string, data []byte) *nats.Msg {
	return &nats.Msg{Subject: subject, Data: data, Header: nats.Header{headerAskedAt: {b.nc.ConnectedServerName()}}}
}

// questionFor returns a question that only the arbiter of one member answers.
func questionFor(member, subject string, data []byte) *nats.Msg {
	return &nats.Msg{Subject: subject, Data: data, Header: nats.Header{headerOnly: {member}}}
}

// isForAnother reports whether a question takes up the offer of another member.
func (b *Bus) isForAnother(question *nats.Msg) bool {
	only := question.Header.Get(headerOnly)
	return only != "" && only != b.o.Node
}

// isFromFar reports whether a question gets an offer instead of an answer.
func (b *Bus) isFromFar(question *nats.Msg) bool {
	at := question.Header.Get(headerAskedAt)
	return at != "" && at != b.o.Node && b.membership.isFar(at)
}

// offer replies that this process could answer. The reply has a body, because after an empty one an operator would get no more.
func (b *Bus) offer(question *nats.Msg) error {
	return question.RespondMsg(&nats.Msg{Data: []byte("null"), Header: nats.Header{headerOffer: {b.o.Node}}})
}

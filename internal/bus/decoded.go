package bus

import (
	"bytes"
	"slices"
	"sync"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// decodedOutages has the latest events of outages that this process has decoded. A node has half a dozen readers of each event, and they
// share the work and the texts.
type decodedOutages struct {
	mu    sync.Mutex
	bySeq [256]*decodedOutage // by the remainder
}

type decodedOutage struct {
	subject string
	data    []byte
	outage  events.Outage
}

// decode is events.Decode for a stored event.
func (d *decodedOutages) decode(m stored) (events.Outage, error) {
	place := &d.bySeq[m.seq%uint64(len(d.bySeq))]
	d.mu.Lock()
	known := *place
	d.mu.Unlock()
	if known == nil || known.subject != m.subject || !bytes.Equal(known.data, m.data) {
		o, err := events.Decode[events.Outage](m.subject, m.data)
		if err != nil {
			return o, err
		}
		known = &decodedOutage{m.subject, m.data, o}
		d.mu.Lock()
		*place = known
		d.mu.Unlock()
	}
	o := known.outage
	o.Votes = slices.Clone(o.Votes)
	return o, nil
}

package plugins

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/plugins/frames"
)

// evidence is what a run tells a prober besides its text.
type evidence struct {
	leg
	took   times
	failed bool         // in the leg's phase
	named  []netip.Addr // all addresses of the target, if the run failed there and they are known

	repeatable  bool   // see call.repeatable
	explanation string // see leg.replyText
}

// evidence returns the evidence for an outcome, or nil if the run has none. For a failure it is about the last leg, and otherwise about
// the target.
func (k *course) evidence(o outcome) *evidence {
	e := k.recorded(o)
	if e == nil || o.exit != exitFail {
		return e
	}
	if e.failed && e.conn != nil {
		e.lost = e.conn.losesPackets()
		if e.phase == phaseTLS {
			e.fault = handshakeFault(e.fault, e.conn.reply.Load())
		}
	}
	e.addNamed(e.lookup)
	return e
}

// addNamed adds the addresses of the target to the evidence of a run that failed.
func (e *evidence) addNamed(l *lookup) {
	if l != nil && !e.elsewhere {
		e.named = l.addresses()
	}
}

// recorded returns the part of the evidence that was recorded during the run.
func (k *course) recorded(o outcome) *evidence {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.last == nil {
		return nil
	}
	e := &evidence{leg: *cmp.Or(k.first, k.last), took: k.took, explanation: k.last.replyText()}
	if o.exit == exitFail && !o.overLimit {
		e.leg, e.failed = *k.last, !k.last.unplaced
		switch {
		case e.phase < phaseAnswer:
		case e.fault == "" && !e.noted:
			e.fault = faultWrong
		case e.fault == faultTimeout && e.spoken:
			e.fault = faultStalled
		}
	}
	if o.exit == exitUnknown && !e.answered {
		return nil
	}
	return e
}

// appendJSON appends the evidence, unless it is empty: see frames.EvidenceMark. Its only texts of a server are a valid host name and the explanation.
func (e *evidence) appendJSON(b []byte) []byte {
	start, took := len(b), e.took
	took[phaseAnswer] += took[phaseBody]
	for p, key := range [...]string{`,"name_ms":`, `,"connect_ms":`, `,"tls_ms":`, `,"answer_ms":`} {
		if us := significant(took[p].Microseconds()); us > 0 {
			b = strconv.AppendFloat(append(b, key...), float64(us)/1000, 'f', -1, 64)
		}
	}
	if e.addr.IsValid() && e.addr.Zone() == "" {
		b = append(e.addr.AppendTo(append(b, `,"address":"`...)), '"')
	}
	if e.port != 0 {
		b = strconv.AppendUint(append(b, `,"port":`...), uint64(e.port), 10)
	}
	b = appendWord(b, "transport", e.transport)
	if e.failed {
		b = e.appendFailure(b)
		if e.fault == faultExpired {
			b = e.expired.appendFields(b)
		}
		if e.status != 0 {
			b = strconv.AppendUint(append(b, `,"status":`...), uint64(e.status), 10)
		}
	}
	if e.lost {
		b = append(b, `,"lost":true`...)
	}
	if e.elsewhere {
		b = append(b, `,"elsewhere":true`...)
		b = appendWord(b, "host", strings.ToLower(e.host))
	}
	b = appendNamed(appendOthers(b, e.others), e.named)
	if len(b) == start {
		return b
	}
	b[start] = '{'
	b = frames.AddExplanation(append(b, '}'), e.explanation)
	if e.repeatable {
		b = frames.MarkRepeatable(b)
	}
	return b
}

func (e expiry) appendFields(b []byte) []byte {
	b = appendWord(b, "expired", e.at.UTC().Format(time.RFC3339))
	if e.number != 0 {
		b = strconv.AppendInt(append(b, `,"place":`...), int64(e.number), 10)
	}
	if e.root {
		b = append(b, `,"root":true`...)
	}
	return b
}

func appendNamed(b []byte, named []netip.Addr) []byte {
	if len(named) == 0 {
		return b
	}
	mark := `,"named":["`
	for _, a := range named {
		b = a.AppendTo(append(b, mark...))
		mark = `","`
	}
	return append(b, `"]`...)
}

func appendOthers(b []byte, others []ending) []byte {
	mark := `,"others":[`
	for _, other := range others {
		if other.addr.Zone() != "" {
			continue
		}
		b = append(other.addr.AppendTo(append(append(b, mark...), `{"address":"`...)), '"')
		if !other.works {
			b = other.appendFailure(b)
		}
		b, mark = append(b, '}'), ","
	}
	if mark == "," {
		b = append(b, ']')
	}
	return b
}

func (e ending) appendFailure(b []byte) []byte {
	b = appendWord(b, "failed", [phases]string{"name", "connect", "tls", "answer", "answer"}[e.phase])
	return appendWord(b, "fault", string(e.fault))
}

func appendWord(b []byte, key, word string) []byte {
	if word == "" {
		return b
	}
	return append(b, `,"`+key+`":"`+word+`"`...)
}

// significant rounds a number to three digits. Every node receives and stores every result.
func significant(n int64) int64 {
	unit := int64(1)
	for n/unit >= 1000 {
		unit *= 10
	}
	return (n + unit/2) / unit * unit
}

// addressPrefix begins the line of detail from which dmonitor learns which address a node used.
const addressPrefix = "address: "

// withAddress adds the address that the run used to its details, unless the target is an address, which is the same for all nodes.
func (c *call) withAddress(o outcome) outcome {
	addrs, _ := c.course.reach()
	if len(addrs) == 0 || slices.ContainsFunc(o.detail, isAddressLine) {
		return o
	}
	if !isAddress(c.targetName()) {
		o.detail = append([]string{addressLine(addrs)}, o.detail...)
	}
	return o
}

func addressLine(addrs []netip.Addr) string { return addressPrefix + addressList(addrs) }

func addressList(addrs []netip.Addr) string {
	var all []string
	for _, a := range addrs {
		all = append(all, a.String())
	}
	return strings.Join(all, ", ")
}

func isAddressLine(line string) bool { return strings.HasPrefix(line, addressPrefix) }

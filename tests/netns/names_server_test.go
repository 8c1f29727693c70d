//go:build netns

package netns

import (
	"net"
	"net/netip"
	"strings"
	"testing"

	"golang.org/x/net/dns/dnsmessage"
)

// deadIPv6 begins a name that also has an IPv6 address, which no machine has.
const deadIPv6 = "dead-ipv6"

// everyName stands for all names that a list lacks.
const everyName = "*"

// serveNames answers DNS queries on a socket until it is closed: A records for the names in the list, "no such name" for
// others.
func serveNames(t testing.TB, conn net.PacketConn, names func(asker net.Addr) map[string][4]byte) {
	buf := make([]byte, 1500)
	for {
		n, from, err := conn.ReadFrom(buf)
		if err != nil {
			return // the test has ended
		}
		answer, err := answerName(buf[:n], names(from))
		if err != nil {
			t.Errorf("the name server was asked something odd: %v", err)
			continue
		}
		_, _ = conn.WriteTo(answer, from) // an answer may be lost here as well as on the network
	}
}

func answerName(question []byte, names map[string][4]byte) ([]byte, error) {
	var p dnsmessage.Parser
	head, err := p.Start(question)
	if err != nil {
		return nil, err
	}
	q, err := p.Question()
	if err != nil {
		return nil, err
	}
	a, has := names[q.Name.String()]
	if !has {
		a, has = names[everyName]
	}
	msg := dnsmessage.Message{
		Header:    dnsmessage.Header{ID: head.ID, Response: true, Authoritative: true, RecursionDesired: head.RecursionDesired, RecursionAvailable: true},
		Questions: []dnsmessage.Question{q},
	}
	switch {
	case !has:
		msg.RCode = dnsmessage.RCodeNameError
	case a == [4]byte{}:
		msg.RCode = dnsmessage.RCodeServerFailure
	case q.Type == dnsmessage.TypeAAAA && strings.HasPrefix(q.Name.String(), deadIPv6):
		msg.Answers = []dnsmessage.Resource{{
			Header: dnsmessage.ResourceHeader{Name: q.Name, Type: q.Type, Class: q.Class, TTL: 1},
			Body:   &dnsmessage.AAAAResource{AAAA: netip.MustParseAddr("fd79:2::dead").As16()},
		}}
	case q.Type == dnsmessage.TypeA:
		msg.Answers = []dnsmessage.Resource{{
			Header: dnsmessage.ResourceHeader{Name: q.Name, Type: q.Type, Class: q.Class, TTL: 1},
			Body:   &dnsmessage.AResource{A: a},
		}}
	}
	return msg.Pack()
}

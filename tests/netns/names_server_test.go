//go:build netns

package netns

import (
	"net"
	"net/netip"
	"testing"

	"golang.org/x/net/dns/dnsmessage"
)

// everyName stands for all names that a list lacks.
const everyName = "*"

// serveNames answers DNS queries on a socket until it is closed: the addresses of the names in the list, SERVFAIL for a name
// without any, and "no such name" for others.
func serveNames(t testing.TB, conn net.PacketConn, names func(asker net.Addr) map[string][]netip.Addr) {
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

func answerName(question []byte, names map[string][]netip.Addr) ([]byte, error) {
	var p dnsmessage.Parser
	head, err := p.Start(question)
	if err != nil {
		return nil, err
	}
	q, err := p.Question()
	if err != nil {
		return nil, err
	}
	addresses, has := names[q.Name.String()]
	if !has {
		addresses, has = names[everyName]
	}
	msg := dnsmessage.Message{
		ID: head.ID, Response: true, Authoritative: true, RecursionDesired: head.RecursionDesired, RecursionAvailable: true,
		Questions: []dnsmessage.Question{q},
	}
	switch {
	case !has:
		msg.RCode = dnsmessage.RCodeNameError
	case len(addresses) == 0:
		msg.RCode = dnsmessage.RCodeServerFailure
	}
	header := dnsmessage.ResourceHeader{Name: q.Name, Type: q.Type, Class: q.Class, TTL: 1}
	for _, a := range addresses {
		switch {
		case q.Type == dnsmessage.TypeA && a.Is4():
			msg.Answers = append(msg.Answers, dnsmessage.Resource{Header: header, Body: &dnsmessage.AResource{A: a.As4()}})
		case q.Type == dnsmessage.TypeAAAA && a.Is6():
			msg.Answers = append(msg.Answers, dnsmessage.Resource{Header: header, Body: &dnsmessage.AAAAResource{AAAA: a.As16()}})
		}
	}
	return msg.Pack()
}

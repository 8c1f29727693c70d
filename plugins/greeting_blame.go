package plugins

import (
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
)

// blame returns the error for a refusal. It is this node's own if the reply says that the server refuses only this node's address.
func (d *dialogue) blame(refusal error, reply string) error {
	local, ok := d.conn.LocalAddr().(*net.TCPAddr)
	if ok && singlesOut(reply, local.AddrPort().Addr().Unmap().WithZone("")) {
		return ownError{refusal}
	}
	return refusal
}

// blameName is blame for the reply to HELO, which may also refuse the name that this node gives.
func (d *dialogue) blameName(refusal error, r reply) error {
	text := r.String()
	if r.code/100 == 5 && mentions(text, "helo") && mentions(text, "name", "literal", "argument") {
		return ownError{fmt.Errorf("its name is refused, set one with --fqdn: %w", refusal)}
	}
	return d.blame(refusal, text)
}

// singlesOut reports whether a refusal is a limit or a ban for the client at this address. These protocols have no code for that, so the
// words must say it, and name the address: behind a balancer, "too many connections from your IP" goes to everybody.
func singlesOut(reply string, mine netip.Addr) bool {
	limits := mentions(reply, "too many", "limit", "block", "listed", "blacklist", "a list", "banned", "denied")
	return limits && slices.Contains(addressesIn(reply), mine)
}

// addressesIn returns the IP addresses in a text.
func addressesIn(text string) []netip.Addr {
	var all []netip.Addr
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return strings.ContainsRune(" []()<>,;=", r) }) {
		if a, err := netip.ParseAddr(strings.TrimRight(strings.TrimPrefix(word, "IPv6:"), ".:")); err == nil {
			all = append(all, a.Unmap())
		}
	}
	return all
}

// mentions reports whether a server's text contains one of these phrases, which are in lower case.
func mentions(text string, phrases ...string) bool {
	text = strings.ToLower(text)
	return slices.ContainsFunc(phrases, func(p string) bool { return strings.Contains(text, p) })
}

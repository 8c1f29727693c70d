package proc

import (
	"context"
	"net"
	"net/mail"
	"os"
	"strings"
	"time"
)

// mailname is the file in which Debian and its relatives store the domain for a machine's mails.
const mailname = "/etc/mailname"

// lookupTimeout bounds the search for the machine's full name.
const lookupTimeout = 3 * time.Second

// DefaultSender returns the sender of mails if none is set: dmonitor@ the domain in /etc/mailname, or dmonitor@ the
// machine's full name. It may query the DNS, so only processes that send mails call it.
func DefaultSender(ctx context.Context) string {
	data, _ := os.ReadFile(mailname)
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	return "dmonitor@" + mailDomain(string(data), Host(), func(host string) (names []string) {
		addrs, _ := net.DefaultResolver.LookupHost(ctx, host)
		for _, a := range addrs {
			more, _ := net.DefaultResolver.LookupAddr(ctx, a)
			names = append(names, more...)
		}
		return names
	})
}

// mailDomain returns the domain for the sender's address, given the text of /etc/mailname, the machine's name, and a
// function that returns the names of the addresses of a host.
func mailDomain(mailname, host string, names func(host string) []string) string {
	first, _, _ := strings.Cut(strings.TrimSpace(mailname), "\n")
	if first = strings.TrimSpace(first); HasDomain("dmonitor@" + first) {
		return first
	}
	if strings.Contains(host, ".") {
		return host
	}
	for _, name := range names(host) {
		name = strings.TrimSuffix(name, ".")
		if short, _, _ := strings.Cut(name, "."); strings.EqualFold(short, host) && HasDomain("dmonitor@"+name) {
			return name
		}
	}
	return host
}

// HasDomain reports whether other mail servers may accept a sender's address as valid: its domain has a dot.
func HasDomain(sender string) bool {
	a, err := mail.ParseAddress(sender)
	if err != nil {
		return false
	}
	domain := a.Address[strings.LastIndexByte(a.Address, '@')+1:]
	return strings.Contains(domain, ".") && !strings.HasSuffix(strings.ToLower(domain), ".localdomain")
}

package board

import (
	"cmp"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Natural compares two names as people sort them: web2 comes before web10, and case doesn't count.
func Natural(a, b string) int {
	x, y := a, b
	for x != "" && y != "" {
		if m, n := digits(x), digits(y); m > 0 && n > 0 {
			p, q := strings.TrimLeft(x[:m], "0"), strings.TrimLeft(y[:n], "0")
			if c := cmp.Or(cmp.Compare(len(p), len(q)), strings.Compare(p, q)); c != 0 {
				return c
			}
			x, y = x[m:], y[n:]
		} else if c := cmp.Compare(lower(x[0]), lower(y[0])); c != 0 {
			return c
		} else {
			x, y = x[1:], y[1:]
		}
	}
	return cmp.Or(cmp.Compare(len(x), len(y)), strings.Compare(a, b))
}

func digits(s string) (n int) {
	for n < len(s) && '0' <= s[n] && s[n] <= '9' {
		n++
	}
	return n
}

func lower(c byte) byte {
	if 'A' <= c && c <= 'Z' {
		return c + 'a' - 'A'
	}
	return c
}

// listedHost is a host with its checks, paused ones included.
type listedHost struct {
	name   string
	groups []string // sorted
	tests  []string // in natural order
}

// hosts returns all hosts in natural order. It sorts them once for each catalog.
func (b *Board) hosts() []listedHost {
	if b.listed != nil {
		return b.listed
	}
	tests := map[string][]string{}
	for c := range b.catalog.Checks {
		tests[c.Host] = append(tests[c.Host], c.Test)
	}
	for _, p := range b.catalog.Paused {
		tests[p.Host] = append(tests[p.Host], p.Test)
	}
	b.listed = make([]listedHost, 0, len(tests))
	for host, all := range tests {
		slices.SortFunc(all, Natural)
		b.listed = append(b.listed, listedHost{host, b.catalog.Hosts[host].Groups, all})
	}
	slices.SortFunc(b.listed, func(x, y listedHost) int { return Natural(x.name, y.name) })
	return b.listed
}

// testsOf returns the tests of a host in natural order.
func (b *Board) testsOf(host string) []string {
	all := b.hosts()
	if i, ok := slices.BinarySearchFunc(all, host, func(h listedHost, name string) int { return Natural(h.name, name) }); ok {
		return all[i].tests
	}
	return nil
}

// eachMatching passes the checks that a pattern matches to handle, in natural order. It compares each host only once.
func (b *Board) eachMatching(pattern string, handle func(events.Check)) {
	hosts, _, _ := strings.Cut(pattern, "/")
	literal := !strings.ContainsAny(hosts, `*?[\@`)
	for _, h := range b.hosts() {
		if literal && !strings.EqualFold(hosts, h.name) || !b.catalog.Groups.Match(hosts, events.Check{Host: h.name, Test: h.tests[0]}) {
			continue
		}
		for _, test := range h.tests {
			if c := (events.Check{Host: h.name, Test: test}); hosts == pattern || b.catalog.Groups.Match(pattern, c) {
				handle(c)
			}
		}
	}
}

// Matching returns the first checks and open alerts that a pattern matches, and how many others it matches.
func (b *Board) Matching(pattern string, most int) (first []events.Check, more int) {
	first = []events.Check{}
	add := func(c events.Check) {
		if len(first) < most {
			first = append(first, c)
		} else {
			more++
		}
	}
	b.eachMatching(pattern, add)
	for _, c := range (events.Catalog{Groups: b.catalog.Groups, Alerts: b.WithAlerts().Alerts}).Matching(pattern) {
		add(c)
	}
	return first, more
}

package plugins

import (
	"context"
	"net"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"
)

// The next resolver counts in time, but never instead of one that works. The patience is 1 s, and the lookups have 5 s.
func TestFailover(t *testing.T) {
	t.Parallel()
	type lookup []struct {
		ms     int // after the answer before
		answer found
	}
	const never = 1e6
	address := found{addrs: []netip.Addr{netip.IPv6Loopback()}}
	denial := found{err: &net.DNSError{IsNotFound: true}}
	lateDenial := found{err: denial.err, late: true}
	silent := lookup{{ms: never}}
	finds := lookup{{10, address}}
	denies := lookup{{10, denial}}
	for _, c := range []struct {
		rule    string
		lookups []lookup // nil: it must not begin
		chosen  int
		ms      int
	}{
		{"the first finds the name", []lookup{{{900, address}}, nil, nil}, 0, 900},
		{"the first denies it", []lookup{denies, nil}, 0, 10},
		{"all refuse", []lookup{{{10, found{err: errNoDNS}}}, nil}, 0, 10},
		{"search domains take their time", []lookup{{{900, denial}, {900, denial}, {900, address}}, nil}, 0, 2700},
		{"the other family comes later", []lookup{{{10, address}, {3000, address}}, nil}, 0, 3010},
		{"the first is slow", []lookup{{{1900, address}}, finds}, 0, 1900},
		{"only the slow first knows the name", []lookup{{{4900, address}}, denies}, 0, 4900},
		{"the first is silent", []lookup{silent, finds}, 1, 2000},
		{"two are silent", []lookup{silent, silent, finds}, 2, 2000},
		{"the third is faster than the second", []lookup{silent, {{900, address}}, finds}, 1, 2000},
		{"the second denies it", []lookup{silent, denies, finds}, 1, 5000},
		{"the first works, and a query is lost", []lookup{{{10, denial}, {ms: never}}, denies}, 1, 5000},
		{"package net gets past the first, too", []lookup{{{3000, lateDenial}, {ms: never}}, denies}, 1, 5000},
		{"all are silent", []lookup{silent, silent}, 0, 5000},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
			defer cancel()
			f := failover{resolvers: len(c.lookups), patience: time.Second}
			f.lookUp = func(ctx context.Context, skipped int, report func(found)) {
				if c.lookups[skipped] == nil {
					t.Errorf("%s: resolver %d was asked", c.rule, skipped)
				}
				for _, next := range c.lookups[skipped] {
					select {
					case <-time.After(time.Duration(next.ms) * time.Millisecond):
						report(next.answer)
					case <-ctx.Done():
						report(found{err: ctx.Err()})
					}
				}
			}
			began := time.Now()
			answers := 0
			chosen := f.run(ctx, func(found) { answers++ })
			if took := time.Since(began); chosen != c.chosen || took != time.Duration(c.ms)*time.Millisecond || answers != len(c.lookups[chosen]) {
				t.Errorf("%s: %d answers of lookup %d after %v; want all of %d after %d ms", c.rule, answers, chosen, took, c.chosen, c.ms)
			}
		})
	}
}

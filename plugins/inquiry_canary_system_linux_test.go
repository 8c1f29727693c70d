//go:build system

package plugins

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"

	"golang.org/x/net/dns/dnsmessage"
)

const checksAtOnce = 30

func (c conduct) counted(queries *atomic.Int32) conduct {
	return func(m *dnsmessage.Message) bool {
		queries.Add(1)
		return c(m)
	}
}

// expectOfMany runs checks of a port at once. The pattern of their hosts has a place for a number.
func expectOfMany(t *testing.T, w *worker, hosts, port string, exit int) {
	t.Helper()
	var runs sync.WaitGroup
	defer runs.Wait()
	for i := range checksAtOnce {
		runs.Go(func() {
			o := run(t.Context(), "check_tcp", []string{fmt.Sprintf(hosts, i), "-p", port}, func(string) string { return "" }, w.resolver())
			expect(t, o.exit, o.String(), exit, "")
		})
	}
}

const oneResolver = "nameserver 127.0.0.51\nsearch .\n"

// A resolver that doesn't work gets few queries, although each check has a top-level domain of its own.
func TestDeadResolverIsNotFlooded(t *testing.T) {
	t.Parallel()
	for rule, c := range map[string]struct {
		config    string
		resolvers []conduct
		exit      int
		most      int32 // queries for each check, to any one resolver
	}{
		"one is silent":            {oneResolver, []conduct{ignoring}, exitUnknown, 7},
		"many attempts":            {threeResolvers + "options timeout:1 attempts:5", []conduct{ignoring, ignoring, ignoring}, exitUnknown, 7},
		"three are silent":         {threeResolvers, []conduct{ignoring, ignoring, ignoring}, exitUnknown, 7},
		"the second works":         {oneResolver + "nameserver 127.0.0.52", []conduct{ignoring, finding}, exitOK, 7},
		"SERVFAIL":                 {oneResolver, []conduct{failing}, exitUnknown, 5},
		"only local names reply":   {oneResolver + "search lan\noptions ndots:5", []conduct{denying.in("lan.", ignoring)}, exitUnknown, 9},
		"no Internet, and healthy": {oneResolver, []conduct{ignoring.in("com.", finding.losing(1))}, exitOK, 7},
	} {
		t.Run(rule, func(t *testing.T) {
			t.Parallel()
			if !isolated(t, c.config) {
				return
			}
			var queries [maxResolvers]atomic.Int32
			for i := range c.resolvers {
				c.resolvers[i] = c.resolvers[i].counted(&queries[i])
			}
			startResolvers(t, c.resolvers...)
			w := &worker{resolv: c.config}
			port := serve(t, silent)
			expectOfMany(t, w, "www.first.test%d", port, c.exit) // For their first second, the worker knows nothing yet.
			for i := range queries {
				queries[i].Store(0)
			}
			expectOfMany(t, w, "www.shop.test%d", port, c.exit)
			for i := range queries {
				if each := queries[i].Load() / checksAtOnce; each > c.most {
					t.Errorf("resolver %d got %d queries for each check, want at most %d", i+1, each, c.most)
				}
			}
		})
	}
}

// losing loses the first n queries of each question.
func (c conduct) losing(n int) conduct {
	sends := map[dnsmessage.Question]int{}
	return func(m *dnsmessage.Message) bool {
		sends[m.Questions[0]]++
		return sends[m.Questions[0]] > n && c(m)
	}
}

// The first runs after a resolver's silence get the right verdicts. Dark domains take no repetitions from a name whose packets are lost.
func TestResolverComesBack(t *testing.T) {
	t.Parallel()
	if !isolated(t, oneResolver) {
		return
	}
	var back atomic.Bool
	lossy := finding.losing(6).when(func(q dnsmessage.Question) bool { return q.Name.Data[0] == 'w' }, denying)
	works := ignoring.in("dark.test.", failing.in("broken.test.", lossy.in("lossy.test.", finding)))
	startResolvers(t, works.when(func(dnsmessage.Question) bool { return back.Load() }, ignoring))
	w := &worker{resolv: oneResolver}
	port := serve(t, silent)
	expectOfMany(t, w, "www%d.shop.test", port, exitUnknown)
	back.Store(true)
	expectOfMany(t, w, "www%d.shop.test", port, exitOK)
	var all sync.WaitGroup
	defer all.Wait()
	for hosts, exit := range map[string]int{"www.shop%d.dark.test": exitFail, "www%d.broken.test": exitFail, "www%d.lossy.test": exitOK} {
		all.Go(func() { expectOfMany(t, w, hosts, port, exit) })
	}
}

// A silent resolver isn't examined. It hides no broken domain, but it may be the one that knows a single word.
func TestVerdictsBesideASilentResolver(t *testing.T) {
	t.Parallel()
	const config = oneResolver + "nameserver 127.0.0.52"
	if !isolated(t, config) {
		return
	}
	isWord := func(q dnsmessage.Question) bool { return isSingleWord(q.Name.String()) }
	startResolvers(t, ignoring, failing.in("shop.test.", failing.when(isWord, denying)))
	w := &worker{resolv: config}
	var all sync.WaitGroup
	defer all.Wait()
	all.Go(func() { expectOfMany(t, w, "www%d.shop.test", "1", exitFail) })
	all.Go(func() { expectOfMany(t, w, "shop%d", "1", exitUnknown) })
}

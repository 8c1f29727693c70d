package plugins

import (
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"golang.org/x/net/dns/dnsmessage"

	"github.com/dmonitor/dmonitor/internal/testrun"
)

// lossy loses 40 % of the queries, and 40 % of the replies. Each zone and type has its own dice, so their order doesn't matter.
func (c conduct) lossy(seed uint64) conduct {
	dice := map[string]*rand.Rand{}
	return func(m *dnsmessage.Message) bool {
		_, zone, _ := strings.Cut(m.Questions[0].Name.String(), ".")
		key := fmt.Sprint(zone, uint16(m.Questions[0].Type))
		if dice[key] == nil {
			dice[key] = rand.New(rand.NewPCG(seed, uint64(crc32.ChecksumIEEE([]byte(key)))))
		}
		return dice[key].Float64() < 0.6*0.6 && c(m)
	}
}

// A lossy way to the resolver makes no healthy name fail, and hides no broken domain. Now and then the node may abstain.
func TestLossyResolver(t *testing.T) {
	testrun.Long(t, "waits for seconds")
	t.Parallel()
	const seeds = 60
	args := []string{"www.shop.test.", "-p", serve(t, silent)}
	var all sync.WaitGroup
	defer all.Wait()
	for rule, c := range map[string]struct {
		zone conduct
		exit int
	}{"healthy": {finding, exitOK}, "SERVFAIL": {failing, exitFail}, "silent": {ignoring, exitFail}} {
		together(t, &all, rule, func(t *testing.T) {
			var runs sync.WaitGroup
			var abstained atomic.Int32
			for seed := range uint64(seeds) {
				names := c.zone.in("shop.test.", denying).lossy(seed).resolver(t)
				runs.Go(func() {
					switch o := run(t.Context(), "check_tcp", args, func(string) string { return "" }, names); o.exit {
					case c.exit:
					case exitUnknown:
						abstained.Add(1)
					default:
						t.Errorf("seed %d: %s", seed, o.String())
					}
				})
			}
			runs.Wait()
			if n := abstained.Load(); n > seeds/10 {
				t.Errorf("the node abstained in %d of %d runs", n, seeds)
			}
		})
	}
}

// A query is not repeated once the host has answered, even if the resolver ignores its family.
func TestHealthyLookupIsSentOnce(t *testing.T) {
	testrun.Long(t, "waits for seconds")
	t.Parallel()
	var queries atomic.Int32
	names := conduct(func(m *dnsmessage.Message) bool {
		queries.Add(1)
		return finding.forIPv4(ignoring)(m)
	}).resolver(t)
	run(t.Context(), "check_ssh", []string{"www.shop.test.", "-p", serve(t, silent), "-t", "8"}, func(string) string { return "" }, names)
	if n := queries.Load(); n != 2 {
		t.Errorf("%d queries, want one for each family", n)
	}
}

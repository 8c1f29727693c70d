package plugins

import (
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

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

// A lossy way to the resolver makes no healthy name fail, and hides no broken domain.
func TestLossyResolver(t *testing.T) {
	testrun.Long(t, "waits for seconds")
	t.Parallel()
	args := []string{"www.shop.test.", "-p", serve(t, silent)}
	var all sync.WaitGroup
	defer all.Wait()
	for rule, c := range map[string]struct {
		zone  conduct
		exit  int
		seeds uint64
	}{"healthy": {finding, exitOK, 50}, "SERVFAIL": {failing, exitFail, 8}, "silent": {ignoring, exitFail, 8}} {
		for seed := range c.seeds {
			together(t, &all, fmt.Sprint(rule, " ", seed), func(t *testing.T) {
				o := unknown("not run")
				// On a busy machine a run may be out of time. The next one loses the same packets.
				for tries := 0; o.exit == exitUnknown && tries < 3; tries++ {
					names := c.zone.in("shop.test.", denying).lossy(seed).resolver(t)
					o = run(t.Context(), "check_tcp", args, func(string) string { return "" }, names)
				}
				expect(t, o.exit, o.String(), c.exit, "")
			})
		}
	}
}

// Once a search is over, it repeats no query. Otherwise a resolver that ignores IPv6 would get many from each healthy check.
func TestEndedSearchRepeatsNothing(t *testing.T) {
	testrun.Long(t, "waits for seconds")
	t.Parallel()
	var queries atomic.Int32
	names := conduct(func(*dnsmessage.Message) bool {
		queries.Add(1)
		return false
	}).resolver(t)
	c := &call{names: names, budget: 3 * time.Second}
	defer c.end()
	s, stop := c.search(t.Context(), "www.shop.test.", maxAddrs)
	stop()
	receive(t, s.lookup.done)
	if n := int(queries.Load()); n > 2*len(s.queries.resolvers) {
		t.Errorf("%d queries, want one for each family and resolver", n)
	}
}

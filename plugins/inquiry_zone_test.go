package plugins

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"golang.org/x/net/dns/dnsmessage"

	"github.com/dmonitor/dmonitor/internal/testrun"
)

// Each check of a silent domain is down, and sends few queries. Names that are silent in a domain that answers get all their repetitions.
func TestChecksShareTheSilenceOfTheirDomain(t *testing.T) {
	testrun.Long(t, "waits for seconds")
	t.Parallel()
	const checks = 10
	isHost := func(q dnsmessage.Question) bool { return strings.HasPrefix(q.Name.String(), "www") }
	var all sync.WaitGroup
	defer all.Wait()
	for rule, c := range map[string]struct {
		resolver conduct
		few      bool
	}{
		"the domain is silent":      {ignoring.in("shop.test.", denying), true},
		"only its hosts are silent": {ignoring.when(isHost, denying), false},
	} {
		together(t, &all, rule, func(t *testing.T) {
			var queries atomic.Int32
			server := conduct(func(m *dnsmessage.Message) bool {
				if strings.HasSuffix(m.Questions[0].Name.String(), ".shop.test.") {
					queries.Add(1)
				}
				return c.resolver(m)
			}).resolver(t)
			w := &worker{resolv: readResolverConfig()}
			var runs sync.WaitGroup
			for i := range checks {
				names := w.resolver()
				names.PreferGo = true
				names.Dial = server.Dial
				runs.Go(func() {
					expectEvidence(t, names, fmt.Sprintf("tcp www%d.shop.test. -4 -p 1 -t 8", i), "fail name broken_dns")
				})
			}
			runs.Wait()
			perCheck := int(queries.Load()) / checks / len(resolversIn(w.resolv))
			if few := perCheck < maxSends; few != c.few {
				t.Errorf("each check has caused %d queries", perCheck)
			}
		})
	}
}

func TestDomainOf(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{"www.Shop.test.": "shop.test.", "shop.test.": "shop.test.", "a.eu.shop.test.": "eu.shop.test."} {
		if got := domainOf(name); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}

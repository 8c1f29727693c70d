package plugins

import (
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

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

// What a worker has learnt about a domain doesn't make a check wrong.
func TestSharedSilenceMisleadsNoCheck(t *testing.T) {
	testrun.Long(t, "waits for seconds")
	t.Parallel()
	const check = "tcp www.shop.test. -4 -p 1 -t 8"
	var all sync.WaitGroup
	defer all.Wait()
	resolverOf := func(t *testing.T, w *worker, c conduct) workerResolver {
		names := w.resolver()
		names.PreferGo, names.Dial = true, c.resolver(t).Dial
		return names
	}
	together(t, &all, "a resolver that is out leaves no domain silent", func(t *testing.T) {
		w := &worker{resolv: readResolverConfig()}
		afterCanary := denying.first(int32(len(resolversIn(w.resolv))), ignoring).in(distantZone, ignoring)
		expectEvidence(t, resolverOf(t, w, afterCanary), check, "unknown without evidence")
		if w.zones.find("www.shop.test.", resolversIn(w.resolv)[0]).mayBeSilent() {
			t.Error("the domain counts as silent")
		}
	})
	together(t, &all, "a check that has left out its repetitions doesn't blame a domain that is only suspected", func(t *testing.T) {
		w := &worker{resolv: readResolverConfig()}
		names := resolverOf(t, w, ignoring.in("shop.test.", denying))
		w.zones.all = map[zoneAt]*zoneWatch{}
		for _, resolver := range resolversIn(w.resolv) {
			w.zones.all[zoneAt{"shop.test.", resolver}] = &zoneWatch{began: time.Now()} // It stays open.
		}
		expectEvidence(t, names, check, "unknown without evidence")
	})
	together(t, &all, "the domain is slow to answer, and the host is silent", func(t *testing.T) {
		w := &worker{resolv: readResolverConfig()}
		var sends sync.Map // by question
		isEarly := func(q dnsmessage.Question) bool {
			n, _ := sends.LoadOrStore(q, new(atomic.Int32))
			return n.(*atomic.Int32).Add(1) <= 4
		}
		slow := ignoring.when(isEarly, denying).in("shop.test.", denying)
		expectEvidence(t, resolverOf(t, w, ignoring.at("www.shop.test.", slow)), check, "fail name broken_dns")
	})
}

// A resolver that was out when an inquiry began is asked again once its control questions are over.
func TestSparingLeavesLateSends(t *testing.T) {
	t.Parallel()
	var sent countingConn
	c := sparingConn{Conn: &sent, zone: new(zoneWatch), spared: new(atomic.Bool)}
	var late int
	for i := range maxSends {
		before := sent.writes
		_, _ = c.Write(nil)                                     // countingConn never fails.
		if afterControls := i*4*3 > maxSends*5; afterControls { // The sends share four fifths of the time, and the controls have a third.
			late += sent.writes - before
		}
	}
	if late < 2 || sent.writes > maxSends/4 {
		t.Errorf("%d sends, of which %d were late", sent.writes, late)
	}
}

type countingConn struct {
	net.Conn
	writes int
}

func (c *countingConn) Write(p []byte) (int, error) {
	c.writes++
	return len(p), nil
}

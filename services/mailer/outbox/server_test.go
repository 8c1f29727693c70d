package outbox

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	serverAddress = netip.MustParseAddr("192.0.2.7")
	noConnection  = &events.Probe{Address: serverAddress, Failed: events.PhaseConnect, Fault: events.FaultRefused}
	unavailable   = &events.Probe{Address: serverAddress, Failed: events.PhaseAnswer, Status: 503}
)

// fails lets checks go down one after the other.
func (w *world) fails(how *events.Probe, apart time.Duration, names ...string) {
	for _, name := range names {
		e := w.decide(name, events.Opened)
		e.Outage.Votes[0].Probe = how
		w.commit(e)
		w.wait(apart)
	}
}

func (m mail) written() letter.Letter {
	return letter.WriteGroup(m.Items, letter.Options{Now: m.at, Host: m.Host})
}

func (w *world) wantSubjects(to string, starts ...string) {
	w.t.Helper()
	var got []string
	for _, m := range w.mails(to) {
		got = append(got, m.written().Subject)
	}
	w.expect(slices.EqualFunc(got, starts, strings.HasPrefix), "%s has got %q, want %q", to, got, starts)
}

// The customer has the sites 1 and 10 to 14. She learns no other name.
func TestDeadServerIsOneStory(t *testing.T) {
	w := newWorld(t, 3, to(ann), customerOf("site1*"))
	sites := w.many(14, "site%d/https")
	own := w.checks("web1/ping", "web1/ssh", "web1/disk")
	w.fails(noConnection, 5*second, sites[1])
	w.fails(noConnection, second/2, slices.Concat(sites[:1], sites[2:], own[:2])...)
	w.fails(nil, 5*minute, own[2])
	for _, name := range slices.Concat(own, sites) {
		w.up(name)
		w.wait(second / 2)
	}
	w.wait(5 * minute)
	w.wantSubjects(ann, "DOWN https on site2 ", "DOWN 17 checks on web1", "UP 17 checks on web1")
	w.wantEach(ann, slices.Concat(own, sites), "DOWN", "UP")
	w.expect(w.mails(ann)[0].at.Equal(noon), "the first mail has waited")
	w.wantSubjects(customer, "DOWN https on site1 ", "DOWN 6 checks on 192.0.2.7", "UP 6 checks on 192.0.2.7")
	for _, m := range w.mails(customer) {
		l := m.written()
		w.expect(!strings.Contains(l.Text+l.HTML, "web1") && !strings.Contains(l.Text+l.HTML, "site2"), "the customer reads:\n%s", l.Text)
	}
	for _, m := range w.mails(ann)[1:] {
		w.expect(m.written().InReplyTo == w.mails(ann)[0].written().MessageID, "%s is in another thread", m.written().Subject)
	}
	w.wantSettled()
}

func TestServerIsBackJustAfterTheMailAboutIt(t *testing.T) {
	w := newWorld(t, 3)
	sites := w.many(14, "site%d/https")
	w.fails(noConnection, 5*second, sites[0])
	w.fails(noConnection, 0, sites[1:]...)
	w.wait(17 * second)
	w.up(sites[0])
	w.wait(6 * second)
	w.up(sites[1:]...)
	w.wait(minute)
	w.wantSubjects(ann, "DOWN https on site1 ", "DOWN 14 checks on 192.0.2.7", "UP 14 checks on 192.0.2.7")
}

func TestOneLinkAcknowledgesADeadServer(t *testing.T) {
	w := newWorld(t, 1)
	sites := w.many(4, "site%d/https")
	w.fails(noConnection, 2*second, sites...)
	w.wait(minute)
	m := w.lastMail()
	var named []string
	letter.WriteGroup(m.Items, letter.Options{
		Now: m.at, Host: m.Host, Page: "https://monitor.example.com", Earlier: w.a.Open(ann, check(sites[1])),
		Answer: func(all ...events.Notice) string {
			for _, n := range all {
				named = append(named, n.Outage.Check.String())
			}
			return "token"
		},
	})
	slices.Sort(named)
	w.expect(slices.Equal(named, sites), "the link is for %v", named)
}

func TestA503CouplesNobody(t *testing.T) {
	w := newWorld(t, 3)
	sites := w.many(2, "site%d/https")
	w.fails(unavailable, 3*second, sites...)
	w.wait(minute)
	w.up(sites[0])
	w.wait(minute)
	w.want(ann, "0s DOWN site1/https", "3s DOWN site2/https", "1m6s UP site1/https")
}

// Each mailer goes by the address of a check's latest outage, also if it hasn't decided about that one.
func TestServerDiesAfterA503(t *testing.T) {
	w := newWorld(t, 3)
	site := w.many(1, "site%d/https")[0]
	w.fails(unavailable, minute, site)
	w.up(site)
	w.wait(minute)
	w.fails(noConnection, 0, site)
	for _, n := range w.nodes {
		w.expect(slices.Equal(n.book.HostsOn(serverAddress), []string{"site1"}), "%s doesn't know the server", n.Node)
	}
}

// The site's outage is committed first, and nobody will hear of it.
func TestParentDoesNotWaitForItsSites(t *testing.T) {
	w := newWorld(t, 3)
	w.behindGateway()
	w.broken[check(gateway)] = true
	w.fails(noConnection, second, www, gateway)
	w.wait(minute)
	w.up(gateway)
	w.wait(second)
	w.want(ann, "1s DOWN gw/ping", "1m2s UP gw/ping")
}

// More sites than get an extra run fail one after the other, and so do more than share a server.
func TestLargeServerIsAStorm(t *testing.T) {
	for _, n := range []int{120, 300} {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			w := newWorld(t, 3)
			sites := w.many(n, "site%d/https")
			w.fails(noConnection, minute/time.Duration(n), sites...)
			w.wait(5 * minute)
			mails := w.wantEach(ann, sites, "DOWN")
			w.expect(mails <= 7, "%d mails", mails)
			w.wantSettled()
		})
	}
}

// Nobody can claim the records that wait for the rest of the server, so they get turns.
func TestDeadServerIsNotifiedWithoutAMajority(t *testing.T) {
	for _, lostAfter := range []time.Duration{0, 3 * second, 7 * second, 11 * second} {
		t.Run(lostAfter.String(), func(t *testing.T) {
			w := newWorld(t, 3)
			sites := w.many(14, "site%d/https")
			w.fails(noConnection, second, sites[0])
			w.fails(noConnection, second/4, sites[1:]...)
			w.wait(lostAfter)
			w.expect(len(w.records) > 0, "nothing waits")
			w.noMajority = true
			w.b.kill()
			w.c.kill()
			w.wait(minute)
			w.wantEach(ann, sites, "DOWN")
			w.majorityIsBack()
			w.start("b", nil)
			w.wait(2 * minute)
			n := w.wantEach(ann, sites, "DOWN")
			w.expect(n <= 3, "%d messages at %s", n, w.arrivals(ann, noon))
			w.wantSettled()
		})
	}
}

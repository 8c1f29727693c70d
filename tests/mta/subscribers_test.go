//go:build mta

package mta

import (
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/tests/rig"
)

const alertKey = "script-0123456789"

// 2,000 subscribers get an incident and its end, and each time the sending node is killed on the way. An operator's notification goes through the
// same server, and doesn't wait for them.
func TestSubscribersOutlastTheirSender(t *testing.T) {
	const gone = "gone" + rig.Customers
	readers := rig.Readers(2000)
	mta := newExim(t, "PLAIN")
	s := shopWith(t, mta)
	s.AddSubscribers(append(readers, gone)...)
	notify(t, s, mta, "first") // It waits for the mailers' start, too.
	usual := notify(t, s, mta, "usual")

	out, _ := s.Nodes[0].Run("incident", "open", "shop", "Orders fail", "--component", "Web shop")
	id := regexp.MustCompile(`Incident (\w+)`).FindStringSubmatch(out)
	if id == nil {
		t.Fatalf("incident open: %s", out)
	}
	mta.awaitCustomers("Investigating", 100)
	meanwhile := notify(t, s, mta, "meanwhile")
	before := len(mta.customers("Investigating"))
	t.Logf("a notification took %v before the mailing and %v during it: %.1f times as long. It came before mail %d",
		usual, meanwhile, float64(meanwhile)/float64(usual), before+1)
	if before > len(readers)/2 {
		t.Errorf("the notification came after %d mails to subscribers", before)
	}
	finishWithoutSender(t, s, mta, "Investigating", len(readers))
	list := s.AwaitList(s.Nodes[0], subscriber.Tally{Subscribed: len(readers), Aside: 1})
	if first := list.Subscribers[0]; first.Address != gone || !strings.Contains(first.Reason, "550") {
		t.Errorf("the refused address is listed as %+v", first)
	}
	attempts := strings.Count(mta.log(), gone)

	if out, code := s.Nodes[0].Run("incident", "resolve", id[1], "Orders work again."); code != 0 {
		t.Fatalf("incident resolve: %s", out)
	}
	mta.awaitCustomers("Resolved", 100)
	finishWithoutSender(t, s, mta, "Resolved", len(readers))
	s.AwaitList(s.Nodes[0], list.Counts)
	if strings.Count(mta.log(), gone) != attempts {
		t.Error("the address that was set aside was tried again")
	}
	wantFewDoubled(t, mta, "Investigating")
	wantFewDoubled(t, mta, "Resolved")
	s.WantNoAddressLogged()
}

// shopWith starts three nodes. The operators and the status page each have an account at the server.
func shopWith(t *testing.T, mta *exim) *rig.Shop {
	t.Helper()
	server := fmt.Sprintf("@127.0.0.1:%d?tls=required", mta.port)
	s := rig.SetShop(t, "../..", 3, nil, "SSL_CERT_FILE="+mta.ca(), "DMONITOR_LOG_LEVEL=debug")
	s.OfferMail("smtp://status"+server, `smtp_password: "{{secret.status-mail}}"`)
	s.Nodes[0].WritePrivate("secrets.d/status-mail", password)
	for _, sender := range []string{"first", "usual", "meanwhile"} { // Three alerts of one sender would be a storm, which gets pauses.
		s.Nodes[0].WritePrivate("inbound.d/"+sender, "recipients: deputy@example.com\nkey: "+alertKey+sender)
	}
	for _, n := range s.Nodes {
		n.Set("DMONITOR_SMTP_URL", "smtp://monitor"+server)
		n.Set("DMONITOR_SMTP_PASSWORD_FILE", filepath.Join(mta.dir, "password"))
	}
	s.Start()
	return s
}

// notify raises an alert, and returns how long it took until the server had its mail.
func notify(t *testing.T, s *rig.Shop, mta *exim, name string) time.Duration {
	t.Helper()
	began := time.Now()
	alert := fmt.Sprintf(`{"id":%[1]q,"host":%[1]q,"title":%[1]q,"status":"firing"}`, name)
	rig.Until(t, "the alert is accepted", func() bool {
		res, err := http.Post("http://"+s.Nodes[0].Addr+":8081/alerts/"+alertKey+name, "application/json", strings.NewReader(alert))
		return err == nil && res.Body.Close() == nil && res.StatusCode == http.StatusOK
	})
	rig.Until(t, "the alert's mail", func() bool { return strings.Contains(mta.log(), `T="DOWN `+name) })
	return time.Since(began)
}

// finishWithoutSender kills the node that sends an update, and starts it again when all subscribers have that update.
func finishWithoutSender(t *testing.T, s *rig.Shop, mta *exim, subject string, all int) {
	t.Helper()
	n, _ := s.Sender()
	n.Kill()
	killed := time.Now()
	sent := len(mta.customers(subject))
	if sent == all {
		t.Fatalf("%s: the mailing was over before its node was killed", subject)
	}
	mta.awaitCustomers(subject, all)
	t.Logf("%s: %s was killed after %d mails, and the rest took %v", subject, n.Addr, sent, time.Since(killed))
	n.Start()
	rig.Until(t, "a node may fail again", func() bool {
		out, _ := n.Run("status", "--json")
		return regexp.MustCompile(`"may_fail": ?1`).MatchString(out)
	})
}

func wantFewDoubled(t *testing.T, mta *exim, subject string) {
	t.Helper()
	doubled := 0
	for _, n := range mta.customers(subject) {
		doubled += n - 1
	}
	t.Logf("%s: %d mails were doubled", subject, doubled)
	if most := 3 * subscriber.MostAtOnce; doubled > most { // On a busy machine, a living node can lose the lease, too.
		t.Errorf("%s: want at most %d doubled mails", subject, most)
	}
}

// customers counts, by recipient, the mails with a word in the subject that the server has accepted from the page's account.
func (e *exim) customers(subject string) map[string]int {
	got := map[string]int{}
	for line := range strings.Lines(e.log()) {
		isWhole := strings.HasSuffix(line, "\n")
		if isWhole && strings.Contains(line, " A=plain:status ") && strings.Contains(line, subject) {
			_, to, _ := strings.Cut(line, `" for `)
			got[to]++
		}
	}
	return got
}

// awaitCustomers waits until so many have a mail. A slow machine may take long, as long as the mailing goes on.
func (e *exim) awaitCustomers(subject string, n int) {
	e.t.Helper()
	for next := 0; next < n; {
		next = min(next+200, n)
		rig.Until(e.t, fmt.Sprintf("%d subscribers have %q", next, subject), func() bool { return len(e.customers(subject)) >= next })
	}
}

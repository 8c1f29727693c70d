//go:build cluster

package cluster

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/tests/rig"
)

const oneClick = "List-Unsubscribe=One-Click"

// Links work on every node and on both ports, without a redirect. They still do when no node has the cluster key of their time.
func TestSubscribersLinksOutlastTheKey(t *testing.T) {
	t.Parallel()
	old := key.New()
	young := key.New()
	s := rig.SetShop(t, "../..", 3, map[string]string{rig.KeyFile: old})
	s.OfferMail(s.Post.URL(0), "")
	s.Start()
	var confirm, leave []string
	for i, who := range rig.Readers(6) {
		n := s.Nodes[i%3]
		submit(t, s.PageURL(n)+"subscribe", "email="+who)
		l := s.AwaitMail(who, "Confirm")
		if got := l.Header.Get("List-Unsubscribe-Post"); got != oneClick {
			t.Errorf("List-Unsubscribe-Post: %q", got)
		}
		elsewhere := strings.NewReplacer(s.Nodes[0].Addr+":8081", fmt.Sprint(s.Nodes[(i+1)%3].Addr, ":", 8080+i%2))
		confirm = append(confirm, elsewhere.Replace(l.Link(subscriber.Confirm)))
		leave = append(leave, elsewhere.Replace(strings.Trim(l.Header.Get("List-Unsubscribe"), "<>")))
	}
	for _, link := range confirm[:3] {
		submit(t, link, "")
	}

	giveKeys(t, s, old, young)
	giveKeys(t, s, young, old)
	rig.Until(t, "the old key isn't needed", func() bool {
		out, code := s.Nodes[0].Run("status")
		return code == 0 && !strings.Contains(out, "keep the old line")
	})
	giveKeys(t, s, young)
	for _, n := range s.Nodes { // They forget what they have decrypted.
		n.Kill()
	}
	s.Start()

	for _, link := range confirm[3:] {
		submit(t, link, "")
	}
	s.AwaitList(s.Nodes[1], subscriber.Tally{Subscribed: 6})
	for _, link := range leave {
		submit(t, link, oneClick)
	}
	s.AwaitList(s.Nodes[2], subscriber.Tally{})
	s.WantNoAddressLogged()
}

// The majority is lost in the middle of a mailing. Mails wait and forms say so, and all goes on when it is back.
func TestSubscribersWaitForAMajority(t *testing.T) {
	t.Parallel()
	const newcomer = "new" + rig.Customers
	s := rig.SetShop(t, "../..", 3, map[string]string{rig.KeyFile: key.New()})
	s.OfferMail(s.Post.URL(0), "")
	s.Start()
	readers := rig.Readers(40)
	s.AddSubscribers(readers...)
	held := make(chan struct{})
	release := sync.OnceFunc(func() { close(held) })
	defer release()
	s.Post.Watch(func(step rig.Step, _ *rig.Letter) error {
		if step == rig.Taken {
			<-held
		}
		return nil
	})
	run(t, s.Nodes[0], "incident", "open", "shop", "Orders fail", "--component", "Web shop")
	rig.Until(t, "the first mail", func() bool { return len(toCustomers(s)) > 0 })
	last, others := s.Sender()
	for _, n := range others {
		n.Kill()
	}
	sent := len(toCustomers(s))
	release()

	form := s.PageURL(last) + "subscribe"
	leave := strings.Replace(toCustomers(s)[0].Link(subscriber.Unsubscribe), s.Nodes[0].Addr, last.Addr, 1)
	for _, url := range []string{form, leave} {
		if code, body := rig.Submit(url, "email="+newcomer, ""); code != http.StatusServiceUnavailable || !strings.Contains(body, "try again later") {
			t.Errorf("%s without a majority: %d %s", url, code, body)
		}
	}
	if more := len(toCustomers(s)) - sent; more >= subscriber.MostAtOnce {
		t.Errorf("%d mails were sent without a majority", more)
	}

	others[0].Start()
	for _, who := range readers {
		s.AwaitMail(who, "Orders fail")
	}
	if doubled := len(toCustomers(s)) - len(readers); doubled > 2*subscriber.MostAtOnce {
		t.Errorf("%d mails were doubled", doubled)
	}
	submit(t, form, "email="+newcomer)
	s.AwaitMail(newcomer, "Confirm")
	submit(t, leave, oneClick)
	s.AwaitList(last, subscriber.Tally{Subscribed: len(readers) - 1, Unconfirmed: 1})
	s.WantNoAddressLogged()
}

func toCustomers(s *rig.Shop) (all []rig.Letter) {
	for _, l := range s.Post.Letters() {
		if strings.HasSuffix(l.To[0], rig.Customers) {
			all = append(all, l)
		}
	}
	return all
}

// submit posts a form, again if the node asks for that, and wants 200.
func submit(t *testing.T, url, form string) {
	t.Helper()
	rig.Until(t, url+" takes the form", func() bool {
		code, body := rig.Submit(url, form, "")
		if code != http.StatusOK && code != http.StatusServiceUnavailable {
			t.Fatalf("POST %s: %d %s", url, code, body)
		}
		return code == http.StatusOK
	})
}

// giveKeys writes cluster.key on all nodes, and waits until they have read it.
func giveKeys(t *testing.T, s *rig.Shop, keys ...string) {
	t.Helper()
	const changed = "the cluster key has changed"
	for _, n := range s.Nodes {
		times := strings.Count(n.Log(), changed)
		n.WriteKey(strings.Join(keys, "\n") + "\n")
		rig.Until(t, changed, func() bool { return strings.Count(n.Log(), changed) > times })
	}
}

package subscription

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAnotherNodeGoesOn(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		const people = 60
		reached, goOn := make(chan bool), make(chan bool)
		s := newShop(t, &smtptest.Inbox{OnData: func(nth int) error {
			if nth == people/2 {
				close(reached)
				<-goOn
			}
			return nil
		}})
		s.add(people)
		facts, other := s.incident(), New(s.o)
		stop := s.run(s.Service)
		s.Offer(facts)
		<-reached
		s.run(other)
		other.Offer(facts)
		stop()
		close(goOn)
		testkit.Eventually(t, "everybody has the update, and nobody the lease", func() bool {
			got := map[string]bool{}
			for _, m := range s.inbox.All() {
				got[m.To[0]] = true
			}
			holder, err := s.o.Bus.LeaseHolder(t.Context(), Lease("shop"))
			return len(got) == people && holder == "" && err == nil
		})
		ids := map[string]bool{}
		for _, m := range s.inbox.All() {
			ids[smtptest.Parse(t, m.Data).Get(t, "Message-ID")] = true
		}
		if n := len(s.inbox.All()); n > people+subscriber.MostAtOnce || len(ids) != people {
			t.Errorf("%d people got %d mails with %d ids", people, n, len(ids))
		}
	})
}

func TestLinksAndUpdatesTakeTurnsAtThePagesPace(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newShop(t, &smtptest.Inbox{OnData: func(int) error { time.Sleep(10 * time.Millisecond); return nil }}) // Updates get what a link took.
		s.page.Mail.PerMinute = 100
		s.add(2)
		s.visit(form("new1@example.net"), 200)
		s.visit(form("new2@example.net"), 200)
		s.Offer(s.incident())
		began := time.Now()
		s.run(s.Service)
		order := ""
		for _, m := range s.inbox.Wait(t, 4) {
			order += m.To[0][:1]
		}
		if took := time.Since(began); !strings.HasPrefix(order, "nc") || took < subscriber.Takes(3, 100) {
			t.Errorf("the order is %s, within %v", order, took)
		}
	})
}

func TestARefusedAddressIsSetAside(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newShop(t, &smtptest.Inbox{OnRcpt: func(to string) error {
			if to == "customer1@example.net" {
				return smtptest.Says(550, "<"+to+">: no such user")
			}
			return nil
		}})
		s.add(3)
		s.run(s.Service)
		s.Offer(s.incident())
		testrun.Await(t, 15*time.Second, "the log says so", func() bool { return strings.Contains(s.log.String(), "aside") })
		if got := s.counts(); got != (subscriber.Counts{Subscribed: 2, Aside: 1}) || strings.Contains(s.log.String(), "customer") {
			t.Errorf("%+v\n%s", got, s.log.String())
		}
	})
}

func TestAStrangersAddressStopsNoUpdate(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newShop(t, &smtptest.Inbox{OnRcpt: func(to string) error {
			if to == "odd@example.net" {
				return smtptest.Says(421, "closing")
			}
			return nil
		}})
		s.add(2)
		s.visit(form("odd@example.net"), 200)
		s.Offer(s.incident())
		s.run(s.Service)
		s.inbox.Wait(t, 2)
	})
}

func TestAFailingAccountIsAProblemAndLosesNothing(t *testing.T) {
	for want, spoil := range map[string]func(*shop){
		"status-mail":                  func(s *shop) { s.page.Mail.Password = "status-mail" },
		"need url in its file":         func(s *shop) { s.page.URL = "" },
		"the operators' notifications": func(s *shop) { s.page.Mail.SMTPURL = s.o.Node.Pager.URL },
	} {
		t.Run(want, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				s := newShop(t, &smtptest.Inbox{})
				s.o.Node.Pager.URL = "smtp://pager@" + s.inbox.Addr
				good := s.files()
				s.page.Mail = new(*s.page.Mail)
				spoil(s)
				s.add(2)
				s.run(s.Service)
				s.Offer(s.incident())
				testkit.Eventually(t, "there is a problem", func() bool { return s.problem().Text != "" })
				if p := s.problem(); p.Urgent || !strings.Contains(p.Text, "status page shop") || !strings.Contains(p.Text, want) {
					t.Errorf("%+v", p)
				}
				s.Configure(good)
				s.inbox.Wait(t, 2)
				testkit.Eventually(t, "the problem ends", func() bool { return s.problem().Text == "" })
			})
		})
	}
}

func TestAMistakeShowsBeforeAnybodySubscribes(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newShop(t, &smtptest.Inbox{})
		s.page.URL = ""
		s.run(s.Service)
		testkit.Eventually(t, "there is a problem", func() bool { return strings.Contains(s.problem().Text, "need url") })
		s.page.URL = shopURL
		s.Configure(s.files())
		testkit.Eventually(t, "an edit ends it", func() bool { return s.problem().Text == "" })
	})
}

func TestNothingIsSentWhileNoPositionCanBeStored(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newShop(t, &smtptest.Inbox{})
		s.visit(form("ann@example.net"), 200)
		stream, err := s.o.Bus.JetStream().Stream(t.Context(), events.StreamRecords)
		if err != nil {
			t.Fatal(err)
		}
		config := stream.CachedInfo().Config
		allow := func(bytes int32) {
			config.MaxMsgSize = bytes
			if _, err := s.o.Bus.JetStream().UpdateStream(t.Context(), config); err != nil {
				t.Fatal(err)
			}
		}
		allow(1)
		var writes atomic.Int32
		if _, err := s.lists.Mailing("shop").Listen(func() { writes.Add(1) }); err != nil {
			t.Fatal(err)
		}
		s.run(s.Service)
		testkit.Eventually(t, "the node tries again", func() bool { return writes.Load() > 2 || s.inbox.Conns() > 0 })
		if s.inbox.Conns() > 0 {
			t.Error("the node has begun to send")
		}
		allow(-1)
		s.mail(1)
	})
}

// The pages are refreshed four times a minute. That must not wake the watch, and it has no timer of its own.
func TestAPageWithoutSubscribersIsLeftAlone(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newShop(t, &smtptest.Inbox{})
		s.Configure(s.files())
		p := &page{Service: s.Service, name: "shop", news: newSignal()}
		facts := s.incident()
		p.hear(&facts)
		p.hear(new(facts))
		if len(p.news) > 0 {
			t.Error("a refresh without news wakes the watch")
		}
		p.probed.Store(loginOf(s.o.Node, &state{settings: &s.page, catalog: s.files()})) // Its account is tried once.
		if st, err := p.read(t.Context()); err != nil || st.isDue() || st.timer() != nil {
			t.Errorf("%+v, %v", st, err)
		}
	})
}

// Several mails go out together at a fast pace. The pause after them is as long as all of them may take.
func TestUpdatesKeepThePagesPace(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		const people = 3 * subscriber.MostAtOnce
		arrived := make(chan time.Time, people)
		s := newShop(t, &smtptest.Inbox{OnData: func(int) error {
			arrived <- time.Now()
			return nil
		}})
		s.page.Mail.PerMinute = 60 * subscriber.MostAtOnce
		s.add(people)
		s.Offer(s.incident())
		s.run(s.Service)
		s.inbox.Wait(t, people)
		first := <-arrived
		for i := 1; i < people; i++ {
			want := time.Duration(i/subscriber.MostAtOnce) * time.Second
			if got := (<-arrived).Sub(first); got != want {
				t.Errorf("mail %d came %v after the first, want %v", i+1, got, want)
			}
		}
	})
}

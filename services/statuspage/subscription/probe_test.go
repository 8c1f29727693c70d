package subscription

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

func TestARefusedLoginShowsBeforeAMailIsDue(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newShop(t, &smtptest.Inbox{User: "apikey", Password: "renewed"})
		s.o.Node.Pager.URL = "smtp://apikey:pager@" + s.inbox.Addr
		s.page.Mail.SMTPURL = "smtp://apikey:revoked@" + s.inbox.Addr
		s.run(s.Service)
		testkit.Eventually(t, "there is a problem", func() bool { return s.problem().Text != "" })
		if p := s.problem(); p.Urgent || !strings.Contains(p.Text, "AUTH") || strings.Contains(p.Text, "revoked") {
			t.Errorf("%+v", p)
		}
		s.page.Mail = new(*s.page.Mail)
		s.page.Mail.SMTPURL = "smtp://apikey:renewed@" + s.inbox.Addr
		s.Configure(s.files())
		testkit.Eventually(t, "an edit ends it", func() bool { return s.problem().Text == "" })
		if s.inbox.Conns() != 2 || s.inbox.Datas() != 0 {
			t.Errorf("%d connections and %d mails", s.inbox.Conns(), s.inbox.Datas())
		}
	})
}

func TestALinkThatIsLostAtTheQuotaShowsAndCanBeAskedForAgain(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		var free atomic.Bool
		s := newShop(t, &smtptest.Inbox{OnData: func(int) error {
			if free.Load() {
				return nil
			}
			return smtptest.Says(454, "Throttling failure: Daily message quota exceeded.")
		}})
		var minutes atomic.Int64
		s.o.Now = func() time.Time { return time.Now().Add(time.Duration(minutes.Add(12)) * time.Minute) } // Each retry is due at once.
		s.visit(form("ann@example.net"), 200)
		s.run(s.Service)
		testkit.Eventually(t, "the quota and the loss both show", func() bool {
			_, lost := s.problems.Get("lost mails of shop")
			return lost && strings.Contains(s.problem().Text, "quota")
		})
		free.Store(true)
		s.visit(form("ann@example.net"), 200)
		s.visit(post(linkIn(s.mail(1), subscriber.Confirm)), 200)
	})
}

func TestWhomAReplyToTheRecipientBlames(t *testing.T) {
	for _, c := range []struct {
		code   int
		reply  string
		probe  subscriber.Outcome
		isTypo bool
	}{
		{553, "5.7.1 Sender address rejected: not owned by user", subscriber.Unusable, false},
		{554, "Message rejected: Email address is not verified.", subscriber.Unusable, false},
		{454, "4.7.1 Relay access denied", subscriber.Accepted, false},
		{450, "4.2.0 Greylisted", subscriber.Accepted, false},
		{450, "4.1.2 Recipient address rejected: Domain not found", subscriber.Accepted, true},
		{550, "5.1.1 User unknown", subscriber.Accepted, true},
	} {
		t.Run(c.reply, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				s := newShop(t, &smtptest.Inbox{OnRcpt: func(string) error { return smtptest.Says(c.code, c.reply) }})
				var a account
				defer a.close()
				a.use(s.o.Node, &state{settings: &s.page, catalog: s.files()}, subscriber.Secret{})
				r := a.verify(t.Context(), "fra")
				if r.Outcome != c.probe || accepted(r) == strings.Contains(r.Text, "from fra") {
					t.Errorf("the probe: %+v", r)
				}
				if r := a.sendLink(t.Context(), subscriber.Entry{Address: "ann@example.net"}, time.Now()); r.BlamesAddress != c.isTypo {
					t.Errorf("a link: %+v", r)
				}
			})
		})
	}
}

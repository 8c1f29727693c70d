package subscription

import (
	"context"
	"reflect"

	"github.com/dmonitor/dmonitor/internal/mail/smtp"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
)

// login is the settings on which the result of a probe depends.
type login struct {
	options smtp.Options // zero if the settings are wrong
	from    string
}

func loginOf(node Node, st *state) *login {
	var a account
	defer a.close()
	a.use(node, st, subscriber.Secret{})
	return &login{a.options, a.page.Mail.From}
}

// probeIsDue reports whether to try the account without a mail. A mail that is due tries it anyway.
func (p *page) probeIsDue(st *state) bool {
	if st.hasMail() {
		return false
	}
	untried := !reflect.DeepEqual(p.probed.Load(), loginOf(p.o.Node, st))
	return st.mailing.ProbeIsDue(st.list, untried, st.now)
}

// probe tries the account, and stores the result. No rest follows a failure, so the next mail is tried at once.
func (s *sender) probe(ctx, lease context.Context, st *state) error {
	s.account.use(s.o.Node, st, subscriber.Secret{})
	r := s.account.verify(lease, s.o.Node.Name)
	if lease.Err() != nil {
		return lease.Err()
	}
	st.mailing.SettleProbe(r, s.o.Now())
	if err := s.storeMailing(ctx, st); err != nil {
		return err
	}
	s.probed.Store(loginOf(s.o.Node, st))
	s.news.raise()
	return nil
}

// verify names the node in a failure, because a relay may refuse only that one.
func (a *account) verify(ctx context.Context, node string) subscriber.Result {
	if a.unusable != nil {
		return a.wrongSettings(a.unusable)
	}
	f := a.client.Verify(ctx, a.page.Mail.From)
	if f == nil {
		return subscriber.Result{Outcome: subscriber.Accepted}
	}
	outcome := subscriber.Unusable
	if f.Fault() == smtp.Temporary {
		outcome = subscriber.Unreachable
	}
	return subscriber.Result{Outcome: outcome, Text: smtp.Brief(f.Error(), maxReply) + " (tried from " + node + ")", Remedy: a.inFile(f.Remedy())}
}

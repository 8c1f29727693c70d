package subscription

import (
	"context"
	"errors"
	"net/url"
	"path"
	"reflect"
	"strings"
	"time"

	"golang.org/x/net/idna"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/mail/smtp"
	"github.com/dmonitor/dmonitor/internal/proc/named"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// maxReply is how much of a server's reply is kept for one address, in bytes.
const maxReply = 300

// account sends the mails of a page. Call use first.
type account struct {
	page   *events.StatusPage
	links  string // the address below which they are
	secret subscriber.Secret

	options  smtp.Options
	client   *smtp.Client
	unusable error
}

var (
	errNoKey     = errors.New("their addresses are stored encrypted, and there is no cluster key")
	errNoAddress = errors.New("the links in its mails need url in its file, or the cluster's public_url")
	errPager     = errors.New("it has the account of the operators' notifications, and would use up their quota")
)

// use takes the present settings. The connections stay unless the server or the login has changed.
func (a *account) use(node Node, st *state, secret subscriber.Secret) {
	a.page = st.settings
	a.links = inASCII(customer.FormAddress(a.page, st.catalog.Cluster))
	a.secret = secret
	a.unusable = a.prepare(node, named.Secrets{Catalog: st.catalog, Ring: node.Ring(), Config: node.Config})
}

// mistakeIn returns what is wrong with the settings of a page, if that shows without a mail. The scheduler reports missing secrets.
func mistakeIn(node Node, st *state) (_ subscriber.Result, found bool) {
	var a account
	defer a.close()
	a.use(node, st, subscriber.Secret{})
	if _, ofSecret := errors.AsType[*named.Error](a.unusable); ofSecret || a.unusable == nil {
		return subscriber.Result{}, false
	}
	return a.wrongSettings(a.unusable), true
}

// prepare makes the client, which connects only for its first mail.
func (a *account) prepare(node Node, secrets named.Secrets) error {
	server, err := secrets.PageMailServer(a.page.Mail)
	options := smtp.Options{Hostname: node.Hostname, SecretUser: server.URL != a.page.Mail.SMTPURL}.WithServer(server)
	switch {
	case secrets.Ring == nil:
		return errNoKey
	case err != nil:
		return err
	case a.links == "":
		return errNoAddress
	case smtp.SameAccount(options, pagerInFile(secrets)), smtp.SameAccount(options, node.Pager):
		return errPager
	}
	if a.client == nil || !reflect.DeepEqual(options, a.options) {
		a.close()
		a.options = options
		options.Dial = node.Dial // Functions can't be compared, so a.options lacks it.
		a.client, err = smtp.New(options)
	}
	return err
}

// pagerInFile returns the account in cluster.yaml, if there is one.
func pagerInFile(secrets named.Secrets) smtp.Options {
	if secrets.Catalog.Cluster == nil {
		return smtp.Options{}
	}
	server, _ := secrets.MailServer() // The mailer reports its error.
	return smtp.Options{}.WithServer(server)
}

func (a *account) close() {
	if a.client != nil {
		a.client.Close()
	}
}

// inASCII returns a web address as a mail's header can have it.
func inASCII(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return address
	}
	if name, err := idna.Lookup.ToASCII(u.Hostname()); err == nil {
		u.Host = strings.Replace(u.Host, u.Hostname(), name, 1)
	}
	return u.String()
}

func (a *account) sendLink(ctx context.Context, to subscriber.Entry, now time.Time) subscriber.Result {
	return a.send(ctx, a.writer(to, now).Confirmation(a.secret.Link(a.links, subscriber.Confirm, to.ID), to.Request.Time))
}

func (a *account) sendUpdate(ctx context.Context, to subscriber.Entry, update events.Bulletin, now time.Time) subscriber.Result {
	return a.send(ctx, a.writer(to, now).Update(update))
}

func (a *account) writer(to subscriber.Entry, now time.Time) letter.Subscriber {
	return letter.Subscriber{
		From: a.page.Mail.From, To: string(to.Address), Title: a.page.Title, Words: customer.WordsOf(a.page), Page: a.page, Now: now,
		Unsubscribe: a.secret.Link(a.links, subscriber.Unsubscribe, to.ID),
	}
}

func (a *account) send(ctx context.Context, l letter.Letter) subscriber.Result {
	to := subscriber.Address(l.To)
	if a.unusable != nil {
		return a.wrongSettings(a.unusable)
	}
	mail, err := smtp.Encode(l)
	if err != nil {
		return a.wrongSettings(errors.New(to.Hide(err.Error())))
	}
	_, f := a.client.Send(ctx, mail)
	if f == nil {
		return subscriber.Result{Outcome: subscriber.Accepted}
	}
	r := subscriber.Result{Outcome: outcomeOf(f), Text: smtp.Brief(to.Hide(f.Error()), maxReply), Remedy: a.inFile(f.Remedy())}
	r.BlamesSender = f.BlamesSender()
	r.BlamesAddress = f.BlamesAddress()
	switch f.Fault() {
	case smtp.Content:
		r.Remedy = "Have the mail server's filter accept the mails of this sender"
	case smtp.Recipient:
		r.Remedy = "Check that the mail server sends to other domains. If the address is wrong, remove it with dmonitor subscribers"
	case smtp.Temporary, smtp.Settings:
	}
	return r
}

func outcomeOf(f *smtp.Failure) subscriber.Outcome {
	fault := f.Fault()
	switch {
	case f.OfAnyMail() && fault == smtp.Temporary:
		return subscriber.Unreachable
	case f.OfAnyMail():
		return subscriber.Unusable
	case f.Unclear():
		return subscriber.Unclear
	case f.NoMailbox():
		return subscriber.NoMailbox
	case fault == smtp.Recipient:
		return subscriber.Refused
	case fault == smtp.Temporary:
		return subscriber.PutOff
	default:
		return subscriber.Denied
	}
}

func (a *account) wrongSettings(err error) subscriber.Result {
	remedy := "Correct " + a.file()
	if errors.Is(err, errNoKey) {
		remedy = "Make one with dmonitor keygen, and copy it to all nodes"
	}
	if secret, ok := errors.AsType[*named.Error](err); ok {
		remedy = secret.Remedy()
	}
	return subscriber.Result{Outcome: subscriber.Unusable, Text: a.inFile(err.Error()), Remedy: remedy}
}

func (a *account) file() string { return path.Join(confdir.StatusDir, a.page.Name, confdir.PageFile) }

// inFile rewrites what package smtp says about the pager's settings.
func (a *account) inFile(text string) string {
	return strings.NewReplacer(
		"there or in DMONITOR_SMTP_PASSWORD_FILE", "in the secret that smtp_password names",
		"the file that DMONITOR_SMTP_PASSWORD_FILE names", "smtp_password",
		"DMONITOR_SMTP_PASSWORD_FILE", "smtp_password",
		"DMONITOR_SMTP_URL", "smtp_url in "+a.file(),
		confdir.ClusterFile, a.file(),
		"DMONITOR_MAIL_FROM", "mail_from in "+a.file(),
	).Replace(text)
}

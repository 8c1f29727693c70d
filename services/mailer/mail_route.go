package mailer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/mail/smtp"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/proc/named"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// mailRoute is how this node sends mail now. Each of server, sender and page is from the node's variable, or else from cluster.yaml, or
// else the default. A server and its password are always from the same place.
type mailRoute struct {
	mailSettings
	client *smtp.Client // nil: see err
	err    error        // why the server in cluster.yaml can't be used

	defaultServer, defaultSender bool // nobody has set them
}

// mailSettings is what a client and its knowledge about the server depend on.
type mailSettings struct {
	url, secret               string // from cluster.yaml; empty: the node's own server
	tokenURL, clientID, scope string // of smtp_oauth
	from                      string
	fromInFile                bool
	unusable                  string // the text of an error
}

// mailRoutes keeps the route up to date.
type mailRoutes struct {
	own      *smtp.Client  // for the variable, or the default
	fixed    bool          // the variable is set
	sender   string        // the variable
	fallback string        // the default sender
	page     string        // the variable
	client   smtp.Options  // for further clients
	read     chan struct{} // closed when there is a configuration
	once     sync.Once
	changed  chan struct{}

	mu  sync.Mutex
	now *mailRoute
}

func newMailRoutes(o Options, own *smtp.Client) *mailRoutes {
	r := &mailRoutes{
		own: own, fixed: o.SMTPURL != "", sender: o.From, fallback: o.From, page: o.Page, read: make(chan struct{}), changed: make(chan struct{}, 1),
		client: smtp.Options{Hostname: proc.Host(), Dial: o.Dial, Problems: o.Problems},
	}
	if r.sender == "" {
		r.fallback = proc.DefaultSender(context.Background())
	}
	r.now = &mailRoute{from: r.fallback, client: own, defaultServer: !r.fixed, defaultSender: r.sender == ""}
	return r
}

// secrets returns those of the latest configuration.
func (m *Mailer) secrets() named.Secrets {
	return named.Secrets{Catalog: cmp.Or(m.catalog.Load(), &events.Catalog{}), Ring: m.ring(), Config: m.config}
}

// mailRoute returns the route for the present configuration, key and secrets.
func (m *Mailer) mailRoute() *mailRoute {
	r := m.routes
	r.mu.Lock()
	defer r.mu.Unlock()
	secrets := m.secrets()
	file := cmp.Or(secrets.Catalog.Cluster, &events.Cluster{})
	next := &mailRoute{client: r.own, defaultServer: !r.fixed && file.SMTPURL == "", defaultSender: r.sender == "" && file.MailFrom == ""}
	next.from, next.fromInFile = cmp.Or(r.sender, file.MailFrom, r.fallback), r.sender == "" && file.MailFrom != ""
	if !r.fixed && file.SMTPURL != "" {
		next.useFile(secrets, r.client)
	}
	if next.mailSettings != r.now.mailSettings {
		r.now = next
		select {
		case r.changed <- struct{}{}:
		default:
		}
	}
	return r.now
}

// useFile makes the route go through the server in cluster.yaml.
func (r *mailRoute) useFile(secrets named.Secrets, o smtp.Options) {
	server, err := secrets.MailServer()
	r.url = server.URL
	r.secret = server.Secret.Reveal()
	r.tokenURL = server.TokenURL
	r.clientID = server.ClientID
	r.scope = server.Scope
	if err == nil {
		o.SecretUser = server.URL != secrets.Catalog.Cluster.SMTPURL
		r.client, err = smtp.New(o.WithServer(server))
	}
	if err != nil {
		r.client = nil
		r.err = err
		r.unusable = inClusterFile.Replace(err.Error())
		return
	}
	if r.defaultSender { // A server with OAuth takes no other sender than the mailbox, unless an admin allows it.
		r.from = cmp.Or(r.client.Mailbox(), r.from)
	}
}

// awaitSettings waits for a moment until this mailer has read the configuration. It reports whether it knows its mail server: a new node
// must not take the default for that.
func (m *Mailer) awaitSettings(ctx context.Context) bool {
	select {
	case <-m.routes.read:
		return true
	case <-ctx.Done():
	case <-time.After(m.timing.configured):
	}
	return m.routes.fixed
}

// letterOptions returns the sender and the address of the page.
func (m *Mailer) letterOptions() letter.Options {
	file := cmp.Or(m.secrets().Catalog.Cluster, &events.Cluster{})
	return letter.Options{From: m.mailRoute().from, Now: m.now(), Page: cmp.Or(m.routes.page, file.URL), Lone: m.lone.Load()}
}

// forReader returns the options of a mail, whose times are in its reader's zone.
func (m *Mailer) forReader(o letter.Options, recipient string) letter.Options {
	return o.For(cmp.Or(m.catalog.Load(), &events.Catalog{}), recipient)
}

// Package smtp names variables in its errors. These replace them with the keys of a file.
var (
	inClusterFile = withPasswordKey("DMONITOR_SMTP_URL", "smtp_url in "+confdir.ClusterFile)
	inPageFile    = withPasswordKey("DMONITOR_SMTP_URL: ", "", "DMONITOR_SMTP_URL", "smtp_url")
)

func withPasswordKey(pairs ...string) *strings.Replacer {
	return strings.NewReplacer(append(pairs,
		"the file that DMONITOR_SMTP_PASSWORD_FILE names", "smtp_password", "DMONITOR_SMTP_PASSWORD_FILE", "smtp_password")...)
}

// beyondVariable completes the advice to use smtp_oauth, for a node that has its mail server from the variable.
func beyondVariable(text string) string {
	if !strings.Contains(text, "smtp_oauth") {
		return text
	}
	return text + ". Then remove DMONITOR_SMTP_URL and DMONITOR_SMTP_PASSWORD_FILE, which win over that file"
}

// words names the settings in a remedy as people have written them.
func (r *mailRoute) words(text string) string {
	if r.url != "" || r.err != nil {
		text = inClusterFile.Replace(text)
	} else if !r.defaultServer {
		text = beyondVariable(text)
	}
	if r.defaultServer {
		text = strings.ReplaceAll(text, "DMONITOR_SMTP_URL", "DMONITOR_SMTP_URL or smtp_url in "+confdir.ClusterFile)
	}
	if r.defaultSender {
		text = strings.ReplaceAll(text, "DMONITOR_MAIL_FROM", "DMONITOR_MAIL_FROM or mail_from in "+confdir.ClusterFile)
	}
	if r.fromInFile {
		text = strings.ReplaceAll(text, "DMONITOR_MAIL_FROM", "mail_from in "+confdir.ClusterFile)
	}
	return text
}

// errUnread is why no mail is sent before the configuration is known.
var errUnread = errors.New("this node hasn't read the configuration yet, which may name the mail server")

// obstacle returns why this node can't even try to send a mail, and what to do; nil if it can try.
func (r *mailRoute) obstacle(known bool) (f *outbox.Failure, remedy string) {
	switch {
	case !known:
		return &outbox.Failure{Text: errUnread.Error(), Waits: events.ForServer}, "Try again in a moment"
	case r.err == nil:
		return nil, ""
	}
	remedy = "Correct " + confdir.ClusterFile + ", or the secret that it names"
	if secret, ok := errors.AsType[*named.Error](r.err); ok {
		remedy = secret.Remedy()
	}
	text := fmt.Sprintf("the mail server in %s can't be used: %s", confdir.ClusterFile, r.unusable)
	return &outbox.Failure{Fault: outbox.BadSettings, Text: text, Waits: events.ForServer, Hint: remedy, NoRoute: true}, remedy
}

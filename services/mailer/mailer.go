package mailer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/mail"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/mail/smtp"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
	"github.com/dmonitor/dmonitor/services/mailer/program"
)

// DefaultSMTPURL is the mail server of a mailer if neither its Options nor cluster.yaml name one.
const DefaultSMTPURL = "smtp://localhost:25"

// Options set up a mailer.
type Options struct {
	Bus  *bus.Bus
	Node string // this mailer's name in the records of deliveries
	// SMTPURL is the mail server; empty: that in cluster.yaml, or else DefaultSMTPURL.
	//
	//	smtp://host[:25]     STARTTLS if the server offers it
	//	smtps://host[:465]   TLS from the first byte
	//	user:password@       before the host: log in. This needs TLS, except to a server on this host
	//	?tls=required        smtp: refuse a server without STARTTLS;  ?tls=off  don't try
	//	?verify=no           take any certificate
	//
	// Special characters in user and password are percent-encoded. The certificate must be valid for the host, unless the
	// host is a loopback address: there is nobody in between, and the mail servers of many systems come with a certificate
	// that nobody has signed.
	SMTPURL string
	// PasswordFile holds the password, if the URL doesn't: its first line. It is read again for each connection.
	PasswordFile string
	// From is the sender, as "ops@example.com" or "dmonitor <ops@example.com>"; empty: as cluster.yaml says, or else proc.DefaultSender.
	From string
	// Page is the address of the page, for links to it; empty: that in cluster.yaml, or else none.
	Page string
	// Config is the node's configuration folder, for the secrets that stay there without a cluster key; empty: there is none.
	Config string
	// Key is the cluster key, for the links with which recipients acknowledge an outage; nil: there are none.
	Key key.Source
	// Data is the folder for the journal of who was notified without a majority; empty: it is kept in memory only.
	Data string
	// Flapping is how many outages of one check within quiet.FlapsWithin count as flapping; 0: people are notified of each
	// outage.
	Flapping int
	// Remind is how often people are reminded of an alert; 0: the default; negative: never.
	Remind time.Duration
	// Programs are the programs that notify people through other channels than mail.
	Programs program.Options
	// Settings returns what a channel needs to reach a recipient; nil: no recipient has any settings.
	Settings func(events.Recipient) (events.ChannelSettings, error)
	// Clock corrects the machine's clock; nil: nothing does.
	Clock Clock
	// Dial connects to mail servers; nil: net.Dialer.
	Dial func(ctx context.Context, network, addr string) (net.Conn, error)
	// Metrics is where the mailer registers its metrics; nil: nowhere.
	Metrics prometheus.Registerer
	// Problems is where the mailer reports its problems; nil: nowhere.
	Problems problem.Reporter
	// HasBacklog reports whether the notifications of this process are behind; nil: never.
	HasBacklog func() bool
	Log        zerolog.Logger
}

// timing holds every duration of the mailer, so that tests can shorten them.
type timing struct {
	outbox.Timing
	attempt time.Duration // for one attempt: less than the hour after which the bus gives a notice to another mailer
	call    time.Duration // for one call on the bus, which may have to wait for an election
	grace   time.Duration // for the reply to a mail when the mailer is stopped: less than proc.StopTimeout

	configured time.Duration // how long a message waits for the first configuration
	secondHand time.Duration // how long an event waits whose notices a mailer is queueing already
	due        time.Duration // between two readings of answers, two steps of a call, and the first questions about an SMS
	gather     time.Duration // how long a call waits for more outages
	answers    time.Duration // how often to check whose answers to read, and how soon to read again after a failure
	lease      time.Duration // how long the mailer that reads them may be gone before another one does: a bot allows only one reader
	unanswered time.Duration // how long answers can't be read before that is reported
	verify     time.Duration // how often to check whether it is time to ask services whether they accept the recipients' settings
	warning    time.Duration // for how long new warnings are collected, so that those with one cause are one message
	bundle     time.Duration // how long a notification may wait until the list of its outages is stored; far apart, that takes 0.5 s
	mention    time.Duration // how long the notification of an outage may wait for the last text of the warning before it
	diagnosis  time.Duration // how long a later notification may wait for the newest diagnoses
	bulletin   time.Duration // how soon a source of bulletins is called again after an error
	chats      time.Duration // how long chats wait for a further acknowledgement

	phone phone.Patience
}

var defaultTiming = timing{
	Timing: outbox.DefaultTiming, attempt: 50 * time.Minute, call: 15 * time.Second, grace: proc.StopTimeout - time.Second,
	configured: 5 * time.Second, due: time.Second, answers: 5 * time.Second, lease: time.Minute, unanswered: 2 * time.Minute, verify: time.Minute,
	warning: 20 * time.Second, mention: 200 * time.Millisecond, bulletin: 15 * time.Second, secondHand: 50 * time.Millisecond, gather: 5 * time.Second,
	bundle: 2 * time.Second, chats: 3 * time.Second, diagnosis: 500 * time.Millisecond, phone: phone.DefaultPatience,
}

// Mailer notifies people. Create it with New, and run it once.
type Mailer struct {
	bus      *bus.Bus
	node     string
	config   string // Options.Config
	key      key.Source
	flapping int
	remind   time.Duration
	routes   *mailRoutes
	timing   timing
	log      zerolog.Logger
	clock    Clock
	began    time.Time

	loop
	journal   *journal
	catalog   atomic.Pointer[events.Catalog] // as this node's copy has it
	everybody atomic.Pointer[everybody]

	configured chan struct{}             // something has changed that concerns bulletins
	bulletins  map[string]bulletinSource // by what they write
	warned     warned
	others     otherHosts

	channels   *channelSender
	chats      *chats
	drills     *drills
	problems   problem.Reporter // nil: they are reported nowhere
	hasBacklog func() bool      // may be nil
	metrics    metrics
}

// New makes a mailer. Errors name the setting that is wrong, and the remedy.
func New(o Options) (*Mailer, error) {
	var fromErr error
	if _, err := mail.ParseAddress(o.From); err != nil && o.From != "" {
		fromErr = fmt.Errorf("DMONITOR_MAIL_FROM %q: want an address such as dmonitor@example.com: %w", o.From, err)
	}
	post, urlErr := smtp.New(smtp.Options{
		URL: cmp.Or(o.SMTPURL, DefaultSMTPURL), PasswordFile: o.PasswordFile, Hostname: proc.Host(), Dial: o.Dial, Problems: o.Problems,
	})
	if o.SMTPURL == "" && o.PasswordFile != "" { // Whoever edits cluster.yaml would choose the server that gets it.
		urlErr = errors.New("DMONITOR_SMTP_PASSWORD_FILE is set, but DMONITOR_SMTP_URL is not; set both, or write the password as smtp_password in cluster.yaml")
	}
	if err := errors.Join(urlErr, fromErr); err != nil {
		return nil, err
	}
	if o.Bus == nil {
		return nil, errNoBus
	}
	m := newMailer(o.Bus, o, post, defaultTiming)
	m.channels.resolver = net.DefaultResolver
	return m, nil
}

func newMailer(b *bus.Bus, o Options, post *smtp.Client, t timing) *Mailer {
	m := &Mailer{
		bus: b, node: o.Node, config: o.Config, key: o.Key, flapping: o.Flapping, remind: o.Remind,
		routes: newMailRoutes(o, post), timing: t, log: o.Log, clock: cmp.Or[Clock](o.Clock, &bus.Clock{}),
		loop: newLoop(), configured: make(chan struct{}, 1), warned: warned{complete: make(chan struct{})},
		problems: o.Problems, hasBacklog: o.HasBacklog, metrics: newMetrics(o.Metrics),
	}
	m.began = m.now()
	m.others.opened = make(chan struct{}, 1)
	countPending(o.Metrics, b)
	var err error
	if m.journal, err = openJournal(o.Data); err != nil {
		m.log.Error().Err(err).Msg("can't use the journal of notifications about uncommitted events; after a restart people may be notified twice")
	}
	m.channels = newChannelSender(m, o)
	m.chats = newChats(m)
	m.drills = newDrills(m)
	m.bulletins = m.bulletinSources()
	return m
}

// Run queues and sends notices until ctx ends; then it returns nil. A mail that is under way gets a few seconds to finish.
// An error means that the bus can't be used.
func (m *Mailer) Run(ctx context.Context) error {
	defer m.routes.own.Close()
	m.awaitClock(ctx)
	stop, err := m.hear() // Before the logs are read: otherwise a silence set in between would be missed.
	if err != nil {
		close(m.ended)
		return fmt.Errorf("subscribe: %w", err)
	}
	defer stop()
	group, ctx := errgroup.WithContext(ctx)
	part := func(what string, run func(context.Context) error) {
		group.Go(func() error {
			if err := run(ctx); err != nil && ctx.Err() == nil {
				return fmt.Errorf("%s: %w", what, err)
			}
			return nil
		})
	}
	part("decide", m.decide)
	part("follow the configuration", func(ctx context.Context) error { return m.bus.FollowCatalog(ctx, m.takeCatalogs()) })
	beside := func(events.Outage) bool { return true }
	part("read outages", func(ctx context.Context) error { return m.bus.ConsumeOutages(ctx, beside, m.handOutage) })
	part("read problems", func(ctx context.Context) error { return m.bus.ConsumeTroubles(ctx, m.handTrouble) })
	part("take notifications", m.takeNotices)
	part("watch the mail server", m.watchMail)
	part("watch the channels", func(ctx context.Context) error { m.channels.watch(ctx); return nil })
	part("look up whom chats mention", func(ctx context.Context) error { m.channels.mentions.run(ctx); return nil })
	part("follow up on calls and SMS", m.channels.followUps.run)
	part("read answers to notifications", newAnswers(m).run)
	part("show acknowledgements in chats", m.chats.run)
	part("verify settings of channels", (&verifier{m: m}).run)
	part("read how far outages reach", m.readOtherHosts)
	part("follow warnings", m.followWarnings)
	part("write digests and reports", m.runBulletins)
	part("send test notifications", newTrials(m).run)
	part("try configurations on the past", m.runBacktests)
	part("run drills", m.drills.run)
	return group.Wait()
}

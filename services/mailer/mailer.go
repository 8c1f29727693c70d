package mailer

import (
	"context"
	"errors"
	"fmt"
	"net/mail"
	"os"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/key"
	"github.com/dmonitor/dmonitor/pkg/proc"
	"github.com/dmonitor/dmonitor/services/mailer/backlog"
	"github.com/dmonitor/dmonitor/services/mailer/batch"
	"github.com/dmonitor/dmonitor/services/mailer/monthly"
	"github.com/dmonitor/dmonitor/services/mailer/program"
	"github.com/dmonitor/dmonitor/services/mailer/smtp"
)

// GiveUp is how long the mailer tries to send a notice, counted from when it was first queued.
const GiveUp = 24 * time.Hour

// DefaultSMTPURL is the mail server of a mailer whose Options name none.
const DefaultSMTPURL = "smtp://localhost:25"

// parallel is how many mails one mailer sends at once without a majority. More could overload a small mail server.
const parallel = 4

// Options set up a mailer.
type Options struct {
	Bus  *bus.Bus
	Node string // this mailer's name in the records of deliveries
	// SMTPURL is the mail server; empty: DefaultSMTPURL.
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
	// From is the sender, as "ops@example.com" or "dmonitor <ops@example.com>"; empty: as proc.DefaultSender says.
	From string
	// Page is the address of the page, for links to it; empty: none.
	Page string
	// Key is the cluster key, for the links with which recipients acknowledge an outage; nil: there are none.
	Key key.Source
	// Data is the folder for the journal of who was notified without a majority; empty: it is kept in memory only.
	Data string
	// Flapping is how many outages of one check within quiet.FlapsWithin count as flapping; 0: people are notified of each
	// outage.
	Flapping int
	// Programs are the programs that notify people through other channels than mail.
	Programs program.Options
	// Settings returns what a channel needs to reach a recipient; nil: no recipient has any settings.
	Settings func(events.Recipient) (events.ChannelSettings, error)
	// Metrics is where the mailer registers its metrics; nil: nowhere.
	Metrics prometheus.Registerer
	// Problems is where the mailer reports its problems; nil: nowhere.
	Problems Problems
	Log      zerolog.Logger
}

// queue is the part of the bus that a mailer uses.
type queue interface {
	monthly.Logs
	FollowCatalog(ctx context.Context, handle func(events.Catalog)) error
	Catalog(ctx context.Context) (events.Catalog, error) // from its leader, so it may be newer than FollowCatalog's
	ConsumeOutages(ctx context.Context, slow func(events.Outage) bool, handle func(context.Context, bus.Committed) error) error
	ConsumeTroubles(ctx context.Context, handle func(context.Context, bus.CommittedTrouble) error) error
	ConsumeOutagesForChannels(ctx context.Context, slow func(events.Outage) bool, handle func(context.Context, bus.Committed) error) error
	ConsumeTroublesForChannels(ctx context.Context, handle func(context.Context, bus.CommittedTrouble) error) error
	LastOutage(ctx context.Context, c events.Check) (bus.Committed, error)
	LastOutages(ctx context.Context) (map[events.Check]bus.Committed, error)
	Outages(ctx context.Context, since time.Time, handle func(bus.Committed) error) error
	LastTroubles(ctx context.Context) (map[events.TroubleKey]bus.CommittedTrouble, error)
	OutagesOf(ctx context.Context, c events.Check, since time.Time, handle func(bus.Committed) error) error
	TroublesOf(ctx context.Context, k events.TroubleKey, since time.Time, handle func(bus.CommittedTrouble) error) error
	Remarks(ctx context.Context, since time.Time, handle func(events.Remark) error) error
	Silences(ctx context.Context) ([]events.Silence, error)
	PutRemark(ctx context.Context, r events.Remark) error
	Do(ctx context.Context, o events.Order, answer func(events.Result)) (bus.Done, error)
	Hear(bus.Hearing) (stop func(), err error)
	AnswerTrials(handle func(t events.Trial, answer func(events.TrialResult))) (*bus.Subscription, error)
	Majority(ctx context.Context) error
	Publish(events.Message) error
	PutNotice(ctx context.Context, n events.Notice) error
	ConsumeNotices(ctx context.Context, parallel int, handle func(context.Context, *bus.Task)) error
	PendingNotices(ctx context.Context) (uint64, error)
	UntakenNotices(ctx context.Context) (uint64, error)
	FindNotice(ctx context.Context, notice string) (bus.Found, error)
	FindDelivery(ctx context.Context, notice string) (*events.Delivery, error)
	PutWaiting(ctx context.Context, w events.Waiting) error
	WaitingNotice(ctx context.Context, notice string) (bus.WaitingRecord, error)
	Waiting(ctx context.Context, handle func(events.Waiting) error) error
	CountWaiting(ctx context.Context) (uint64, error)
	QueueWaiting(ctx context.Context, notice string) error
	DeleteRecord(ctx context.Context, seq uint64) error
	HearWaiting(bus.WaitingNews) (stop func(), err error)
	HoldLease(ctx context.Context, name, holder string, ttl time.Duration, lead func(ctx context.Context, fence uint64) error) error
	Answer(ctx context.Context, a bus.Answer) (bus.Answered, error)
	Findings(ctx context.Context) ([]bus.StoredFinding, error)
	FollowFindings(handle func(events.Finding)) (stop func(), err error)
	LastDigest(ctx context.Context, recipient string) (events.Digest, uint64, error)
	PutDigest(ctx context.Context, d events.Digest, last uint64) (uint64, error)
	EachLastResult(ctx context.Context, handle func(bus.Arrived)) error
	ResultsOf(ctx context.Context, c events.Check, since time.Time, handle func(bus.Arrived) error) error
	PutDelivery(ctx context.Context, d events.Delivery) error
	Deliveries(ctx context.Context, since time.Time, handle func(events.Delivery) error) error
}

// timing holds every duration of the mailer, so that tests can shorten them.
type timing struct {
	first, longest time.Duration // delay before the second attempt, doubling up to longest
	giveUp         time.Duration
	server         time.Duration // the longest delay while the mail server is away
	takeOver       time.Duration // how long the others wait for the mailer whose turn it is to queue the retries that are due
	answer         time.Duration // how long to wait for the result of a retry before the next notice is tried
	again          time.Duration // how soon a recipient is tried again because mails for others are accepted
	end            time.Duration // how long to wait for the notice of an outage's end: there may be none
	attempt        time.Duration // for one attempt: less than the hour after which the bus gives a notice to another mailer
	call           time.Duration // for one call on the bus, which may have to wait for an election
	election       time.Duration // how long a notice waits for the logs that know whether it was sent already
	courtesy       time.Duration // for a call whose answer only improves a mail
	grace          time.Duration // for a mail that is under way when the mailer is stopped
	tick           time.Duration // how often to check whether people have to be notified without a majority
	stale          time.Duration // for events older than this, the mailer first asks the others whom they have notified
	ask            time.Duration // how long to wait for their answers
	renew          time.Duration // how often claims are renewed: a few times within told.ClaimFor
	stuck          time.Duration // if notices can't be queued for so long, people are notified without the queue
	unread         time.Duration // how often to check whether a mailer has taken the notices of committed events
	due            time.Duration // how often to check for reminders that are due, after a change
	reread         time.Duration // how often the logs are read for missed events
	answers        time.Duration // how often to check whose answers to read, and how soon to read again after a failure
	lease          time.Duration // how long the mailer that reads them may be gone before another one does: a bot allows only one reader
	unanswered     time.Duration // how long answers can't be read before that is reported
	verify         time.Duration // how often to check whether it is time to ask services whether they accept the recipients' settings
	unreached      time.Duration // if somebody can't be reached for so long, others are notified instead
	warning        time.Duration // for how long new warnings are collected, so that those with one cause are one message
	bulletin       time.Duration // how soon a source of bulletins is called again after an error
	operators      time.Duration // how often to check whether operators are due later than others
	host           batch.Waits   // for notices about other checks of the same host
}

var defaultTiming = timing{
	first: backlog.DefaultRules.First, longest: backlog.DefaultRules.Longest, giveUp: GiveUp,
	server: backlog.DefaultRules.Server, takeOver: backlog.DefaultRules.TakeOver, answer: backlog.DefaultRules.Answer,
	again: backlog.DefaultRules.Again, end: time.Minute,
	attempt: 50 * time.Minute, call: 30 * time.Second, election: 12 * time.Second, courtesy: 2 * time.Second, grace: 10 * time.Second,
	tick: 500 * time.Millisecond, stale: 20 * time.Second, ask: time.Second,
	renew: 10 * time.Second, stuck: events.UncommittedAfter, unread: 5 * time.Second,
	due: time.Second, reread: 30 * time.Second, answers: 5 * time.Second, lease: time.Minute, unanswered: 2 * time.Minute,
	unreached: 5 * time.Minute, verify: time.Minute, bulletin: 15 * time.Second, warning: 20 * time.Second, operators: time.Minute, host: batch.DefaultWaits,
}

// Mailer notifies people by mail. Create it with New.
type Mailer struct {
	bus    queue
	node   string
	from   string
	page   string // Options.Page
	key    key.Source
	client *smtp.Client
	timing timing
	log    zerolog.Logger
	began  time.Time

	failures memo // notice id: why its last attempt failed
	accepted memo // notice id: the server's reply to its mail, until it is on record
	recorded memo // notice id: its delivery is on record
	passedOn memo // notice id: others were notified instead
	replies  memo // notice id: what a channel replied to its message, sent by whichever mailer
	sending  inHand

	operators memo // trouble and person: the person was notified of it

	early      chan events.Outage // events whose notices are queued early
	everybody  atomic.Pointer[everybody]
	remarks    chan events.Remark // what other mailers have notified people of
	configured chan struct{}      // the configuration has changed, for runBulletins
	minority   *minority
	ledger     *ledger
	notified   notified

	bulletins map[string]bulletinSource // by what they write
	warned    warned
	digested  memo // a bulletin about warnings and its recipient: it is queued

	unreached   unreached
	substitutes substitutes
	retries     *retries
	channels    *channelSender
	problems    problems
	metrics     metrics
}

// New makes a mailer. Errors name the setting that is wrong, and the remedy.
func New(o Options) (*Mailer, error) {
	host, err := os.Hostname()
	if err != nil || host == "" {
		host = "localhost"
	}
	if o.From == "" {
		o.From = proc.DefaultSender(context.Background())
	}
	if o.SMTPURL == "" {
		o.SMTPURL = DefaultSMTPURL
	}
	_, fromErr := mail.ParseAddress(o.From)
	if fromErr != nil {
		fromErr = fmt.Errorf("DMONITOR_MAIL_FROM %q: want an address such as dmonitor@example.com: %w", o.From, fromErr)
	}
	post, urlErr := smtp.New(smtp.Options{URL: o.SMTPURL, PasswordFile: o.PasswordFile, Hostname: host, Problems: o.Problems})
	if err := errors.Join(urlErr, fromErr); err != nil {
		return nil, err
	}
	if o.Bus == nil {
		return nil, errNoBus
	}
	return newMailer(o.Bus, o, post, defaultTiming), nil
}

func newMailer(b queue, o Options, post *smtp.Client, t timing) *Mailer {
	m := &Mailer{bus: b, node: o.Node, from: o.From, page: o.Page, key: o.Key, client: post, timing: t, log: o.Log, began: time.Now(), problems: problems{to: o.Problems}, metrics: newMetrics(o.Metrics), early: make(chan events.Outage), remarks: make(chan events.Remark, maxRemarks), configured: make(chan struct{}, 1), warned: warned{complete: make(chan struct{})}}
	m.minority, m.ledger, m.retries = newMinority(m, o.Data), newLedger(m, o.Flapping), newRetries(m)
	m.channels = newChannelSender(m, o)
	m.bulletins = m.bulletinSources()
	return m
}

// Run queues and sends notices until ctx ends; then it returns nil. A mail that is under way gets a few seconds to finish.
// An error means that the bus can't be used.
func (m *Mailer) Run(ctx context.Context) error {
	defer m.client.Close()
	m.log.Info().Msgf("sending mail from %s through %s", m.from, m.client)
	group, ctx := errgroup.WithContext(ctx)
	part := func(what string, run func() error) {
		group.Go(func() error {
			if err := run(); err != nil && ctx.Err() == nil {
				return fmt.Errorf("%s: %w", what, err)
			}
			return nil
		})
	}
	m.ledger.begin(time.Now())
	say := m.logWhetherAnybodyIsNotified()
	part("follow the configuration", func() error {
		return m.bus.FollowCatalog(ctx, func(c events.Catalog) {
			m.minority.catalog.Store(&c)
			m.ledger.catalog(c)
			m.log.Debug().Msgf("%d recipients configured", len(c.Recipients))
			say(c)
			m.wakeBulletins()
		})
	})
	part("watch the mail server", func() error { m.client.Watch(ctx, m.from, m.mailRecipients, m.retries.recovered); return nil })
	part("watch the channels", func() error { m.channels.watch(ctx); return nil })
	part("notify without a majority", func() error { return m.minority.run(ctx) })
	part("send reminders", func() error {
		select { // Subscribe before reading the logs: otherwise a silence set in between would be missed.
		case <-m.minority.subscribed:
			return m.ledger.run(ctx)
		case <-ctx.Done():
			return nil
		}
	})
	part("notify operators who are due later", func() error { return m.runLaterOperators(ctx) })
	part("queue notices early", func() error { return m.runEarly(ctx) })
	part("read outages", func() error { return m.bus.ConsumeOutages(ctx, m.ledger.slow, m.fanOut) })
	part("read outages for channels", func() error { return m.bus.ConsumeOutagesForChannels(ctx, m.ledger.slow, m.fanOutToChannels) })
	part("read troubles", func() error { return m.bus.ConsumeTroubles(ctx, m.fanOutTrouble) })
	part("read troubles for channels", func() error { return m.bus.ConsumeTroublesForChannels(ctx, m.fanOutTroubleToChannels) })
	part("follow remarks", func() error { return m.runRemarks(ctx) })
	part("count notices", func() error { return m.countPending(ctx) })
	part("queue what is due", func() error { return m.retries.run(ctx) })
	part("send notices", func() error {
		select { // The mail about an outage mentions the warning before it. Meanwhile, other mailers may take the notices.
		case <-m.warned.complete:
		case <-ctx.Done():
		case <-time.After(m.timing.courtesy):
		}
		return m.sendQueued(ctx)
	})
	part("read answers to notifications", func() error { return newAnswers(m).run(ctx) })
	part("verify settings of channels", func() error { return (&verifier{m: m}).run(ctx) })
	part("follow warnings", func() error { return m.followWarnings(ctx) })
	part("write bulletins", func() error { return m.runBulletins(ctx) })
	part("send test notifications", func() error { return newTrials(m).run(ctx) })
	return group.Wait()
}

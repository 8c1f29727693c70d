package subscription

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	leaseLife  = 5 * time.Second
	othersTurn = time.Second // after a node has given the lease up
	storeAgain = 500 * time.Millisecond
)

// Lease returns the name of the lease that the sender of a page's mails holds.
func Lease(page string) string { return "subscribers-" + customer.ID(page) }

// compete takes the lease whenever something is due, until ctx ends. Nobody holds it in between, because each renewal is a write.
func (p *page) compete(ctx context.Context) error {
	for p.due.wait(ctx, nil) {
		s := sender{page: p}
		turn, end := context.WithCancel(ctx)
		err := p.o.Bus.HoldLease(turn, Lease(p.name), p.o.Node.Name, leaseLife, func(lease context.Context, _ uint64) error {
			defer end()
			s.run(ctx, lease)
			return nil
		})
		refused := turn.Err() == nil
		end()
		if refused {
			return err
		}
		s.rest(ctx)
	}
	return nil
}

// sender is a node while it holds the lease. Its methods send mails only while lease lasts. They store the results as long as ctx lasts,
// which spares a doubled mail if no other node has gone on meanwhile.
type sender struct {
	*page
	account    account
	hasWritten bool
	owed       time.Duration // to the updates, before the next link

	failing *events.Catalog // with which the account has failed; nil: it hasn't
	restFor time.Duration
}

// Why a sender stops, apart from errors of the bus.
var (
	errNothingDue = errors.New("nothing is due")
	errAccount    = errors.New("the mail server takes no mail from this node")
)

func (s *sender) run(ctx, lease context.Context) {
	defer s.account.close()
	for lease.Err() == nil {
		if err := s.step(ctx, lease); err != nil {
			s.o.Log.Debug().Err(err).Msgf("this node stops sending for the status page %s", s.name)
			return
		}
	}
}

// step does the next thing that is due.
func (s *sender) step(ctx, lease context.Context) error {
	began := time.Now()
	st, err := s.read(lease)
	switch {
	case err != nil:
		return err
	case st.advanced, st.hasMail() && !s.hasWritten: // A node that can't write would send the same mails at each of its turns.
		s.hasWritten = true
		return s.storeMailing(lease, &st)
	case st.expired:
		return s.expire(lease, &st)
	case st.probe:
		return s.probe(ctx, lease, &st)
	case !st.hasMail():
		return errNothingDue
	}
	return s.send(ctx, lease, &st, began)
}

// expire forgets the old requests, and counts the links that were never sent.
func (s *sender) expire(ctx context.Context, st *state) error {
	st.givenUp = st.list.ExpiredUnsent(st.now)
	err := s.storeEdits(ctx, func(l subscriber.List) subscriber.Edits { return l.Expire(st.now) })
	if err != nil || st.givenUp == 0 {
		return err
	}
	st.mailing.Loss.Add(st.givenUp, "", st.now)
	return s.storeMailing(ctx, st)
}

// send sends the next mails, and then waits. It waits with the lease, so the next holder keeps the pace, too.
//
// After a link, the updates get as much time as the link took. So neither a long list nor strangers' slow addresses hold up the other.
func (s *sender) send(ctx, lease context.Context, st *state, began time.Time) (err error) {
	secret, _ := s.lists.Secret(s.name) // read has just opened the list.
	s.account.use(s.o.Node, st, secret)
	gap := subscriber.Takes(1, st.settings.Mail.PerMinute)
	updateIsOwed := s.owed > 0 && len(st.batch.To) > 0
	var rest time.Duration
	if st.request.ID == "" || updateIsOwed {
		rest, err = s.sendUpdate(ctx, lease, st)
		gap *= time.Duration(len(st.batch.To))
		s.owed -= max(gap, time.Since(began))
	} else {
		rest, err = s.sendLink(ctx, lease, st)
		s.owed = time.Since(began)
	}
	sleep.For(lease, gap-time.Since(began))
	if rest > 0 {
		s.failing = st.catalog
		s.restFor = rest
		return errors.Join(err, errAccount)
	}
	return err
}

// rest waits without the lease, since the server may refuse only this node. An edit of the configuration ends a long rest, because it may
// correct the account.
func (s *sender) rest(ctx context.Context) {
	sleep.For(ctx, othersTurn)
	ctx, stop := context.WithTimeout(ctx, s.restFor)
	defer stop()
	for ctx.Err() == nil && s.catalog.Load() == s.failing {
		sleep.For(ctx, time.Second)
	}
}

// sendLink sends one link for confirming. It returns how long the account needs a rest.
func (s *sender) sendLink(ctx, lease context.Context, st *state) (rest time.Duration, err error) {
	r := s.account.sendLink(lease, st.request, st.now)
	if lease.Err() != nil && !accepted(r) {
		return 0, lease.Err()
	}
	now := s.o.Now()
	if err := s.storeEdits(ctx, func(l subscriber.List) subscriber.Edits { return l.SettleRequest(st.request.ID, r, now) }); err != nil {
		return 0, err
	}
	if !accepted(r) {
		s.o.Log.Info().Msgf("the status page %s couldn't send a link for confirming: %s", s.name, r.Text)
	}
	before := st.mailing
	rest = st.mailing.NoteLink(st.request, r, now)
	if reflect.DeepEqual(st.mailing, before) {
		return rest, nil
	}
	return rest, s.storeMailing(ctx, st)
}

// sendUpdate is sendLink for the next mails with an update.
func (s *sender) sendUpdate(ctx, lease context.Context, st *state) (rest time.Duration, err error) {
	results := make([]subscriber.Result, len(st.batch.To))
	var sending sync.WaitGroup
	for i, to := range st.batch.To {
		sending.Go(func() { results[i] = s.account.sendUpdate(lease, to, st.batch.Update.Bulletin, st.now) })
	}
	sending.Wait()
	if lease.Err() != nil && !slices.ContainsFunc(results, accepted) {
		return 0, lease.Err()
	}
	now := s.o.Now()
	settled := st.mailing.Settle(st.batch, results, now)
	st.givenUp = settled.GivenUp
	if err := s.storeMailing(ctx, st); err != nil {
		return 0, err
	}
	for id, reply := range settled.Aside {
		if err := s.storeEdits(ctx, func(l subscriber.List) subscriber.Edits { return l.SetAside(id, reply, now) }); err != nil {
			return 0, err
		}
		s.o.Log.Info().Msgf("the status page %s has set a subscriber aside: %s", s.name, reply)
	}
	return settled.Pause, nil
}

func accepted(r subscriber.Result) bool { return r.Outcome == subscriber.Accepted }

func (s *sender) storeMailing(ctx context.Context, st *state) error {
	err := s.retry(ctx, func(ctx context.Context) error { return s.lists.Mailing(s.name).Put(ctx, st.mailing, st.seq) })
	if err == nil && st.givenUp > 0 {
		s.o.Log.Warn().Msgf("the status page %s has given up %s to subscribers, which waited too long", s.name, events.Count(st.givenUp, "mail"))
	}
	return err
}

func (s *sender) storeEdits(ctx context.Context, decide func(subscriber.List) subscriber.Edits) error {
	return s.retry(ctx, func(ctx context.Context) error {
		_, err := s.lists.Change(ctx, s.name, func(_ subscriber.Secret, l subscriber.List) (subscriber.Edits, error) { return decide(l), nil })
		return err
	})
}

// retry repeats a write until it is stored, another node was first, or ctx ends.
func (s *sender) retry(ctx context.Context, write func(context.Context) error) error {
	defer s.stuck.Store(nil)
	for {
		attempt, stop := context.WithTimeout(ctx, busWait)
		err := write(attempt)
		stop()
		if err == nil || errors.Is(err, bus.ErrConflict) {
			return err
		}
		s.stuck.Store(&err)
		if !sleep.For(ctx, storeAgain) {
			return err
		}
	}
}

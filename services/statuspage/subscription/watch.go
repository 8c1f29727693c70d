package subscription

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Timing of the watch.
const (
	settleTime = 300 * time.Millisecond // from the news of a change until it is stored, as a rule
	busyEvery  = 3 * time.Second        // while mails wait, and after news or an error
	idleEvery  = time.Minute
	busWait    = 10 * time.Second
)

// page is the work for one status page.
type page struct {
	*Service
	name string
	said atomic.Pointer[said]
	news signal // for watch
	due  signal // for compete
	stop func()

	stuck  atomic.Pointer[error] // why this node's last write has failed; nil: it hasn't
	probed atomic.Pointer[login] // what this node has last tried without a mail
}

// said is what a page has said.
type said struct {
	record  *customer.Record
	written int                        // the number of people's texts, which may arrive after the record
	updates func() []subscriber.Update // computes them only if somebody needs them
}

// hear takes the latest facts. It wakes the watch only if the page may have said something new.
func (p *page) hear(f *customer.Facts) {
	next := &said{f.Records[p.name], len(f.Updates), sync.OnceValue(func() []subscriber.Update { return f.ForSubscribers(p.name) })}
	old := p.said.Swap(next)
	if old != nil && (old.record != next.record || old.written != next.written) {
		p.news.raise()
	}
}

// state is what is stored for a page, and what is due.
type state struct {
	now      time.Time
	catalog  *events.Catalog
	settings *events.StatusPage
	list     subscriber.List

	mailing  subscriber.Mailing
	seq      uint64
	advanced bool // mailing differs from the stored one
	givenUp  int

	expired bool             // the list has requests that are too old
	request subscriber.Entry // who is to get her link; without an ID if nobody
	batch   subscriber.Batch // without recipients if no update is due
	probe   bool             // the account is to be tried without a mail
}

func (s *state) hasMail() bool { return s.request.ID != "" || len(s.batch.To) > 0 }

func (s *state) isDue() bool { return s.advanced || s.expired || s.probe || s.hasMail() }

// timer returns when to look again; nil if only news can change anything.
func (s *state) timer() <-chan time.Time {
	mayPass := s.mailing.LoginFails() && !s.mailing.Failure.IsProblem(s.now)
	switch {
	case s.mailing.Busy(s.list, s.now), s.probe, mayPass:
		return time.After(busyEvery)
	case len(s.list) > 0, s.mailing.LoginFails(), s.mailing.Loss.Mails > 0:
		return time.After(idleEvery)
	default:
		return nil
	}
}

var (
	errClock = errors.New("this node's clock may be wrong")
	errOff   = errors.New("the page has no mail account any more")
)

// read returns the present state. It needs a majority.
func (p *page) read(ctx context.Context) (s state, err error) {
	ctx, stop := context.WithTimeout(ctx, busWait)
	defer stop()
	s.catalog = p.catalog.Load()
	s.settings = settings(s.catalog, p.name)
	if s.settings == nil {
		return s, errOff
	}
	if s.list, err = p.lists.List(ctx, p.name); err != nil {
		return s, err
	}
	if s.mailing, s.seq, err = p.lists.Mailing(p.name).Get(ctx); err != nil {
		return s, err
	}
	if p.o.Unsettled() {
		return s, errClock
	}
	s.now = p.o.Now()
	updates := p.said.Load().updates()
	before, _ := json.Marshal(s.mailing) // It was decoded from JSON.
	s.givenUp = s.mailing.Advance(updates, s.list, s.now)
	after, _ := json.Marshal(s.mailing)
	s.advanced = !bytes.Equal(before, after)
	s.expired = len(s.list.Expire(s.now)) > 0
	s.request, _ = s.list.NextRequest(s.now)
	s.batch, _ = s.mailing.Next(updates, s.list, subscriber.AtOnce(s.settings.Mail.PerMinute), s.now)
	s.probe = p.probeIsDue(&s)
	return s, nil
}

// watch signals when something is due, and reports the page's problems, until ctx ends.
func (p *page) watch(ctx context.Context) error {
	changes, err := p.lists.Listen(p.name, p.news.raise)
	if err != nil {
		return fmt.Errorf("follow the subscribers of %s: %w", p.name, err)
	}
	defer changes.Stop()
	r := reporter{to: p.o.Problems, node: p.o.Node, page: p.name}
	defer r.resolve()
	for hadNews := false; ctx.Err() == nil; {
		s, err := p.read(ctx)
		if s.isDue() {
			p.due.raise()
		}
		if stuck := p.stuck.Load(); stuck != nil && s.isDue() {
			err = *stuck
		}
		r.report(&s, err)

		again := s.timer()
		if err != nil || hadNews { // The change that was announced may not be stored yet.
			again = time.After(busyEvery)
		}
		select {
		case <-p.news:
			hadNews = sleep.For(ctx, settleTime)
		case <-again:
			hadNews = false
		case <-ctx.Done():
		}
	}
	return nil
}

package smtp

import (
	"context"
	"slices"
	"sync"
	"time"
)

// Limits of a pool. A mailer begins mails while others are slow, so that these delay nobody. Each needs a connection then.
// If a pool allowed fewer, the mails would wait here instead.
const (
	UsualConnections = 4           // unless some are slow
	MostConnections  = 100         // in any case
	Slow             = time.Second // a connection that is busy for longer doesn't keep others from being opened

	tryMore   = time.Minute            // after the server has refused a connection, one more is tried as often
	lookAgain = 250 * time.Millisecond // how often a waiting mail checks whether others have become slow
)

// pool holds the connections of a client. Mail services allow only so many at a time and refuse further ones, each in its way;
// the pool learns how many by being refused, and mails wait for one of those that work.
type pool struct {
	mu      sync.Mutex
	all     []*session    // busy ones, idle ones and those being opened
	change  chan struct{} // closed when there may be room for a mail that waits; nil: none waits
	allowed int           // by the server; 0: it has refused none
	learned time.Time     // when
	closed  bool
	ends    sync.WaitGroup // idle connections, and those being ended
}

// acquire returns an idle connection or opens one, as soon as there may be one more.
func (c *Client) acquire(ctx context.Context, progress func()) (*session, *Failure) {
	p := &c.pool
	for {
		s, reserved, ready := p.next(time.Now())
		if s != nil {
			return s, nil
		}
		if reserved != nil {
			s, f := c.open(ctx, progress)
			for f != nil && f.tryNext {
				s, f = c.open(ctx, progress)
			}
			if f != nil {
				p.remove(reserved, f.isBusy() && ctx.Err() == nil)
				return nil, f
			}
			p.replace(reserved, s)
			return s, nil
		}
		select {
		case <-ready:
		case <-time.After(lookAgain):
		case <-ctx.Done():
			return nil, &Failure{Step: Connect, self: Temporary, Text: "all connections that the server allows are busy"}
		}
	}
}

// next returns an idle connection, a reserved place for a new one, or a channel that is closed when there may be either.
func (p *pool) next(now time.Time) (idle, reserved *session, ready <-chan struct{}) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, s := range slices.Backward(p.all) { // The one that was opened last is the likeliest to be alive.
		if s.since.IsZero() {
			s.timer.Stop()
			s.since = now
			p.ends.Done()
			return s, nil, nil
		}
	}
	if len(p.all) < p.limit(now) {
		reserved = &session{since: now}
		p.all = append(p.all, reserved)
		return nil, reserved, nil
	}
	return nil, nil, p.changes()
}

// changes returns a channel that is closed when a connection has become idle or has ended.
func (p *pool) changes() <-chan struct{} {
	if p.change == nil {
		p.change = make(chan struct{})
	}
	return p.change
}

// limit returns how many connections there may be now.
func (p *pool) limit(now time.Time) int {
	n := UsualConnections
	for _, s := range p.all {
		if !s.since.IsZero() && now.Sub(s.since) > Slow {
			n++
		}
	}
	if p.allowed > 0 && now.Sub(p.learned) > tryMore {
		p.allowed, p.learned = p.allowed+1, now
	}
	if p.allowed > 0 {
		n = min(n, p.allowed)
	}
	return min(n, MostConnections)
}

// another waits until another connection is free or has failed as well, and returns true; false if there is none.
func (p *pool) another(ctx context.Context) bool {
	p.mu.Lock()
	others := len(p.all)
	change := p.changes()
	idle := slices.ContainsFunc(p.all, func(s *session) bool { return s.since.IsZero() })
	p.mu.Unlock()
	if others == 0 || idle {
		return idle
	}
	select {
	case <-change:
	case <-ctx.Done():
	}
	return true
}

// replace puts a new connection in its reserved place.
func (p *pool) replace(reserved, s *session) {
	p.mu.Lock()
	defer p.mu.Unlock()
	s.since, p.all[slices.Index(p.all, reserved)] = reserved.since, s
}

// remove removes a connection, or a reserved place. If the server has refused it, there may be no more than the others. That
// must be known before the waiting mails check again, or each of them would be refused as well.
func (p *pool) remove(s *session, refused bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	i := slices.Index(p.all, s)
	p.all = slices.Delete(p.all, i, i+1)
	if refused {
		p.allowed, p.learned = len(p.all), time.Now() // With 0 it isn't their number: the server accepts none at all.
	}
	p.wake()
}

// wake makes all waiting mails check again whether there is a connection for them.
func (p *pool) wake() {
	if p.change != nil {
		close(p.change)
		p.change = nil
	}
}

// release makes a connection available to the next mail, and ends it if none comes soon.
func (c *Client) release(s *session) {
	p := &c.pool
	p.mu.Lock()
	if p.closed || s.mails >= maxMails {
		p.mu.Unlock()
		s.quit()
		p.remove(s, false)
		return
	}
	defer p.mu.Unlock()
	p.ends.Add(1)
	s.since, s.reused = time.Time{}, true
	s.timer = time.AfterFunc(c.limits.Idle, func() { c.expire(s) })
	p.wake()
}

// discard ends a connection after a failure.
func (c *Client) discard(ctx context.Context, s *session, f *Failure) {
	refused := f.isBusy() && !(s.reused && f.endsConnection()) && ctx.Err() == nil
	s.closeAfter(f)
	c.pool.remove(s, refused)
}

// expire ends a connection that was idle for too long, unless it was taken in this very moment.
func (c *Client) expire(s *session) {
	p := &c.pool
	p.mu.Lock()
	if !s.since.IsZero() || !slices.Contains(p.all, s) {
		p.mu.Unlock()
		return
	}
	s.since = time.Now()
	p.mu.Unlock()
	s.quit()
	p.remove(s, false)
	p.ends.Done()
}

// Close ends all idle connections and waits for them. Later ones are closed after use.
func (c *Client) Close() {
	p := &c.pool
	p.mu.Lock()
	var idle []*session
	for _, s := range p.all {
		if s.since.IsZero() && s.timer.Stop() {
			s.since = time.Now()
			idle = append(idle, s)
		}
	}
	p.closed = true
	p.mu.Unlock()
	for _, s := range idle {
		s.quit()
		p.remove(s, false)
		p.ends.Done()
	}
	p.ends.Wait()
}

package bus

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/base/ticker"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A member watches its data folder. After a store has failed, the embedded server answers no publisher, and it doesn't recover
// when the disk works again. See embed.Server.WriteError.

const (
	diskEvery      = 5 * time.Second // how often the folder is checked
	diskFaultEvery = time.Second     // the same, while something is wrong
	// handOverEvery is how often a member whose disk fails hands over its leadership: another member may have made it the
	// leader again.
	handOverEvery = 20 * time.Second
	// writeAgain is the longest pause between two unanswered writes that count as one silence.
	writeAgain = time.Minute
)

// Problems receives what is wrong with a member's data folder or clock. proc.Problems implements it.
type Problems interface {
	Report(key string, p events.Problem)
	Resolve(key string)
}

// diskWatch is what a member knows of its data folder.
type diskWatch struct {
	writes  answers
	suspect chan struct{} // a write got no reply: check now
	probing atomic.Int64  // when the current check of the disk began, in Unix nanoseconds; 0 if none is running
	probe   diskProbe     // only the current check uses it
	asking  atomic.Bool   // the server is being asked about its stores
	handing atomic.Bool   // leadership is being handed over
	handed  time.Time     // when that last began; only watchDisk uses it

	anyHung atomic.Pointer[time.Time] // when a member last said that its disk hangs; nil: never

	mu     sync.Mutex // guards the rest
	state  diskState
	seen   diskSeen // the latest check, without the fields that depend on the time
	behind map[string]string

	opened context.Context // ends when the stores are opened again; nil if nobody has asked for it
	renew  context.CancelFunc
}

// diskReport is the part of a member's report about disks: its own, and those of members that don't keep up.
type diskReport struct {
	Disk *events.Problem `json:"disk,omitempty"` // what is wrong with its own disk; nil if nothing is
	// Behind is embed.Server.Behind. Release 1.0.0 takes the key "behind" for a broken disk, and sends it for any copy that lacks an entry.
	Behind map[string]string `json:"stays_behind,omitempty"`
}

func (r diskReport) diskFails() bool { return r.Disk != nil && r.Disk.Urgent }

func (d *diskWatch) report() diskReport {
	d.mu.Lock()
	defer d.mu.Unlock()
	return diskReport{Disk: d.state.worst(), Behind: d.behind}
}

// answers records whether writes to the logs are answered.
type answers struct {
	mu    sync.Mutex
	since time.Time // when the first unanswered write since the last reply began; zero if the last write got a reply
	until time.Time // when the last unanswered write was given up

	replied time.Time // when a write last got a reply
}

// note records how a write ended, and reports whether it got no reply. A refusal is a reply.
func (a *answers) note(err error, began, now time.Time) (silent bool) {
	silent = isTimeout(err)
	a.mu.Lock()
	defer a.mu.Unlock()
	switch {
	case errors.Is(err, context.Canceled): // Nobody waited for it.
	case !silent:
		a.since, a.replied = time.Time{}, now
	case a.since.IsZero() || began.Sub(a.until) > writeAgain:
		a.since, a.until = moment.Later(began, a.replied), now
	default:
		a.until = now
	}
	return silent
}

// clear forgets writes without a reply.
func (a *answers) clear() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.since = time.Time{}
}

// silent returns for how long writes have got no reply. Old silence doesn't count: the node may have written nothing since.
func (a *answers) silent(now time.Time) time.Duration {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.since.IsZero() || now.Sub(a.until) > writeAgain {
		return 0
	}
	return a.until.Sub(a.since)
}

// errReopened ends a write whose reply will never come, because the stores were opened again since.
var errReopened = errors.New("the stores were opened again")

// write makes one attempt to store a message. If there is no reply and the disk is the reason, the error says so.
func (m *member) write(ctx context.Context, msg *nats.Msg, opts ...jetstream.PublishOpt) (*jetstream.PubAck, error) {
	if err := m.mayWrite(ctx); err != nil {
		return nil, err
	}
	began := time.Now()
	try, end := context.WithCancelCause(ctx)
	defer end(nil)
	defer context.AfterFunc(m.disk.generation(), func() { end(errReopened) })()
	ack, err := m.publish(try, msg, opts)
	if err != nil && errors.Is(context.Cause(try), errReopened) {
		return nil, errReopened
	}
	if !m.disk.writes.note(err, began, time.Now()) {
		return ack, err
	}
	select {
	case m.disk.suspect <- struct{}{}:
	default:
	}
	if fault := m.diskFault(); fault != nil {
		err = fmt.Errorf("%w: %w", err, fault)
	}
	return nil, err
}

// generation ends when the stores are opened again.
func (d *diskWatch) generation() context.Context {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.opened == nil {
		d.opened, d.renew = context.WithCancel(context.Background())
	}
	return d.opened
}

// nextGeneration restarts the writes that wait for a reply.
func (d *diskWatch) nextGeneration() {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.renew != nil {
		d.renew()
	}
	d.opened, d.renew = nil, nil
	d.writes.clear()
}

// watchDisk checks the data folder until the bus is closed, reports problems, and opens the stores again when the folder can be
// written.
func (m *member) watchDisk() {
	m.hearHanging()
	for suspect := false; ; {
		now := time.Now()
		m.disk.mu.Lock()
		before := m.disk.state.fault
		m.disk.mu.Unlock()
		seen := m.seeDisk(now, suspect)
		m.announceHanging(seen)
		m.disk.mu.Lock()
		reopen := m.disk.state.see(seen, now)
		fault, problems := m.disk.state.fault, m.disk.state.problems()
		m.disk.mu.Unlock()
		m.report(problems)
		switch {
		case fault != nil && before == nil:
			m.log.Error().Msgf("%s; people are notified all the same. Remedy: %s", fault.Text, fault.Remedy)
		case fault == nil && before != nil:
			m.log.Info().Msgf("the data folder %s can be written again", m.o.Data)
		}
		if reopen {
			m.reopen()
			continue
		}
		if fault != nil && now.Sub(m.disk.handed) >= handOverEvery {
			m.disk.handed = now
			m.letOthersLead()
		}
		suspect = false
		pause := diskEvery
		if fault != nil {
			pause = diskFaultEvery
		}
		select {
		case <-m.closing.Done():
			return
		case <-m.disk.suspect:
			suspect = true
			sleep.For(m.closing, readyTry) // Many such signals cause one check.
		case <-time.After(ticker.Until(pause)):
		}
	}
}

// seeDisk asks the server and the file system. Now and then, and if something is suspect, it also writes a small file. A disk
// that hangs may not answer. Then seeDisk returns the latest result, and for how long this check has been running.
func (m *member) seeDisk(now time.Time, suspect bool) diskSeen {
	if m.disk.asking.CompareAndSwap(false, true) {
		awaitBriefly(m.askStores)
	}
	if m.disk.probing.CompareAndSwap(0, now.UnixNano()) {
		awaitBriefly(func() { m.probeDisk(now, suspect) })
	}
	m.disk.mu.Lock()
	seen := m.disk.seen
	m.disk.mu.Unlock()
	if since := m.disk.probing.Load(); since != 0 {
		seen.probing = max(now.Sub(time.Unix(0, since)), 1)
	}
	switch silent := m.disk.writes.silent(now); {
	case silent == 0 || seen.probing != 0:
	case m.logLeads(m.closing) != nil: // Without a leader no write gets a reply.
		m.disk.writes.clear()
	case silent >= unanswered:
		seen.silent = silent
	}
	return seen
}

// askStores asks the server about its stores. That waits for their locks, so in a backlog it takes long although the disk works.
func (m *member) askStores() {
	defer m.disk.asking.Store(false)
	failure := m.srv.WriteError()
	m.disk.mu.Lock()
	m.disk.seen.store = failure
	m.disk.mu.Unlock()

	behind := m.srv.Behind()
	m.disk.mu.Lock()
	m.disk.behind = behind
	m.disk.mu.Unlock()
}

// probeDisk asks the file system, and writes the small file if that is due.
func (m *member) probeDisk(now time.Time, suspect bool) {
	defer m.disk.probing.Store(0)
	m.disk.mu.Lock()
	seen := diskSeen{clustered: !m.alone(), store: m.disk.seen.store}
	m.disk.mu.Unlock()
	seen.space, seen.counted = folder.SpaceOf(m.o.Data)
	seen.probe = m.disk.probe.run(m.o.Data, suspect || seen.store != nil || seen.lacksRoom(), now)

	m.disk.mu.Lock()
	defer m.disk.mu.Unlock()
	seen.store = m.disk.seen.store
	m.disk.seen = seen
}

// awaitBriefly runs something that may hang with the disk, and stops waiting for it after a moment.
func awaitBriefly(do func()) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		do()
	}()
	select {
	case <-done:
	case <-time.After(diskFaultEvery):
	}
}

func (m *member) report(problems map[string]*events.Problem) {
	if m.o.Problems == nil {
		return
	}
	for key, p := range problems {
		if p == nil {
			m.o.Problems.Resolve(key)
		} else {
			m.o.Problems.Report(key, *p)
		}
	}
}

// reopen opens the stores again.
func (m *member) reopen() {
	m.log.Info().Msg("the data folder can be written: opening the stores again")
	if err := m.srv.Reopen(m.closing); err != nil {
		if m.closing.Err() == nil {
			m.log.Error().Err(err).Msg("outages can't be stored yet; trying again")
		}
		return
	}
	m.disk.nextGeneration()
	m.background(m.prepareAgain)
}

// prepareAgain creates again what existed only in memory, and calls the functions of OnReconnect when the logs can be written.
func (m *member) prepareAgain() {
	for m.srv.WriteError() == nil {
		if err := m.usable(m.closing); err == nil {
			m.reconnected("the stores are open again")
			return
		}
		if !sleep.For(m.closing, readyTry) {
			return
		}
	}
}

// diskFault returns why this member can't store anything; nil if it can.
func (m *member) diskFault() error {
	m.disk.mu.Lock()
	defer m.disk.mu.Unlock()
	if f := m.disk.state.fault; f != nil {
		return errors.New(f.Text)
	}
	return nil
}

func (client) diskFault() error { return nil }

// Package backlog decides which of the waiting notices are due. It is pure: records and the time go in, and the notices to
// queue now come out.
//
// Guarantees:
//
//   - Notices that wait for the same thing, a mail server or a recipient, are one group. One notice of a group is due at a
//     time. If its mail is accepted, all others are due at once (Accepted). It is due at once when the server is known to be
//     back (Recovered). So 100,000 notices that wait for a dead address cost one attempt now and then.
//   - Notices of outages that last are due before those of ended ones; the oldest first. But each third attempt is for the
//     notice with the fewest attempts: the first notice may be the only one that can't be sent.
//   - Of the notices about one outage for one recipient (a thread) one is due: the end if there is one, otherwise the
//     beginning. The others go out in the same mail.
//   - The mailer that made the last attempt for a group queues its next notice. If it doesn't, the others take over after
//     TakeOver.
//   - Notices that wait for others about the same host are a group for each recipient. The first that is due takes the others along
//     (OfHost).
//   - Nothing is lost: when a mailer dies, its notices are due again, for any mailer.
package backlog

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"
	"unique"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// key names a group: what its notices wait for.
type key struct{ server, recipient, notice, host string }

// item is one notice. There may be 100,000, so it is small, and equal strings are stored once.
type item struct {
	id             string
	round, read    int32
	role           Role
	released       bool // it is in Book.free
	decided, since int64
	group          *group
	thread         *thread
	leader         string // the notice about the same host that takes it along
	led            int64  // until when
}

// threadKey names a thread: an outage or a trouble, and a recipient.
type threadKey struct{ id, recipient string }

// thread is the waiting notices about one outage or trouble for one recipient.
type thread struct {
	key   threadKey
	items []*item
	led   time.Time // the thread's due notice is queued: until when the others wait for its result
}

// group is the notices that wait for the same thing.
type group struct {
	key   key
	items map[*item]struct{}
	tried time.Time // the last attempt that is known
	due   time.Time // when the next one is
	by    string    // the mailer that made it
	turns int       // how often one was due
	moved time.Time // when a notice last left the group, by this mailer's clock: so the mailer whose turn it is works
}

// Book is what one mailer knows of the notices that wait. It is not safe for concurrent use.
type Book struct {
	node    string
	rules   Rules
	items   map[string]*item
	groups  map[key]*group
	threads map[threadKey]*thread
	free    []*item   // due at once
	aged    time.Time // when old last searched all notices
	reading int32     // the number of the current reading of all records
}

// New makes an empty book for the mailer on a node.
func New(node string, r Rules) *Book {
	b := &Book{node: node, rules: r}
	b.Clear()
	return b
}

// Clear empties the book.
func (b *Book) Clear() {
	b.items, b.groups, b.threads, b.free = map[string]*item{}, map[key]*group{}, map[threadKey]*thread{}, nil
}

// Len returns the number of notices that wait.
func (b *Book) Len() int { return len(b.items) }

// fold returns an address in lower case, and stores equal ones once.
func fold(address string) string { return unique.Make(strings.ToLower(address)).Value() }

// isChannel reports whether a recipient needs no mail server.
func isChannel(recipient string) bool {
	channel, _ := events.ChannelOf(recipient)
	return channel != ""
}

// keyOf returns what a notice waits for.
func keyOf(w *events.Waiting) key {
	if w.Host != "" {
		return key{recipient: fold(w.Notice.Recipient), host: unique.Make(w.Host).Value()}
	}
	switch w.For {
	case events.ForServer:
		return key{server: unique.Make(w.Notice.Waited.Server).Value()}
	case events.ForRecipient:
		return key{recipient: fold(w.Notice.Recipient)}
	default:
		return key{notice: w.Notice.ID}
	}
}

// Put adds the record of a waiting notice, or replaces an earlier one.
func (b *Book) Put(w events.Waiting, now time.Time) {
	switch {
	case w.Host != "":
		w.Due = now.Add(min(w.Due.Sub(now), b.rules.Answer))
	case w.For != events.ForTime:
		w.Due = now.Add(min(w.Due.Sub(now), b.rules.Longest))
	}
	if w.Tried.After(now) {
		w.Tried = now
	}
	n := &w.Notice
	if old := b.items[n.ID]; old != nil {
		if int(old.round) >= n.Waited.Round {
			old.read = b.reading
			return
		}
		b.remove(old, now)
	}
	x := &item{id: n.ID, round: int32(min(n.Waited.Round, math.MaxInt32)), read: b.reading, decided: decided(n).UnixNano(), since: n.Waited.Since.UnixNano()}
	id, role := Thread(n)
	x.role = role
	x.thread, x.group = b.threadOf(threadKey{id, fold(n.Recipient)}), b.groupOf(keyOf(&w), w)
	x.thread.items = append(x.thread.items, x)
	if role != Repeats {
		x.thread.led = time.Time{} // The thread's due notice is back.
	}
	b.items[x.id] = x
	g := x.group
	g.items[x] = struct{}{}
	if w.Tried.After(g.tried) || g.sooner(&w, now) {
		g.tried, g.due, g.by = w.Tried, w.Due, w.By
	}
}

func (b *Book) threadOf(k threadKey) *thread {
	s := b.threads[k]
	if s == nil {
		s = &thread{key: k}
		b.threads[k] = s
	}
	return s
}

func (b *Book) groupOf(k key, w events.Waiting) *group {
	g := b.groups[k]
	if g == nil {
		g = &group{key: k, items: map[*item]struct{}{}, due: w.Due, by: unique.Make(w.By).Value()}
		b.groups[k] = g
	}
	return g
}

func decided(n *events.Notice) time.Time {
	switch {
	case n.Bulletin != nil:
		return n.Bulletin.Time
	case n.Trouble != nil:
		return n.Trouble.Time
	case n.Remark != nil:
		return n.Remark.Time
	default:
		return n.Outage.Time
	}
}

// Mark begins a reading of all records: each is Put.
func (b *Book) Mark() { b.reading++ }

// Sweep ends the reading, and removes the notices that have not been Put since Mark.
func (b *Book) Sweep(now time.Time) {
	for _, x := range b.items {
		if x.read != b.reading {
			b.remove(x, now)
		}
	}
}

// Again records that a due notice could not be queued, and is still due.
func (b *Book) Again(notice string) {
	if x := b.items[notice]; x != nil && !x.released {
		x.released = true
		b.free = append(b.free, x)
	}
}

// Round returns how often a notice has begun to wait; 0 if it doesn't wait.
func (b *Book) Round(notice string) int {
	if x := b.items[notice]; x != nil {
		return int(x.round)
	}
	return 0
}

// Remove removes a notice: it was queued in this round, or was sent or given up (round 0).
func (b *Book) Remove(notice string, round int, now time.Time) {
	if x := b.items[notice]; x != nil && (round == 0 || int(x.round) <= round) {
		b.remove(x, now)
	}
}

func (b *Book) remove(x *item, now time.Time) {
	delete(b.items, x.id)
	delete(x.group.items, x)
	x.group.moved = now
	if len(x.group.items) == 0 {
		delete(b.groups, x.group.key)
	}
	led := x.role != Alone && speaker(x.thread.items) == x
	x.thread.items = slices.DeleteFunc(x.thread.items, func(o *item) bool { return o == x })
	if len(x.thread.items) == 0 {
		delete(b.threads, x.thread.key)
	} else if led {
		x.thread.led = now.Add(b.rules.Answer)
	}
}

// speaker returns the notice of a thread that is due for all others: the end, else the beginning, else the newest reminder.
func speaker(all []*item) *item {
	return slices.MinFunc(all, func(a, b *item) int {
		return cmp.Or(b.role.weight()-a.role.weight(), cmp.Compare(b.decided, a.decided), strings.Compare(a.id, b.id))
	})
}

// Others returns the other waiting notices of a notice's thread.
func (b *Book) Others(n *events.Notice) (ids []string) {
	id, role := Thread(n)
	s := b.threads[threadKey{id, fold(n.Recipient)}]
	if role == Alone || s == nil {
		return nil
	}
	for _, x := range s.items {
		if x.id != n.ID {
			ids = append(ids, x.id)
		}
	}
	return ids
}

// Accepted records that a server has accepted a mail for a recipient: all notices that wait for either of them are due. before
// names the servers that the mail's notices had waited for: other notices that wait for those may be sent through this server
// too.
func (b *Book) Accepted(server, recipient string, before []string, now time.Time) {
	b.release(key{recipient: fold(recipient)}, now)
	b.release(key{server: server}, now)
	for _, s := range before {
		b.release(key{server: s}, now)
	}
	if isChannel(recipient) {
		return
	}
	// A server that refused everybody for a while may have blamed each recipient.
	for k, g := range b.groups {
		if soon := g.tried.Add(b.rules.Again); k.recipient != "" && k.host == "" && !isChannel(k.recipient) && k.recipient != fold(recipient) && g.due.After(soon) {
			g.due, g.by = soon, b.node
		}
	}
}

// Recovered records that a test without a mail has found that the server, or a recipient, accepts mail again. One of the
// notices that wait for it is due, and if its mail is accepted, the others are too.
func (b *Book) Recovered(server, recipient string, now time.Time) {
	for _, k := range []key{{server: server}, {recipient: fold(recipient)}} {
		if g := b.groups[k]; g != nil && k != (key{}) && g.due.After(now) {
			g.due, g.by = now, b.node
		}
	}
}

func (b *Book) release(k key, now time.Time) {
	g := b.groups[k]
	if g == nil || k == (key{}) {
		return
	}
	old := len(b.free)
	for x := range g.items {
		if !x.released && b.ready(x, now) {
			x.released = true
			b.free = append(b.free, x)
		}
	}
	if len(b.free) > old {
		slices.SortFunc(b.free, first)
		g.due, g.by = now.Add(b.rules.Answer), b.node
	}
}

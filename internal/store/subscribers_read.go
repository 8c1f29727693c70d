package store

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The records of a list are PAGE.secret, and its parts PAGE.0 to PAGE.31.
const (
	allListRecords = "*.*"
	secretSuffix   = ".secret"
)

func partName(page string, n int) string { return fmt.Sprintf("%s.%d", page, n) }

// listRecords is a process's copy of the records of all lists.
type listRecords struct {
	mu     sync.Mutex
	read   uint64                    // up to which sequence
	sealed map[string]Stored[[]byte] // by name
	opened map[string]openList       // by page, as open has last returned them
}

// openList is a decrypted list.
type openList struct {
	exists    bool
	secret    subscriber.Secret
	secretSeq uint64
	parts     [subscriber.Parts]Stored[subscriber.List]
	all       subscriber.List
}

// catchUp reads what is new, until it has all that the stream's leader had at the call.
func (c *listRecords) catchUp(ctx context.Context, b *bus.Bus) error {
	const again = 20 * time.Millisecond
	before := c.position()
	newest, err := b.Newest(ctx, events.StreamRecords, subscribersKind.subject(allListRecords))
	if err != nil {
		return err
	}
	if newest.Seq < before { // The stream was made anew.
		c.reset()
	}
	for pause := time.Duration(0); c.position() < newest.Seq; pause = again {
		if !sleep.For(ctx, pause) {
			return fmt.Errorf("this node's copy of the stream %s is behind", events.StreamRecords)
		}
		var found []Stored[[]byte]
		which := selection{name: allListRecords, after: c.position()}
		if _, err := subscribersKind.each(ctx, b, which, func(r Stored[[]byte]) { found = append(found, r) }); err != nil {
			return err
		}
		c.keep(found)
	}
	return nil
}

func (c *listRecords) position() uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.read
}

func (c *listRecords) reset() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.read = 0
	clear(c.sealed)
	clear(c.opened)
}

// keep takes all records of a reading at once. A part that was replaced meanwhile comes last, and without it the list would seem shorter.
func (c *listRecords) keep(found []Stored[[]byte]) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.sealed == nil {
		c.sealed = map[string]Stored[[]byte]{}
		c.opened = map[string]openList{}
	}
	for _, r := range found {
		c.read = max(c.read, r.Seq)
		if r.Seq > c.sealed[r.Name].Seq {
			c.sealed[r.Name] = r
		}
	}
}

// size returns the bytes of all lists. Each list counts with room for the record of its mailing.
func (c *listRecords) size() (bytes int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for name, r := range c.sealed {
		bytes += len(r.Value)
		if strings.HasSuffix(name, secretSuffix) {
			bytes += mailingBytes
		}
	}
	return bytes
}

// open returns the list of a page. It decrypts only the parts that have changed. With an error, the result has only secretSeq.
func (c *listRecords) open(page string, ring *key.Ring) (openList, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	stored, exists := c.sealed[page+secretSuffix]
	if !exists {
		return openList{}, nil
	}
	secret, err := openSecret(ring, stored)
	if err != nil {
		return openList{secretSeq: stored.Seq}, err
	}
	l := c.opened[page]
	l.exists = true
	l.secret = secret
	l.secretSeq = stored.Seq
	for n, known := range l.parts {
		r := c.sealed[partName(page, n)]
		if r.Seq == known.Seq {
			continue
		}
		part, err := openPart(secret, r)
		if err != nil {
			return openList{secretSeq: stored.Seq}, err
		}
		l.parts[n] = Stored[subscriber.List]{Value: part, Seq: r.Seq}
		l.all = nil
	}
	if l.all == nil {
		l.join()
	}
	c.opened[page] = l
	return l, nil
}

// join makes one list of the parts. They share its memory afterwards.
func (l *openList) join() {
	total := 0
	for _, p := range l.parts {
		total += len(p.Value)
	}
	l.all = make(subscriber.List, 0, total)
	for n, p := range l.parts {
		from := len(l.all)
		l.all = append(l.all, p.Value...)
		l.parts[n].Value = l.all[from:]
	}
}

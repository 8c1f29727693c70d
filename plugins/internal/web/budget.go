package web

import (
	"container/list"
	"context"
	"errors"
	"io"
	"net/http"
	"sync"
)

// MaxPage is how many bytes of a page a caller may store.
const MaxPage = 1 << 20

// chargeStep is how much a page must grow before it is charged again. So a small page is free, and a trickle is no progress.
const chargeStep = 16 << 10

// ErrEvicted says that other pages need the memory of this one. The caller drops what it has read. It may read on in the raw body.
var ErrEvicted = errors.New("too many large pages are loading at once")

// Budget bounds the memory of the pages that a process reads at once. When it is full, it evicts the page whose progress is longest ago.
// A nil Budget has no limit. It is safe for concurrent use.
type Budget struct {
	Limit int // bytes

	mu     sync.Mutex
	used   int
	claims list.List // of *claim; the first is evicted next
}

// claim is a page that is being read, and its part of a budget.
type claim struct {
	budget *Budget
	raw    *Progress
	page   io.Reader

	decoders, read, uncharged int           // bytes
	evicted, released         chan struct{} // nil until it is charged

	// The budget's lock guards these.
	charged int
	place   *list.Element
}

// Read calls use with the decompressed page, which counts until use returns. Raw is what the response's body reads from.
func (b *Budget) Read(ctx context.Context, resp *http.Response, raw *Progress, use func(page io.Reader) error) error {
	c := &claim{budget: b, raw: raw}
	defer c.release()
	page, err := unpack(ctx, resp.Body, codingsOf(resp), c.addDecoder)
	if err == nil {
		c.page = page
		err = use(c)
	}
	return err
}

func (c *claim) addDecoder(size int) {
	c.decoders += size
	c.charge()
}

// Read implements io.Reader.
func (c *claim) Read(p []byte) (int, error) {
	if c.uncharged >= chargeStep {
		c.charge()
	}
	if isClosed(c.evicted) {
		return 0, ErrEvicted
	}
	n, err := c.page.Read(p)
	if err != nil && c.raw.pending != nil { // A decoder may have replaced the error.
		err = ErrEvicted
	}
	c.read += n
	c.uncharged += n
	return n, err
}

// charge makes room for what the page holds. It waits until evicted pages have let go: in a busy process, hundreds of others would grow first.
func (c *claim) charge() {
	if c.budget == nil {
		return
	}
	if c.evicted == nil {
		c.evicted = make(chan struct{})
		c.released = make(chan struct{})
		c.raw.interrupt = c.evicted
	}
	c.uncharged = 0
	for _, victim := range c.budget.resize(c, c.decoders+min(c.read, MaxPage)) {
		select {
		case <-victim.released:
		case <-c.evicted:
		}
	}
}

func (c *claim) release() {
	if c.evicted == nil {
		return
	}
	c.raw.interrupt = nil
	c.page = nil
	c.budget.mu.Lock()
	defer c.budget.mu.Unlock()
	c.budget.remove(c)
	close(c.released)
}

// resize stores the size of a page that has made progress, and returns the pages that it has evicted for that.
func (b *Budget) resize(c *claim, size int) (victims []*claim) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if isClosed(c.evicted) {
		return nil
	}
	b.remove(c)
	for b.used+size > b.Limit && b.claims.Len() > 0 {
		victim, _ := b.claims.Front().Value.(*claim)
		b.remove(victim)
		close(victim.evicted)
		victims = append(victims, victim)
	}
	b.used += size
	c.charged = size
	c.place = b.claims.PushBack(c)
	return victims
}

// remove stops counting a page. The caller holds the lock.
func (b *Budget) remove(c *claim) {
	if c.place != nil {
		b.claims.Remove(c.place)
		b.used -= c.charged
		c.place = nil
	}
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

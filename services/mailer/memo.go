package mailer

import (
	"context"
	"sync"
)

// maxMemo bounds a memo. Forgetting costs an explanation, or at worst a second mail, but never a notice.
const maxMemo = 10_000

// memo remembers a text for notices that are still in the queue. Its zero value is empty. It is safe for concurrent use.
type memo struct {
	mu    sync.Mutex
	texts map[string]string
}

func (m *memo) put(id, text string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.texts == nil || len(m.texts) >= maxMemo { // The texts of notices that another mailer has sent are dropped only here.
		m.texts = map[string]string{}
	}
	m.texts[id] = text
}

func (m *memo) get(id string) (string, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	text, ok := m.texts[id]
	return text, ok
}

func (m *memo) forget(id string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.texts, id)
}

// inHand has the ids of the notices that this mailer is sending, from the queue, without it, or as a record. Its zero value is empty.
// It is safe for concurrent use.
type inHand struct {
	mu      sync.Mutex
	ids     map[string]chan struct{} // nil: from the queue; otherwise it is closed at the end
	records map[string]int           // how many mails take a record along
}

// begin is for a notice from the queue. It returns false if that is being sent from the queue or as a record, or if ctx ends.
// Otherwise the caller calls end. It waits for an attempt without the queue: that may fail, and the queue may not hand the notice out
// again.
func (h *inHand) begin(ctx context.Context, id string) bool {
	for {
		ended, ok := h.take(id, nil)
		if ok || ended == nil {
			return ok
		}
		select {
		case <-ended:
		case <-ctx.Done():
			return false
		}
	}
}

// beginWithoutQueue returns false if the notice is being sent already. Otherwise the caller calls end.
func (h *inHand) beginWithoutQueue(id string) bool {
	_, ok := h.take(id, make(chan struct{}))
	return ok
}

// take adds an id, or returns the entry that it has already.
func (h *inHand) take(id string, entry chan struct{}) (other chan struct{}, ok bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if other, taken := h.ids[id]; taken || h.records[id] > 0 {
		return other, false
	}
	if h.ids == nil {
		h.ids = map[string]chan struct{}{}
	}
	h.ids[id] = entry
	return nil, true
}

func (h *inHand) end(id string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if ended := h.ids[id]; ended != nil {
		close(ended)
	}
	delete(h.ids, id)
}

// beginRecord returns false if the notice is being sent in another way. Otherwise the caller calls endRecord. Several mails may take the
// same record along: if a slow one fails, the end of an outage must not come after the beginning of the next one.
func (h *inHand) beginRecord(id string) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if _, taken := h.ids[id]; taken {
		return false
	}
	if h.records == nil {
		h.records = map[string]int{}
	}
	h.records[id]++
	return true
}

func (h *inHand) endRecord(id string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.records[id]--; h.records[id] <= 0 {
		delete(h.records, id)
	}
}
